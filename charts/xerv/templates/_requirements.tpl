{{/*
Refuses values that can never work: all at once, each with the fix. Values that are only unwise are
allowed.
*/}}
{{- define "xerv.requirements" -}}
{{- $backend := include "xerv.backend" . -}}
{{- $problems := list -}}
{{- $problems = append $problems (include "xerv.requirements.url" .) -}}
{{- if eq $backend "raft" -}}
{{- $problems = append $problems (include "xerv.requirements.raft" .) -}}
{{- end -}}
{{- $budget := .Values.podDisruptionBudget | default dict -}}
{{- if and $budget.enabled (ne (include "xerv.string" $budget.minAvailable) "") (ne (include "xerv.string" $budget.maxUnavailable) "") -}}
{{- $problems = append $problems "podDisruptionBudget.minAvailable and maxUnavailable are both set, and Kubernetes takes only one of them: leave one empty." -}}
{{- end -}}
{{- range list "mesh" "autoscaling" "network" "containers" "pipeline" "auth" -}}
{{- $problems = append $problems (include (printf "xerv.requirements.%s" .) $ | trim) -}}
{{- end -}}
{{- $lines := compact $problems | join "\n" | trim -}}
{{- if $lines -}}
{{- fail (printf "\n\nXERV cannot run with these values:\n%s\n" (regexReplaceAll "(?m)^" $lines "  - ")) -}}
{{- end -}}
{{- end -}}

{{- define "xerv.requirements.url" -}}
{{- with include "xerv.server" . | fromYaml -}}
{{- $schemes := keys .schemes | sortAlpha -}}
{{- $one := printf "(%s)://[^\\s,]+" (join "|" $schemes) -}}
{{- if .existingSecret -}}
{{- else if not .url -}}
dispatch.{{ .name }}.url is empty: set it (such as {{ .example }}), or name a Secret that holds it in dispatch.{{ .name }}.existingSecret. For evaluation, dispatch.{{ .name }}.bundled.enabled runs one.
{{- else if regexMatch "^[a-z+-]*sentinel[a-z+-]*://" .url -}}
dispatch.{{ .name }}.url is a Sentinel address, but XERV does not ask Sentinel: give an address that always leads to the primary (such as {{ .example }}).
{{- else if not (regexMatch (printf "^%s(\\s*,\\s*%s)*$" $one $one) .url) -}}
dispatch.{{ .name }}.url must start with {{ join "://, " (initial $schemes) }}:// or {{ last $schemes }}:// (such as {{ .example }}).
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "xerv.requirements.raft" -}}
{{- $raft := .Values.dispatch.raft | default dict -}}
{{- $heartbeat := $raft.heartbeatIntervalMs | default 100 | int64 -}}
{{- $election := $raft.electionTimeoutMs | default 1000 | int64 -}}
{{- if ge (mul 2 $heartbeat) $election }}
dispatch.raft.electionTimeoutMs ({{ $election }}) must be more than twice dispatch.raft.heartbeatIntervalMs ({{ $heartbeat }}): set it to {{ mul 10 $heartbeat }}.
{{- end }}
{{- if eq (.Values.updateStrategy).type "Recreate" }}
updateStrategy.type Recreate would stop all Raft members at once: use RollingUpdate or OnDelete.
{{- end }}
{{- end -}}
