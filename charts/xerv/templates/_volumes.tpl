{{/*
Where /data is:
  template  raft: a claim for each pod, from the StatefulSet
  claim     a claim for a single pod
  shared    a directory for each pod on a ReadWriteMany claim
  scratch   lost with the pod
XERV locks its log, so two pods never get the same directory.
*/}}
{{- define "xerv.dataVolume" -}}
{{- $persistence := .Values.persistence | default dict -}}
{{- if include "xerv.isRaft" . }}template
{{- else if not $persistence.enabled }}scratch
{{- else if le (include "xerv.maxReplicas" . | int) 1 }}claim
{{- else if eq ($persistence.accessMode | default "ReadWriteOnce") "ReadWriteMany" }}shared
{{- else }}scratch
{{- end -}}
{{- end -}}

{{- define "xerv.volumes" -}}
{{- $data := include "xerv.dataVolume" . -}}
{{- $own := list (dict "name" "tmp" "emptyDir" dict) -}}
{{- if eq $data "template" -}}
{{- $own = append $own (dict "name" "config" "configMap" (dict "name" (include "xerv.configName" .))) -}}
{{- else -}}
{{- $own = append $own (dict "name" "state" "emptyDir" dict) -}}
{{- $claim := dict "persistentVolumeClaim" (dict "claimName" (include "xerv.claimName" .)) -}}
{{- $source := eq $data "scratch" | ternary (dict "emptyDir" dict) $claim -}}
{{- $own = append $own (merge (dict "name" "data") $source) -}}
{{- end -}}
{{- if (.Values.pipeline).existingSecret }}{{ $own = append $own (include "xerv.pipeline.volume" . | fromYaml) }}{{ end -}}
{{- include "xerv.mergeLists" (dict "key" "name" "ours" $own "theirs" .Values.extraVolumes) -}}
{{- end -}}

{{- define "xerv.volumeMounts" -}}
{{- $data := include "xerv.dataVolume" . -}}
{{- $mount := dict "name" "data" "mountPath" "/data" -}}
{{- if eq $data "shared" }}{{ $_ := set $mount "subPathExpr" "$(POD_NAME)" }}{{ end -}}
{{- $own := list $mount (dict "name" "tmp" "mountPath" "/tmp") -}}
{{- if eq $data "template" -}}
{{- /* XERV's default directory for the raft log, which must persist like /data. */ -}}
{{- $own = append $own (dict "name" "data" "mountPath" "/var/lib/xerv" "subPath" "var-lib-xerv") -}}
{{- $own = append $own (dict "name" "config" "mountPath" "/config" "readOnly" true) -}}
{{- else -}}
{{- $own = append $own (dict "name" "state" "mountPath" "/var/lib/xerv") -}}
{{- end -}}
{{- if (.Values.pipeline).existingSecret }}{{ $own = append $own (include "xerv.pipeline.mount" . | fromYaml) }}{{ end -}}
{{- include "xerv.mergeLists" (dict "key" "mountPath" "ours" $own "theirs" .Values.extraVolumeMounts) -}}
{{- end -}}

{{/*
The server of the crate xerv-cli ignores XERV_DATA_DIR and writes to /tmp/xerv. So what is at /data is
there too, and both servers keep their files in the same place on the volume. Nothing is mounted:
  - if /data is scratch space, as /tmp is: the pods would restart for nothing;
  - if the user mounts /tmp/xerv, or a persistent volume at /tmp: ours would hide that data;
  - if /tmp is read-only: the container would not start.
*/}}
{{- define "xerv.crateDataMount" -}}
{{- $scratch := list -}}
{{- range include "xerv.volumes" . | fromYamlArray -}}
{{- if hasKey . "emptyDir" }}{{ $scratch = append $scratch .name }}{{ end -}}
{{- end -}}
{{- $at := dict -}}
{{- range include "xerv.volumeMounts" . | fromYamlArray }}{{ $_ := set $at (clean .mountPath) . }}{{ end -}}
{{- $data := get $at "/data" -}}
{{- $tmp := get $at "/tmp" -}}
{{- if and (not (has $data.name $scratch)) (not (hasKey $at "/tmp/xerv")) (has $tmp.name $scratch) (not $tmp.readOnly) -}}
{{- list (set $data "mountPath" "/tmp/xerv") | toYaml -}}
{{- end -}}
{{- end -}}

{{/*
The init container that makes XERV the owner of its volume. It mounts the volume as XERV does, since
Kubernetes creates a subPath's directory as root.
*/}}
{{- define "xerv.volumePermissions" -}}
{{- if and (.Values.volumePermissions).enabled (ne (include "xerv.dataVolume" .) "scratch") -}}
{{- $mounts := list -}}
{{- $paths := list -}}
{{- range include "xerv.volumeMounts" . | fromYamlArray -}}
{{- if eq .name "data" -}}
{{- $mounts = append $mounts . -}}
{{- $paths = append $paths .mountPath -}}
{{- end -}}
{{- end -}}
{{- $user := (.Values.securityContext).runAsUser | default (.Values.podSecurityContext).runAsUser | default 1000 -}}
- name: volume-permissions
  image: {{ include "xerv.image" . | quote }}
  imagePullPolicy: {{ (.Values.image).pullPolicy | default "IfNotPresent" }}
  command:
    {{- concat (list "chown" "-R" ($user | int64 | toString)) $paths | toYaml | nindent 4 }}
  {{- with include "xerv.podNameEnv" . }}
  env:
    {{- . | nindent 4 }}
  {{- end }}
  securityContext:
    runAsUser: 0
    runAsNonRoot: false
    allowPrivilegeEscalation: false
    readOnlyRootFilesystem: true
    capabilities:
      drop: [ALL]
      # To change the owner, also in directories that only XERV may enter.
      add: [CHOWN, DAC_OVERRIDE]
  {{- with .Values.resources }}
  resources:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  volumeMounts:
    {{- toYaml $mounts | nindent 4 }}
{{- end -}}
{{- end -}}

{{- define "xerv.configName" -}}
{{- include "xerv.fullname" . }}-config
{{- end -}}

{{/* What Kubernetes does with raft's PVCs when the release is uninstalled. */}}
{{- define "xerv.retention" -}}
{{- ((.Values.storage).retentionPolicy).whenDeleted | default "Retain" -}}
{{- end -}}
