{{- $persistence := .Values.persistence | default dict }}
{{- if and (has (include "xerv.dataVolume" .) (list "claim" "shared")) (not $persistence.existingClaim) }}
{{- $annotations := list (dict "helm.sh/resource-policy" "keep") $persistence.annotations .Values.commonAnnotations (include "xerv.gitops.neverPruned" . | fromYaml) }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  # Neither an uninstall nor another backend takes the data away.
  {{- include "xerv.metadata" (dict "root" . "name" (include "xerv.claimName" .) "annotations" (include "xerv.stringMap" $annotations | fromYaml)) | nindent 2 }}
spec:
  accessModes:
    - {{ $persistence.accessMode | default "ReadWriteOnce" }}
  {{- with $persistence.storageClass }}
  storageClassName: {{ eq . "-" | ternary "" . | quote }}
  {{- end }}
  resources:
    requests:
      storage: {{ include "xerv.string" $persistence.size | default "10Gi" }}
{{- end }}
