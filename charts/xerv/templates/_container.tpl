{{- define "xerv.container" -}}
name: xerv
image: {{ include "xerv.image" . | quote }}
imagePullPolicy: {{ (.Values.image).pullPolicy | default "IfNotPresent" }}
{{- with .Values.securityContext }}
securityContext:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- include "xerv.command" . }}
env:
  {{- include "xerv.env" . | nindent 2 }}
{{- with .Values.extraEnvFrom }}
envFrom:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with include "xerv.containerPorts" . | trim }}
ports:
  {{- . | nindent 2 }}
{{- end }}
{{- include "xerv.probes" . }}
lifecycle:
  {{- include "xerv.lifecycle" . | nindent 2 }}
{{- with .Values.resources }}
resources:
  {{- toYaml . | nindent 2 }}
{{- end }}
volumeMounts:
  {{- include "xerv.volumeMounts" . | nindent 2 }}
  {{- with include "xerv.crateDataMount" . }}
  {{- . | nindent 2 }}
  {{- end }}
{{- end -}}

{{/*
The server of XERV's repository answers 429 above a limit for each client address. The liveness probe
therefore only connects: otherwise Kubernetes would restart a healthy server under load. Behind a
mesh proxy all clients share one address with the probes, so there the readiness probe only
connects, too. The startup probe runs before any client and can call the API.
*/}}
{{- define "xerv.probes" -}}
{{- $health := include "xerv.healthProbe" . | fromYaml -}}
{{- $connect := dict "tcpSocket" (dict "port" "http") -}}
{{- $ready := include "xerv.mesh.isInjected" . | empty | ternary $health $connect -}}
{{- $handlers := dict "startupProbe" $health "livenessProbe" $connect "readinessProbe" $ready -}}
{{- if include "xerv.auth.isEnabled" . }}{{ $handlers = include "xerv.auth.xervProbes" . | fromYaml }}{{ end -}}
{{- include "xerv.probesOf" (list . $handlers) -}}
{{- end -}}

{{- define "xerv.healthProbe" -}}
httpGet:
  path: /api/v1/health
  port: http
{{- end -}}

{{/* For probeEveryContainer: (list $ port). It waits a minute, because a restart empties a bundled server. */}}
{{- define "xerv.lenientLivenessProbe" -}}
{{- if (index . 0).Values.probeEveryContainer }}
livenessProbe:
  tcpSocket:
    port: {{ index . 1 }}
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
{{- end }}
{{- end -}}

{{/* The enabled probes with their timing: (list $ handlers), a handler for each probe's name. */}}
{{- define "xerv.probesOf" -}}
{{- $values := (index . 0).Values -}}
{{- range $name, $handler := index . 1 }}
{{- $probe := get $values $name | default dict }}
{{- if $probe.enabled }}
{{ $name }}:
  {{- merge (omit $probe "enabled") $handler | toYaml | nindent 2 }}
{{- end }}
{{- end }}
{{- end -}}

{{/*
XERV stops on SIGINT. As process 1 it ignores the SIGTERM that Kubernetes sends. The delay gives
Services and load balancers time to stop sending requests.
*/}}
{{- define "xerv.lifecycle" -}}
{{- $hooks := .Values.lifecycle | default dict -}}
{{- if (.Values.pipeline).existingSecret -}}
{{- $hooks = omit $hooks "postStart" -}}
postStart:
  {{- include "xerv.pipeline.hook" . | nindent 2 }}
{{ end -}}
{{- if $hooks }}{{ toYaml $hooks }}{{ else -}}
preStop:
  exec:
    command:
      - sh
      - -c
      - sleep {{ .Values.shutdownDelaySeconds | default 0 | int64 }}; kill -INT 1
{{- end -}}
{{- end -}}
