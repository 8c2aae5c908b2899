{{- define "xerv.canaryName" -}}
{{- $suffix := ((.Values.serviceMesh.linkerd).trafficSplit.canary).canarySuffix | default "-canary" -}}
{{- include "xerv.cut" (list (include "xerv.fullname" .) (sub 63 (len $suffix) | int)) }}{{ $suffix -}}
{{- end -}}

{{/*
Renders a template for the canary: (include "xerv.canary" (list $ "template")). The canary has
another image, no PVC, and its own label app.kubernetes.io/name, so that the stable Service and
workload do not select its pods. It shares other objects, such as Secrets, with the release.
*/}}
{{- define "xerv.canary" -}}
{{- $root := index . 0 -}}
{{- $canary := $root.Values.serviceMesh.linkerd.trafficSplit.canary | default dict -}}
{{- $image := deepCopy ($root.Values.image | default dict) -}}
{{- with $canary.image -}}
{{- if or .repository (include "xerv.string" .tag) .digest -}}
{{- /* The digest of the stable image would override the canary's tag. */ -}}
{{- $_ := unset $image "digest" -}}
{{- $_ := set $image "tag" (include "xerv.bareTag" $image.tag) -}}
{{- end -}}
{{- range $key := list "repository" "tag" "digest" -}}
{{- with get $canary.image $key }}{{ $_ := set $image $key . }}{{ end -}}
{{- end -}}
{{- end -}}
{{- $values := merge (dict
  "image" $image
  "persistence" (dict "enabled" false)
  "podLabels" (merge (dict "xerv.io/track" "canary") ($root.Values.podLabels | default dict))
  ) (omit $root.Values "image" "persistence" "podLabels") -}}
{{- $service := merge (dict "type" "ClusterIP") ($root.Values.service | default dict) -}}
{{- $_ := set $values "service" $service -}}
{{- $track := $canary.canarySuffix | default "-canary" -}}
{{- include (index . 1) (merge (dict "Values" $values "track" $track) (omit $root "Values")) -}}
{{- end -}}

{{/* metadata of the canary's own objects; use inside "xerv.canary" only. */}}
{{- define "xerv.canaryMetadata" -}}
{{- include "xerv.metadata" (dict "root" . "name" (include "xerv.canaryName" .) "labels" (dict "xerv.io/track" "canary")) -}}
{{- end -}}

{{- define "xerv.canarySpec" -}}
{{- $replicas := ((.Values.serviceMesh.linkerd).trafficSplit.canary).replicas }}
replicas: {{ kindIs "invalid" $replicas | ternary 1 $replicas | int64 }}
{{- include "xerv.rollout" . | trim | nindent 0 }}
selector:
  matchLabels:
    {{- include "xerv.canary" (list . "xerv.selectorLabels") | nindent 4 }}
template:
  {{- include "xerv.canary" (list . "xerv.pod") | nindent 2 }}
{{- end -}}

{{/* Selects the pods or Services of this release, including its canary. */}}
{{- define "xerv.everySelector" -}}
{{- $labels := include "xerv.selectorLabels" . | fromYaml -}}
{{- if include "xerv.linkerd.isSplit" . -}}
{{- $key := "app.kubernetes.io/name" -}}
{{- $canary := include "xerv.canary" (list . "xerv.selectorLabels") | fromYaml -}}
matchLabels:
  {{- omit $labels $key | toYaml | nindent 2 }}
matchExpressions:
  - key: {{ $key }}
    operator: In
    values:
      - {{ get $labels $key | quote }}
      - {{ get $canary $key | quote }}
{{- else -}}
matchLabels:
  {{- toYaml $labels | nindent 2 }}
{{- end -}}
{{- end -}}
