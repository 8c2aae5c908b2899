{{/* redis or nats, if the chart runs the backend's server; otherwise empty. */}}
{{- define "xerv.bundled" -}}
{{- $backend := include "xerv.backend" . -}}
{{- if ((get (.Values.dispatch | default dict) $backend | default dict).bundled).enabled }}{{ $backend }}{{ end -}}
{{- end -}}

{{- define "xerv.bundled.name" -}}
{{- include "xerv.cut" (list (include "xerv.fullname" .) 49) }}-bundled-{{ include "xerv.bundled" . -}}
{{- end -}}

{{/* The chart never creates this Secret: a random password would differ in each rendering. */}}
{{- define "xerv.bundled.secretName" -}}
{{- $name := include "xerv.bundled" . -}}
{{- (get .Values.dispatch $name).bundled.existingSecret | default (printf "%s-bundled-%s" .Release.Name $name) -}}
{{- end -}}

{{- define "xerv.bundled.passwordEnv" -}}
- name: BUNDLED_PASSWORD
  valueFrom:
    secretKeyRef:
      name: {{ include "xerv.bundled.secretName" . | quote }}
      key: password
{{- end -}}

{{/* The kubelet puts the password into the URL when the container starts. */}}
{{- define "xerv.bundled.urlEnv" -}}
{{- $server := include "xerv.server" . | fromYaml -}}
{{- $user := eq $server.name "nats" | ternary "xerv" "default" -}}
{{ include "xerv.bundled.passwordEnv" . }}
- name: XERV_DISPATCH_{{ upper $server.name }}_URL
  value: {{ $server.url | replace "://" (printf "://%s:$(BUNDLED_PASSWORD)@" $user) | quote }}
{{- end -}}

{{/* Its own name label keeps the server out of every selector of XERV. */}}
{{- define "xerv.bundled.selectorLabels" -}}
{{- $name := include "xerv.bundled" . -}}
{{ include "xerv.selectorLabels" (dict "track" (printf "-bundled-%s" $name) "Values" .Values "Chart" .Chart "Release" .Release) }}
xerv.io/bundled: {{ $name }}
{{- end -}}

{{- define "xerv.bundled.metadata" -}}
{{- $all := include "xerv.metadata" (dict "root" . "name" (include "xerv.bundled.name" .)) | fromYaml -}}
{{- $labels := merge (include "xerv.bundled.selectorLabels" . | fromYaml) $all.labels -}}
{{- set $all "labels" $labels | toYaml -}}
{{- end -}}

{{/* Without the label, the Service would use its namespace's waypoint, which the NetworkPolicy refuses. */}}
{{- define "xerv.bundled.serviceMetadata" -}}
{{- $all := include "xerv.bundled.metadata" . | fromYaml -}}
{{- $_ := set $all.labels "istio.io/use-waypoint" "none" -}}
{{- toYaml $all -}}
{{- end -}}

{{/* The server stays out of every mesh, because KEDA, and XERV for NATS, connect without a proxy. */}}
{{- define "xerv.bundled.pod" -}}
{{- $unmeshed := dict "sidecar.istio.io/inject" "false" "istio.io/dataplane-mode" "none" -}}
metadata:
  labels:
    {{- include "xerv.stringMap" (list (include "xerv.bundled.selectorLabels" . | fromYaml) $unmeshed .Values.commonLabels) | nindent 4 }}
  annotations:
    linkerd.io/inject: disabled
spec:
  automountServiceAccountToken: false
  enableServiceLinks: false
  {{- with include "xerv.imagePullSecrets" . }}
  imagePullSecrets:
    {{- . | nindent 4 }}
  {{- end }}
  securityContext:
    runAsNonRoot: true
    {{- /* Both images start as root. OpenShift assigns the ids itself. */}}
    {{- if not (.Capabilities.APIVersions.Has "security.openshift.io/v1") }}
    runAsUser: 1000
    runAsGroup: 1000
    {{- end }}
    seccompProfile:
      type: RuntimeDefault
  {{- with include "xerv.nodeChoice" . }}
  {{- . | nindent 2 }}
  {{- end }}
  {{- with .Values.priorityClassName }}
  priorityClassName: {{ . | quote }}
  {{- end }}
  containers:
    - {{ include "xerv.bundled.container" . | indent 6 | trim }}
  volumes:
    - name: data
      emptyDir: {}
{{- end -}}

{{- define "xerv.bundled.container" -}}
{{- $server := include "xerv.server" . | fromYaml -}}
name: {{ $server.name }}
image: {{ include "xerv.mirrored" (list . ($server.bundled.image | default $server.image)) | quote }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
command:
  {{- list "sh" "-c" (include "xerv.script" (list . "bundled-start.sh")) "start" $server.name | toYaml | nindent 2 }}
env:
  {{- include "xerv.bundled.passwordEnv" . | nindent 2 }}
ports:
  {{- range $name, $port := include "xerv.bundled.ports" . | fromYaml }}
  - name: {{ $name }}
    containerPort: {{ $port }}
  {{- end }}
readinessProbe:
  tcpSocket:
    port: tcp-client
  periodSeconds: 3
{{- include "xerv.lenientLivenessProbe" (list . "tcp-client") }}
{{- with $server.bundled.resources }}
resources:
  {{- toYaml . | nindent 2 }}
{{- end }}
volumeMounts:
  - name: data
    mountPath: /data
{{- end -}}

{{/* Ports by name. Istio reads the protocol from the name. KEDA queries the NATS monitoring port. */}}
{{- define "xerv.bundled.ports" -}}
{{- $server := include "xerv.server" . | fromYaml -}}
tcp-client: {{ get $server.schemes $server.name }}
{{- if eq $server.name "nats" }}
http-monitor: 8222
{{- end }}
{{- end -}}

{{/* The NetworkPolicy rules for its clients: XERV, and KEDA if it scales XERV. */}}
{{- define "xerv.bundled.ingress" -}}
{{- $ports := include "xerv.bundled.ports" . | fromYaml -}}
{{- $client := get $ports "tcp-client" -}}
{{- $xerv := dict "podSelector" (include "xerv.everySelector" . | fromYaml) -}}
{{- $rules := list (dict "from" (list $xerv) "ports" (include "xerv.network.ports" (list $client) | fromJsonArray)) -}}
{{- if eq (include "xerv.scaler" .) "keda" -}}
{{- $keda := include "xerv.network.namespaces" (.Values.networkPolicy.keda | default dict) | fromJsonArray -}}
{{- $asked := include "xerv.network.ports" (list (get $ports "http-monitor" | default $client)) | fromJsonArray -}}
{{- $rules = concat $rules (include "xerv.networkPolicy.rule" (list "from" $keda $asked) | fromJsonArray) -}}
{{- end -}}
{{- toYaml $rules -}}
{{- end -}}

{{- define "xerv.notes.bundled" -}}
{{- if include "xerv.bundled" . }}
{{- $secret := include "xerv.bundled.secretName" . }}

{{ (include "xerv.server" . | fromYaml).product }} runs as {{ include "xerv.bundled.name" . }}, for evaluation: one pod without a volume.
{{- if eq (include "xerv.backend" .) "nats" }}
XERV 0.1.0 cannot log in to it.
{{- end }}
The pods wait for its password in Secret {{ $secret }}. If that is missing, create it:
  printf %s "$(openssl rand -hex 24)" | kubectl -n {{ .Release.Namespace }} create secret generic {{ $secret }} --from-file=password=/dev/stdin
{{- end }}
{{- end -}}
