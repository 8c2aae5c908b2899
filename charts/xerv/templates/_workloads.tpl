{{- define "xerv.deploymentSpec" -}}
{{- if not (include "xerv.isScaled" .) }}
replicas: {{ include "xerv.replicas" . }}
{{- end }}
{{- include "xerv.rollout" . | trim | nindent 0 }}
strategy:
  {{- include "xerv.strategy" . | nindent 2 }}
selector:
  matchLabels:
    {{- include "xerv.selectorLabels" . | nindent 4 }}
template:
  {{- include "xerv.pod" . | nindent 2 }}
{{- end -}}

{{- define "xerv.statefulSetSpec" -}}
{{- $storage := .Values.storage | default dict }}
{{- if not (include "xerv.isScaled" .) }}
replicas: {{ include "xerv.replicas" . }}
{{- end }}
serviceName: {{ include "xerv.headlessName" . | quote }}
podManagementPolicy: {{ .Values.podManagementPolicy | default "Parallel" }}
{{- include "xerv.rollout" . | trim | nindent 0 }}
{{- with .Values.updateStrategy }}
updateStrategy:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- if and $storage.retentionPolicy (semverCompare ">=1.27-0" .Capabilities.KubeVersion.Version) }}
persistentVolumeClaimRetentionPolicy:
  {{- toYaml $storage.retentionPolicy | nindent 2 }}
{{- end }}
selector:
  matchLabels:
    {{- include "xerv.selectorLabels" . | nindent 4 }}
template:
  {{- include "xerv.pod" . | nindent 2 }}
# Immutable, labels too: Kubernetes itself puts those of the selector on the claims.
volumeClaimTemplates:
  - metadata:
      name: data
    spec:
      accessModes:
        - {{ $storage.accessMode | default "ReadWriteOnce" }}
      {{- with $storage.class }}
      storageClassName: {{ eq . "-" | ternary "" . | quote }}
      {{- end }}
      resources:
        requests:
          storage: {{ include "xerv.string" $storage.size | default "10Gi" }}
{{- end -}}
