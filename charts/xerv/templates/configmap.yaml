{{- if include "xerv.isRaft" . }}
{{- /*
Containers read the members from this ConfigMap at start (files/raft-start.sh). If the list were in
the pods' environment, a new replicaCount would restart every pod, including the leader.
*/}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "xerv.metadata" (dict "root" . "name" (include "xerv.configName" .)) | nindent 2 }}
data:
  # node id:host:port, a line for each member
  raft-members: |
    {{- $set := include "xerv.statefulSetName" . }}
    {{- range $ordinal := until (include "xerv.replicas" . | int) }}
    {{ add1 $ordinal }}:{{ $set }}-{{ $ordinal }}.{{ include "xerv.headlessName" $ }}.{{ $.Release.Namespace }}.svc:{{ include "xerv.grpcPort" $ }}
    {{- end }}
{{- end }}
