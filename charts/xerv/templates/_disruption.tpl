{{/*
Warnings about a user's PodDisruptionBudget that blocks drains or endangers the raft quorum.
*/}}
{{- define "xerv.notes.warnings.disruption" -}}
{{- $budget := .Values.podDisruptionBudget | default dict -}}
{{- if $budget.enabled }}
{{- $minAvailable := include "xerv.string" $budget.minAvailable -}}
{{- $replicas := include "xerv.minReplicas" . | int -}}
{{- $quorum := add (div $replicas 2) 1 | int -}}
{{- $isNumber := regexMatch "^[0-9]+$" $minAvailable -}}
{{- if or (eq $minAvailable "100%") (has (include "xerv.string" $budget.maxUnavailable) (list "0" "0%")) (and $isNumber $replicas (ge (int $minAvailable) $replicas)) }}
with {{ $replicas }} replica(s) podDisruptionBudget allows no eviction, so a node with a replica cannot be drained. Leave both of its numbers empty.
{{- else if and $isNumber (include "xerv.isRaft" .) (lt (int $minAvailable) $quorum) }}
podDisruptionBudget.minAvailable {{ $minAvailable }} is below the raft quorum ({{ $quorum }} of {{ $replicas }}). Leave it empty.
{{- end }}
{{- end }}
{{- end -}}
