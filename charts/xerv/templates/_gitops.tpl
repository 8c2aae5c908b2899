{{/*
Flux's Kustomization and Argo CD prune a PVC in spite of helm.sh/resource-policy. Argo CD honours that
annotation only when it deletes the whole Application.
*/}}
{{- define "xerv.gitops.neverPruned" -}}
kustomize.toolkit.fluxcd.io/prune: disabled
argocd.argoproj.io/sync-options: Prune=false
{{- end -}}

{{/*
metadata of an object that may hold a script or the dashboard: (list $ metadata content), both as YAML.
With postBuild variables, a Flux Kustomization expands every ${…} of an object, but no bare $name. The
object opts out of that unless the user's values put a ${…} there, which may be meant for Flux.
*/}}
{{- define "xerv.gitops.metadata" -}}
{{- $root := index . 0 -}}
{{- $metadata := index . 1 | fromYaml -}}
{{- /* As JSON, a file reads the same however YAML has quoted or indented it. */ -}}
{{- $whole := list $metadata (index . 2 | fromYaml) | toJson -}}
{{- $ours := list (include "xerv.dashboard" $root) -}}
{{- range $path, $_ := $root.Files.Glob "files/*.sh" -}}
{{- $ours = append $ours (include "xerv.script" (list $root (base $path))) -}}
{{- end -}}
{{- $rest := $whole -}}
{{- range $ours -}}
{{- $rest = replace (trim . | toJson | trimPrefix "\"" | trimSuffix "\"") "" $rest -}}
{{- end -}}
{{- if and (contains "${" $whole) (not (contains "${" $rest)) -}}
{{- $annotations := list $metadata.annotations (dict "kustomize.toolkit.fluxcd.io/substitute" "disabled") -}}
{{- set $metadata "annotations" (include "xerv.stringMap" $annotations | fromYaml) | toYaml -}}
{{- else -}}
{{- index . 1 -}}
{{- end -}}
{{- end -}}
