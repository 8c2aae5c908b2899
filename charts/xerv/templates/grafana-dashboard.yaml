{{- $dashboards := (.Values.monitoring).dashboards | default dict }}
{{- if $dashboards.enabled }}
{{- $folder := dict }}
{{- with $dashboards.folder }}{{ $_ := set $folder ($dashboards.folderAnnotation | default "grafana_folder") . }}{{ end }}
{{- $annotations := merge (deepCopy ($dashboards.annotations | default dict)) $folder }}
{{- $metadata := include "xerv.metadataIn" (dict "root" . "name" (printf "%s-dashboard" (include "xerv.cut" (list (include "xerv.fullname" .) 53))) "labels" $dashboards.labels "annotations" $annotations "namespace" $dashboards.namespace) }}
{{- /* File names in a folder and dashboard uids in Grafana must be unique. */}}
{{- $file := printf "%s-%s.json" .Release.Namespace (include "xerv.fullname" .) }}
{{- $data := dict $file (printf "%s\n" (include "xerv.dashboard" .)) | toYaml }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "xerv.gitops.metadata" (list . $metadata $data) | nindent 2 }}
data:
  {{- $data | nindent 2 }}
{{- end }}
