{{- if (.Values.tests).enabled }}
{{- $metadata := include "xerv.test.metadata" . }}
{{- $spec := include "xerv.test.spec" . | trim }}
apiVersion: v1
kind: Pod
metadata:
  {{- include "xerv.gitops.metadata" (list . $metadata $spec) | nindent 2 }}
spec:
  {{- $spec | nindent 2 }}
{{- end }}
