{{/*
Selector labels of this release's pods. They are immutable, so never add or remove any. Values are
quoted, because a release or a namespace may be called 123. Pods of a canary have another name, see
"xerv.canary"; track is nil for all others.
*/}}
{{- define "xerv.selectorLabels" -}}
{{- $track := .track | default "" -}}
app.kubernetes.io/name: {{ printf "%s%s" (include "xerv.cut" (list (include "xerv.name" .) (sub 63 (len $track) | int))) $track | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{/*
metadata of an object: (dict "root" $ "name" … "labels" … "annotations" …). Users cannot override
the release's own labels, because selectors use them.
*/}}
{{- define "xerv.metadata" -}}
{{- $labels := dict
  "helm.sh/chart" (printf "%s-%s" .root.Chart.Name .root.Chart.Version | replace "+" "_" | trunc 63)
  "app.kubernetes.io/version" .root.Chart.AppVersion
  "app.kubernetes.io/managed-by" .root.Release.Service
  "app.kubernetes.io/part-of" "xerv" -}}
name: {{ .name | quote }}
namespace: {{ .root.Release.Namespace | quote }}
labels:
  {{- include "xerv.stringMap" (list (include "xerv.selectorLabels" .root | fromYaml) $labels .labels .root.Values.commonLabels) | nindent 2 }}
{{- with include "xerv.stringMap" (list .annotations .root.Values.commonAnnotations) }}
annotations:
  {{- . | nindent 2 }}
{{- end }}
{{- end -}}

{{/*
metadata of a pod. Contains no version, so that a new chart version alone does not restart pods.
*/}}
{{- define "xerv.podMetadata" -}}
labels:
  {{- include "xerv.stringMap" (list (include "xerv.selectorLabels" . | fromYaml) .Values.podLabels (include "xerv.mesh.podLabels" . | fromYaml) .Values.commonLabels) | nindent 2 }}
{{- $checksum := dict -}}
{{- with include "xerv.dispatchSecretUrl" . }}
{{- /* Anyone who can read pods could test passwords against a plain hash. derivePassword is salted scrypt. */}}
{{- $salt := printf "%s/%s" $.Release.Namespace $.Release.Name }}
{{- $_ := set $checksum "checksum/dispatch-url" (derivePassword 1 "maximum" . $salt "dispatch-url" | sha256sum) }}
{{- end }}
{{- with include "xerv.stringMap" (list $checksum .Values.podAnnotations (include "xerv.mesh.podAnnotations" . | fromYaml) (include "xerv.observability.podAnnotations" . | fromYaml)) }}
annotations:
  {{- . | nindent 2 }}
{{- end }}
{{- end -}}
