{{/* Not empty if HAProxy listens on the API port and requires the key. */}}
{{- define "xerv.auth.isEnabled" -}}
{{- if (.Values.auth).enabled }}true{{ end -}}
{{- end -}}

{{/* The chart never creates this Secret: a random key would differ in each rendering. */}}
{{- define "xerv.auth.secretName" -}}
{{- .Values.auth.existingSecret | default (printf "%s-api-key" .Release.Name) -}}
{{- end -}}

{{- define "xerv.auth.secretKey" -}}
{{- .Values.auth.existingSecretKey | default "api-key" -}}
{{- end -}}

{{/* Where XERV itself listens. Behind the proxy, only its own pod can reach it. */}}
{{- define "xerv.listenHost" -}}
{{- include "xerv.auth.isEnabled" . | empty | ternary (include "xerv.host" .) "127.0.0.1" -}}
{{- end -}}

{{/* Behind the proxy: the first free port from 18080 up. */}}
{{- define "xerv.listenPort" -}}
{{- if include "xerv.auth.isEnabled" . -}}
{{- $taken := include "xerv.takenPorts" . -}}
{{- $port := 18080 -}}
{{- range fromJsonArray $taken -}}
{{- if contains (printf "\"%d/TCP\"" $port) $taken }}{{ $port = add1 $port }}{{ end -}}
{{- end -}}
{{- $port -}}
{{- else -}}
{{- include "xerv.apiPort" . -}}
{{- end -}}
{{- end -}}

{{/*
The proxy. It needs no liveness probe, because HAProxy exits by itself if it hangs. It stops after
XERV, whatever XERV's own hook does, so it serves as long as XERV does. In /proc/net/tcp, 0A is a
listener.
*/}}
{{- define "xerv.auth.container" -}}
name: auth
image: {{ include "xerv.mirrored" (list . (.Values.auth.image | default "docker.io/library/haproxy:3.2.27-alpine")) | quote }}
{{- with include "xerv.auth.securityContext" . }}
securityContext:
  {{- . | nindent 2 }}
{{- end }}
command:
  {{- list "sh" "-c" (include "xerv.script" (list . "auth-start.sh")) "start" (include "xerv.script" (list . "auth-haproxy.cfg")) | toYaml | nindent 2 }}
env:
  - name: API_KEY
    valueFrom:
      secretKeyRef:
        name: {{ include "xerv.auth.secretName" . | quote }}
        key: {{ include "xerv.auth.secretKey" . | quote }}
  - name: LISTEN_ADDRESS
    value: "{{ include "xerv.host" . }}:{{ include "xerv.apiPort" . }}"
  - name: XERV_ADDRESS
    value: "{{ include "xerv.listenHost" . }}:{{ include "xerv.listenPort" . }}"
ports:
  {{- include "xerv.apiContainerPort" . | nindent 2 }}
{{- include "xerv.probesOf" (list . (dict "readinessProbe" (include "xerv.healthProbe" . | fromYaml))) }}
{{- include "xerv.lenientLivenessProbe" (list . "http") }}
lifecycle:
  preStop:
    exec:
      command:
        - sh
        - -c
        - sleep {{ .Values.shutdownDelaySeconds | default 0 | int64 }}; while grep -q ':{{ include "xerv.listenPort" . | int | printf "%04X" }} 00000000:0000 0A' /proc/net/tcp; do sleep 0.2; done; kill -USR1 1
terminationMessagePolicy: FallbackToLogsOnError
{{- with .Values.auth.resources }}
resources:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* XERV's ids: the image's user is a name, but runAsNonRoot needs a number. OpenShift assigns its own. */}}
{{- define "xerv.auth.securityContext" -}}
{{- $context := deepCopy (.Values.securityContext | default dict) -}}
{{- $hasUser := or (hasKey $context "runAsUser") (hasKey (.Values.podSecurityContext | default dict) "runAsUser") -}}
{{- if not (or $hasUser (.Capabilities.APIVersions.Has "security.openshift.io/v1")) }}{{ $_ := set $context "runAsUser" 99 }}{{ end -}}
{{- if $context }}{{ toYaml $context }}{{ end -}}
{{- end -}}

{{/*
XERV's probes behind the proxy. They run inside the container: otherwise a proxy failure would
restart XERV and clear its pipelines. Only a refused connection (7) fails the liveness probe.
*/}}
{{- define "xerv.auth.xervProbes" -}}
{{- $url := printf "http://%s:%s/api/v1/health" (include "xerv.listenHost" .) (include "xerv.listenPort" .) -}}
{{- $curl := "curl --silent --show-error --output /dev/null --noproxy '*'" -}}
startupProbe:
  exec:
    command: {{ list "sh" "-c" (printf "exec %s --fail %s" $curl $url) | toJson }}
{{- $listens := list "sh" "-c" (printf "%s --max-time 0.5 %s; [ $? != 7 ]" $curl $url) | toJson }}
livenessProbe:
  exec:
    command: {{ $listens }}
{{- if .Values.probeEveryContainer }}
readinessProbe:
  exec:
    command: {{ $listens }}
{{- end }}
{{- end -}}

{{- define "xerv.requirements.auth" -}}
{{- if include "xerv.auth.isEnabled" . -}}
{{- $port := include "xerv.listenPort" . -}}
{{- range $key := list "command" "args" -}}
{{- if get $.Values $key }}
{{ $key }} could make XERV listen where no API key is required: remove {{ $key }}, or turn auth.enabled off.
{{- end -}}
{{- end -}}
{{- range $key := list "initContainers" "extraContainers" -}}
{{- range get $.Values $key -}}
{{- if regexMatch (printf "\\b%s\\b" $port) (tpl (toYaml .) $) }}
{{ $key }} has a container {{ .name }} that names port {{ $port }}, where XERV requires no API key: let it call port {{ include "xerv.apiPort" $ }} with the key.
{{- end -}}
{{- end -}}
{{- end -}}
{{- range $name, $hook := .Values.lifecycle -}}
{{- if has (include "xerv.string" (($hook).httpGet).port) (list "http" (include "xerv.apiPort" $)) }}
lifecycle.{{ $name }}.httpGet cannot reach XERV behind the API key: use lifecycle.{{ $name }}.exec with curl and 127.0.0.1:{{ $port }}.
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "xerv.notes.auth" -}}
{{- if include "xerv.auth.isEnabled" . }}
{{- $secret := include "xerv.auth.secretName" . }}
{{- $key := include "xerv.auth.secretKey" . }}

Callers send the API key in the header Authorization: Bearer or X-API-Key. Print it:
  kubectl -n {{ .Release.Namespace }} get secret {{ $secret }} -o go-template='{{ printf "{{index .data %q | base64decode}}" $key }}'
The pods wait for that Secret. If it is missing, create it:
  printf %s "$(openssl rand -hex 24)" | kubectl -n {{ .Release.Namespace }} create secret generic {{ $secret }} --from-file={{ $key }}=/dev/stdin
{{- end }}
{{- end -}}
