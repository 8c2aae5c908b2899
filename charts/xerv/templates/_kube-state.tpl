{{/*
One series of kube-state-metrics for each of XERV's own pods, the canary's included. It reports no
pod labels by default, so the owner tells the releases apart. A ReplicaSet has the name of its
Deployment and a hash without a dash, so "xerv" does not match the pods of "xerv-two".
*/}}
{{- define "xerv.kubeState.pods" -}}
{{- $names := list (include "xerv.fullname" .) -}}
{{- if include "xerv.linkerd.isSplit" . }}{{ $names = append $names (include "xerv.canaryName" .) }}{{ end -}}
{{- $owner := printf `owner_kind="ReplicaSet",owner_name=~"(%s)-[^-]+"` (join "|" $names) -}}
{{- if include "xerv.isRaft" . -}}
{{- $owner = printf `owner_kind="StatefulSet",owner_name=%q` (include "xerv.statefulSetName" .) -}}
{{- end -}}
{{- printf "kube_pod_owner{namespace=%q,%s}" .Release.Namespace $owner -}}
{{- end -}}

{{/* The workload's number of ready pods, without the canary's. It exists at zero replicas, too. */}}
{{- define "xerv.kubeState.readyReplicas" -}}
{{- if include "xerv.isRaft" . -}}
{{- printf "kube_statefulset_status_replicas_ready{namespace=%q,statefulset=%q}" .Release.Namespace (include "xerv.statefulSetName" .) -}}
{{- else -}}
{{- printf "kube_deployment_status_replicas_ready{namespace=%q,deployment=%q}" .Release.Namespace (include "xerv.fullname" .) -}}
{{- end -}}
{{- end -}}
