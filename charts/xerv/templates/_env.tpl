{{/* One variable: (list NAME value). Nothing if null removed the default. */}}
{{- define "xerv.envOf" -}}
{{- if not (kindIs "invalid" (index . 1)) -}}
- name: {{ index . 0 }}
  value: {{ include "xerv.string" (index . 1) | quote }}
{{- end -}}
{{- end -}}

{{- define "xerv.ownEnv" -}}
{{- $executor := .Values.executor | default dict -}}
- name: XERV_DATA_DIR
  value: /data
{{ include "xerv.dispatchEnv" . }}
{{ include "xerv.envOf" (list "XERV_MAX_CONCURRENT_NODES" $executor.maxConcurrentNodes) }}
{{ include "xerv.envOf" (list "XERV_MAX_CONCURRENT_TRACES" $executor.maxConcurrentTraces) }}
{{ include "xerv.envOf" (list "XERV_NODE_TIMEOUT_MS" $executor.nodeTimeoutMs) }}
{{ include "xerv.observability.env" . }}
{{ include "xerv.podNameEnv" . }}
{{- end -}}

{{/* On a shared claim, this names each pod's directory. */}}
{{- define "xerv.podNameEnv" -}}
{{- if eq (include "xerv.dataVolume" .) "shared" -}}
- name: POD_NAME
  valueFrom:
    fieldRef:
      fieldPath: metadata.name
{{- end -}}
{{- end -}}

{{/*
The container's environment: the chart's variables, then extraEnv in its own order. Kubernetes fills
in $(NAME) only from earlier variables, so a variable of the chart follows the last entry of extraEnv
that it refers to: xerv.mergeLists keeps only the last copy. $$ escapes a reference.
*/}}
{{- define "xerv.env" -}}
{{- $ours := include "xerv.ownEnv" . | fromYamlArray -}}
{{- $replaced := list -}}
{{- range .Values.extraEnv }}{{ $replaced = append $replaced .name }}{{ end -}}
{{- $theirs := list -}}
{{- range .Values.extraEnv -}}
{{- $entry := hasKey . "valueFrom" | ternary . (dict "name" .name "value" (include "xerv.string" .value)) -}}
{{- $theirs = append $theirs $entry -}}
{{- range $ours -}}
{{- $refers := .value | default "" | toString | replace "$$" " " | contains (printf "$(%s)" $entry.name) -}}
{{- if and $refers (not (has .name $replaced)) }}{{ $theirs = append $theirs . }}{{ end -}}
{{- end -}}
{{- end -}}
{{- include "xerv.mergeLists" (dict "key" "name" "ours" $ours "theirs" $theirs) -}}
{{- end -}}
