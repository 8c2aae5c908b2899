{{/*
The alerts by name: expression, duration, severity and summary. Each expression returns nothing if
its metric is missing, and reads only the series of this release. `or … * 0` covers counters that
are missing until their first event.
*/}}
{{- define "xerv.alerts" -}}
{{- $alerts := (.Values.monitoring).alerts | default dict -}}
{{- $s := include "xerv.metrics.selector" . -}}
{{- $window := $alerts.rateWindow | default "5m" -}}
{{- $by := "sum by (namespace, job)" -}}
{{- $failed := printf "%s (rate(xerv_failed_traces_total{%s}[%s]))" $by $s $window -}}
{{- $completed := printf "%s (rate(xerv_completed_traces_total{%s}[%s]))" $by $s $window -}}
{{- $nodes := printf "%s (rate(xerv_nodes_executed_total{%s}[%s]))" $by $s $window -}}
{{- $errors := printf "%s / (%s + (%s or %s * 0))" $failed $failed $completed $failed -}}
{{- $queue := printf "%s (xerv_dispatch_queue_depth{%s})" $by $s -}}
{{- $arena := printf "sum by (namespace, job, instance, pod) (xerv_arena_size_bytes{%s})" $s -}}
{{- $slow := printf "histogram_quantile(0.95, sum by (namespace, job, le) (rate(xerv_trace_duration_seconds_bucket{%s}[%s])))" $s $window -}}
{{- $stuck := printf "%s (xerv_pending_traces{%s}) > 0 unless (%s > 0 or %s > 0 or %s > 0)" $by $s $completed $failed $nodes -}}
{{- $down := regexReplaceAll `\n *` (include "xerv.alerts.down" .) " " -}}
{{- include "xerv.alert" (list . "XervHighErrorRate" $errors "errorRateThreshold" 0.05 "errorRateDuration" "warning" "{{ $value | humanizePercentage }} of workflow runs fail") }}
{{- include "xerv.alert" (list . "XervCriticalErrorRate" $errors "criticalErrorRateThreshold" 0.2 "criticalErrorRateDuration" "critical" "{{ $value | humanizePercentage }} of workflow runs fail") }}
{{- include "xerv.alert" (list . "XervQueueDepthHigh" $queue "queueDepthWarning" 100 "queueDepthDuration" "warning" "{{ $value }} workflow runs wait in the dispatch queue") }}
{{- include "xerv.alert" (list . "XervQueueDepthCritical" $queue "queueDepthCritical" 500 "queueDepthCriticalDuration" "critical" "{{ $value }} workflow runs wait in the dispatch queue") }}
{{- if include "xerv.isRaft" . }}
{{- include "xerv.alert" (list . "XervRaftLeaderMissing" (printf "%s (xerv_raft_leader{%s}) == 0" $by $s) "" 0 "raftLeaderMissingDuration" "critical" "no raft member is the leader") }}
{{- /* A leader change affects two series: those of the old and the new leader. */ -}}
{{- include "xerv.alert" (list . "XervRaftLeaderFlapping" (printf "%s (changes(xerv_raft_leader{%s}[15m])) / 2" $by $s) "raftLeaderFlappingThreshold" 3 "raftLeaderFlappingDuration" "warning" "the raft leader changed {{ $value }} times in 15 minutes") }}
{{- end }}
{{- include "xerv.alert" (list . "XervArenaStorageHigh" $arena "arenaSizeWarning" 1073741824 "arenaSizeDuration" "warning" "the arena of {{ $labels.pod }} holds {{ $value | humanize1024 }}B") }}
{{- include "xerv.alert" (list . "XervArenaStorageCritical" $arena "arenaSizeCritical" 4294967296 "arenaSizeCriticalDuration" "critical" "the arena of {{ $labels.pod }} holds {{ $value | humanize1024 }}B") }}
{{- include "xerv.alert" (list . "XervSlowTraceExecution" $slow "slowTraceThreshold" 30 "slowTraceDuration" "warning" "5 of 100 workflow runs take longer than {{ $value | humanizeDuration }}") }}
{{- include "xerv.alert" (list . "XervNoTracesProcessed" $stuck "" 0 "noTracesProcessedDuration" "critical" "{{ $value }} workflow runs wait, and none makes progress") }}
{{- include "xerv.alert" (list . "XervInstanceDown" $down "" 0 "instanceDownDuration" "critical" "{{ with $labels.pod }}pod {{ . }} is not ready or does not answer{{ else }}an instance does not answer, or none is ready{{ end }}") }}
{{- end -}}

{{/* (list $ name expression threshold-key default duration-key severity summary) */}}
{{- define "xerv.alert" -}}
{{- $root := index . 0 -}}
{{- $name := index . 1 -}}
{{- $alerts := ($root.Values.monitoring).alerts | default dict -}}
{{- $expression := index . 2 -}}
{{- if index . 3 -}}
{{- /* `default` would treat a threshold of 0 as unset. */ -}}
{{- $limit := hasKey $alerts (index . 3) | ternary (get $alerts (index . 3)) (index . 4) -}}
{{- $expression = printf "%s > %s" $expression (include "xerv.string" $limit) -}}
{{- end -}}
{{- if not (has $name ($alerts.disabled | default list)) }}
- alert: {{ $name }}
  expr: {{ $expression | quote }}
  for: {{ get $alerts (index . 5) | default "5m" }}
  labels:
    {{- include "xerv.stringMap" (list (dict "severity" (index . 6)) $alerts.ruleLabels) | nindent 4 }}
  annotations:
    summary: {{ printf "XERV %s in %s: %s" $root.Release.Name $root.Release.Namespace (index . 7) | quote }}
    {{- with include "xerv.alert.runbook" (list $alerts $name) }}
    {{- . | nindent 4 }}
    {{- end }}
{{- end }}
{{- end -}}

{{- define "xerv.alert.runbook" -}}
{{- $place := printf "#%s" (index . 1 | lower) -}}
{{- with (index . 0).runbookUrl -}}
runbook_url: {{ printf "%s%s" . $place | quote }}
{{- end -}}
{{- end -}}
