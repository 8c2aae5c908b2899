{{- if include "xerv.linkerd.isSplit" . }}
{{- $metadata := include "xerv.canary" (list . "xerv.canaryMetadata") }}
{{- $spec := include "xerv.canarySpec" . | trim }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "xerv.gitops.metadata" (list . $metadata $spec) | nindent 2 }}
spec:
  {{- $spec | nindent 2 }}
{{- end }}
