{{/*
Environment of the selected backend. If XERV's documentation has two spellings of a variable, both
are set. XERV's repository reads only the backend, the URLs and the node id; its crate reads none.
*/}}
{{- define "xerv.dispatchEnv" -}}
- name: XERV_DISPATCH_BACKEND
  value: {{ include "xerv.backend" . }}
{{- if ne (include "xerv.backend" .) "memory" }}
{{ include (printf "xerv.dispatchEnv.%s" (include "xerv.backend" .)) . }}
{{- end }}
{{- end -}}

{{/* XERV_DISPATCH_RAFT_NODE_ID and _PEERS differ from pod to pod: files/raft-start.sh. */}}
{{- define "xerv.dispatchEnv.raft" -}}
{{- $raft := .Values.dispatch.raft | default dict -}}
{{- $host := include "xerv.host" . -}}
- name: POD_NAME
  valueFrom:
    fieldRef:
      fieldPath: metadata.name
- name: XERV_DISPATCH_RAFT_LISTEN_ADDR
  value: {{ printf "%s:%s" (contains ":" $host | ternary (printf "[%s]" $host) $host) (include "xerv.grpcPort" .) | quote }}
{{ include "xerv.envOf" (list "XERV_DISPATCH_RAFT_ELECTION_TIMEOUT_MS" $raft.electionTimeoutMs) }}
{{ include "xerv.envOf" (list "XERV_DISPATCH_RAFT_HEARTBEAT_INTERVAL_MS" $raft.heartbeatIntervalMs) }}
{{- end -}}

{{- define "xerv.dispatchEnv.redis" -}}
{{- $redis := .Values.dispatch.redis | default dict -}}
{{ include "xerv.dispatchUrlEnv" . }}
{{ include "xerv.envOf" (list "XERV_DISPATCH_REDIS_POOL_SIZE" $redis.poolSize) }}
{{ include "xerv.envOf" (list "XERV_DISPATCH_REDIS_STREAMS" $redis.useStreams) }}
{{ include "xerv.envOf" (list "XERV_DISPATCH_REDIS_USE_STREAMS" $redis.useStreams) }}
{{ include "xerv.envOf" (list "XERV_DISPATCH_REDIS_CONSUMER_GROUP" $redis.consumerGroup) }}
{{- end -}}

{{- define "xerv.dispatchEnv.nats" -}}
{{- $nats := .Values.dispatch.nats | default dict -}}
{{ include "xerv.dispatchUrlEnv" . }}
{{ include "xerv.envOf" (list "XERV_DISPATCH_NATS_JETSTREAM" $nats.useJetstream) }}
{{ include "xerv.envOf" (list "XERV_DISPATCH_NATS_USE_JETSTREAM" $nats.useJetstream) }}
{{ include "xerv.envOf" (list "XERV_DISPATCH_NATS_STREAM" $nats.streamName) }}
{{- end -}}

{{/*
The backend's server as a JSON map: its values (url, existingSecret, …) and its entry in
files/servers.json (product, schemes, …). Empty if the backend needs none. The URL of a bundled
server lacks its password.
*/}}
{{- define "xerv.server" -}}
{{- $backend := include "xerv.backend" . -}}
{{- with get (.Files.Get "files/servers.json" | fromJson) $backend -}}
{{- $given := get ($.Values.dispatch | default dict) $backend | default dict -}}
{{- $url := include "xerv.encodePasswords" ($given.url | default "") -}}
{{- if include "xerv.bundled" $ -}}
{{- $url = printf "%s://%s:%v" $backend (include "xerv.bundled.name" $) (get .schemes $backend) -}}
{{- $given = omit $given "existingSecret" -}}
{{- end -}}
{{- merge (dict "name" $backend "url" $url) $given . | toJson -}}
{{- end -}}
{{- end -}}

{{/*
Percent-encodes the password characters that would end a URL early, in one URL or a list. Leaves
existing encoding unchanged.
*/}}
{{- define "xerv.encodePasswords" -}}
{{- $schemes := regexFindAll "(?i)[a-z]+://" . -1 -}}
{{- range $i, $rest := regexSplit "(?i)[a-z]+://" . -1 -}}
{{- if $i }}{{ index $schemes (sub $i 1 | int) }}{{ end -}}
{{- $login := regexFind "^.*@" $rest -}}
{{- $login | replace "/" "%2F" | replace "?" "%3F" | replace "#" "%23" | replace "," "%2C" }}{{ trimPrefix $login $rest }}
{{- end -}}
{{- end -}}

{{/* The default port for a URL without one: (list $ url). */}}
{{- define "xerv.usualPort" -}}
{{- $ports := dict "http" 80 "https" 443 -}}
{{- range (index . 0).Files.Get "files/servers.json" | fromJson }}{{ $ports = merge $ports .schemes }}{{ end -}}
{{- get $ports (index . 1 | trim | splitList "://" | first | lower) -}}
{{- end -}}

{{/* The server's URL: from a Secret if it contains a password, otherwise as plain text. */}}
{{- define "xerv.dispatchUrlEnv" -}}
{{- $server := include "xerv.server" . | fromYaml -}}
{{- $ownSecret := include "xerv.dispatchSecretUrl" . -}}
{{- if include "xerv.bundled" . -}}
{{ include "xerv.bundled.urlEnv" . }}
{{- else -}}
- name: XERV_DISPATCH_{{ upper $server.name }}_URL
  {{- if or $server.existingSecret $ownSecret }}
  valueFrom:
    secretKeyRef:
      name: {{ $server.existingSecret | default (include "xerv.dispatchSecretName" .) | quote }}
      key: {{ $ownSecret | empty | ternary $server.existingSecretKey "" | default "url" | quote }}
  {{- else }}
  value: {{ $server.url | quote }}
  {{- end }}
{{- end -}}
{{- end -}}

{{- define "xerv.dispatchSecretName" -}}
{{- include "xerv.fullname" . }}-dispatch
{{- end -}}

{{/* A URL from the values that contains a password, and so must not appear in the pod spec. */}}
{{- define "xerv.dispatchSecretUrl" -}}
{{- with include "xerv.server" . | fromYaml -}}
{{- if and (not .existingSecret) (include "xerv.hasCredentials" .) }}{{ .url }}{{ end -}}
{{- end -}}
{{- end -}}

{{/*
Not empty if one of the URLs contains a password, before the @ or in the query, or a token instead
of a user name.
*/}}
{{- define "xerv.hasCredentials" -}}
{{- $userInfo := .takesToken | ternary "^(:.+|[^:].*)@" ":.+@" -}}
{{- range regexSplit "(?i)[a-z]+://" (.url | default "") -1 -}}
{{- if or (regexMatch $userInfo .) (regexMatch "(?i)[?&](password|passwd|pass|token|secret|access_token|api_key)=[^&#,]" .) }}true{{ end -}}
{{- end -}}
{{- end -}}
