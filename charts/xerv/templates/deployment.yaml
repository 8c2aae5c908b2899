{{- if not (include "xerv.isRaft" .) }}
{{- $metadata := include "xerv.metadata" (dict "root" . "name" (include "xerv.fullname" .)) }}
{{- $spec := include "xerv.deploymentSpec" . | trim }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "xerv.gitops.metadata" (list . $metadata $spec) | nindent 2 }}
spec:
  {{- $spec | nindent 2 }}
{{- end }}
