{{- if include "xerv.isRaft" . }}
{{- $metadata := include "xerv.metadata" (dict "root" . "name" (include "xerv.statefulSetName" .)) }}
{{- $spec := include "xerv.statefulSetSpec" . | trim }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "xerv.gitops.metadata" (list . $metadata $spec) | nindent 2 }}
spec:
  {{- $spec | nindent 2 }}
{{- end }}
