{{/* The first steps, from a file that the installer also reads. */}}
{{- define "xerv.notes.next" -}}
{{- $service := include "xerv.fullname" . -}}
{{- $names := dict "SERVICE" $service "PORT" (include "xerv.apiPort" .) "NAMESPACE" .Release.Namespace "RELEASE" .Release.Name -}}
{{- $text := .Files.Get "files/next-steps.json" | replace "localhost:PORT" (printf "localhost:%s" (include "xerv.listenPort" .)) -}}
{{- range $word, $name := $names }}{{ $text = replace $word $name $text }}{{ end -}}
{{- $text -}}
{{- end -}}

{{- define "xerv.notes.replicas" -}}
{{- if include "xerv.scaler" . -}}
{{ include "xerv.minReplicas" . }} to {{ include "xerv.maxReplicas" . }} replicas (set by {{ eq (include "xerv.scaler" .) "keda" | ternary "KEDA" "an autoscaler" }})
{{- else if include "xerv.isScaled" . -}}
replicas set by an external autoscaler
{{- else -}}
{{ include "xerv.replicas" . }} {{ eq (include "xerv.replicas" .) "1" | ternary "replica" "replicas" }}
{{- end -}}
{{- end -}}

{{/* Values that the chart ignored, and other surprises; the worst first. */}}
{{- define "xerv.notes.warnings" -}}
{{- include "xerv.notes.backend" . }}
{{- include "xerv.notes.published" . }}
{{- range list "mesh" "networkPolicy" "lowPorts" "scaler" "keda" "requests" "vpa" "disruption" "metrics" "tracing" }}
{{- range include (printf "xerv.notes.warnings.%s" .) $ | trim | splitList "\n" | compact }}
WARNING: {{ . }}
{{- end }}
{{- end }}
{{- range include "xerv.deprecations" . | trim | splitList "\n" | compact }}
DEPRECATED: {{ . }}
{{- end }}
{{- end -}}

{{/* What the backend really does in this version of XERV. */}}
{{- define "xerv.notes.backend" -}}
{{- $backend := include "xerv.backend" . -}}
{{- if or (ne $backend "memory") (gt (include "xerv.maxReplicas" . | int) 1) }}
WARNING: XERV 0.1.0 gives each pod its own queue and pipelines, whatever the backend.
{{- end }}
{{- end -}}

{{- define "xerv.notes.data" -}}
{{- $data := include "xerv.dataVolume" . }}
{{- with (.Values.pipeline).existingSecret }}
  Every pod loads the pipeline in Secret {{ . }} when it starts.
{{- else }}
  Every restart clears the deployed pipelines. Only the release's own pipeline is loaded again.
{{- end }}
{{- if eq $data "scratch" }}
  /data is scratch space: it is lost with its pod.
{{- if (.Values.persistence).enabled }}
  persistence.enabled is ignored: several replicas cannot share a {{ .Values.persistence.accessMode }} volume. The PVC
  {{ include "xerv.claimName" . }}, if it exists, is kept. Use one replica, or the Raft backend.
{{- end }}
{{- else if eq $data "template" }}
  One volume for each pod, {{ include "xerv.retention" . | eq "Delete" | ternary "deleted by Kubernetes" "kept" }} on uninstall:
    kubectl -n {{ .Release.Namespace }} get pvc -l {{ include "xerv.notes.select" . }}
  Backup, each pod separately:
{{- range until (include "xerv.replicas" . | int) }}
    {{ include "xerv.notes.backup" (list $ (printf "%s-%d" (include "xerv.statefulSetName" $) .)) }}
{{- end }}
{{- else if eq $data "shared" }}
  PVC {{ include "xerv.claimName" . }}, kept on uninstall. Each new pod starts in an empty folder there, named after it.
  The folders of removed pods remain.
  Backup, for each POD:
    {{ include "xerv.notes.backup" (list . "POD") }}
{{- else }}
  PVC {{ include "xerv.claimName" . }}, kept on uninstall.
  Backup:
    {{ include "xerv.notes.backup" (list . (printf "deployment/%s" (include "xerv.fullname" .))) }}
{{- end }}
{{- end -}}

{{/* (list $ pod) */}}
{{- define "xerv.notes.backup" -}}
kubectl -n {{ (index . 0).Release.Namespace }} exec {{ index . 1 }} -c xerv -- tar cf - -C /data . > {{ index . 1 | base }}.tar
{{- end -}}

{{- define "xerv.notes.removeData" -}}
{{- $data := include "xerv.dataVolume" . -}}
{{- if and (eq $data "template") (eq (include "xerv.retention" .) "Retain") }}
Then delete its data (this cannot be undone):
  kubectl -n {{ .Release.Namespace }} delete pvc -l {{ include "xerv.notes.select" . }}
{{- else if and (has $data (list "claim" "shared")) (not .Values.persistence.existingClaim) }}
Then delete its data (this cannot be undone):
  kubectl -n {{ .Release.Namespace }} delete pvc {{ include "xerv.claimName" . }}
{{- end }}
{{- end -}}

{{/* Label selector for this release only. */}}
{{- define "xerv.notes.select" -}}
app.kubernetes.io/name={{ include "xerv.name" . }},app.kubernetes.io/instance={{ .Release.Name }}
{{- end -}}
