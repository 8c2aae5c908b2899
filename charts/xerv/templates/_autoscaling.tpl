{{/*
The autoscaler: hpa, keda or empty. Raft gets none: its members are fixed, and losing some could
cost the quorum.
*/}}
{{- define "xerv.scaler" -}}
{{- if include "xerv.isRaft" . -}}
{{- else if (.Values.keda).enabled }}keda
{{- else if (.Values.autoscaling).enabled }}hpa
{{- end -}}
{{- end -}}

{{/* Not empty if an autoscaler sets the number of replicas, instead of helm. */}}
{{- define "xerv.isScaled" -}}
{{- if or (include "xerv.scaler" .) (and .Values.externalAutoscaler (not (include "xerv.isRaft" .))) }}true{{ end -}}
{{- end -}}

{{- define "xerv.minReplicas" -}}
{{- $scaler := include "xerv.scaler" . -}}
{{- if eq $scaler "hpa" }}{{ .Values.autoscaling.minReplicas | default 1 | int64 }}
{{- else if eq $scaler "keda" }}{{ include "xerv.keda.minReplicas" . }}
{{- else }}{{ include "xerv.replicas" . }}
{{- end -}}
{{- end -}}

{{/* The maximum number of replicas. Kubernetes refuses a maximum below the minimum. */}}
{{- define "xerv.maxReplicas" -}}
{{- $scaler := include "xerv.scaler" . -}}
{{- $minimum := include "xerv.minReplicas" . | int64 -}}
{{- if eq $scaler "hpa" }}{{ max $minimum (.Values.autoscaling.maxReplicas | default 10 | int64) }}
{{- else if eq $scaler "keda" }}{{ max $minimum (.Values.keda.maxReplicaCount | default 10 | int64) }}
{{- else }}{{ $minimum }}
{{- end -}}
{{- end -}}

{{/* The reference from an autoscaler to the workload. */}}
{{- define "xerv.workloadReference" -}}
{{- $isRaft := include "xerv.isRaft" . -}}
apiVersion: apps/v1
kind: {{ $isRaft | empty | ternary "Deployment" "StatefulSet" }}
name: {{ include ($isRaft | empty | ternary "xerv.fullname" "xerv.statefulSetName") . | quote }}
{{- end -}}

{{- define "xerv.requirements.autoscaling" -}}
{{- if and (.Values.autoscaling).enabled (.Values.keda).enabled }}
autoscaling.enabled and keda.enabled are both true, and only one of them can set the number of replicas: turn one of them off.
{{- else if and (eq (include "xerv.scaler" .) "keda") (not (include "xerv.keda.triggers" . | trim)) }}
keda.enabled is true, but there is nothing to scale on: enable one of keda.triggers, or add to keda.extraTriggers. {{ include "xerv.keda.missingTrigger" . }}
{{- end -}}
{{- end -}}
