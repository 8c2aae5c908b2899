{{/* At most 63 characters, because it becomes the pod's host name. */}}
{{- define "xerv.test.name" -}}
{{- include "xerv.cut" (list (include "xerv.fullname" .) 47) -}}-test-connection
{{- end -}}

{{/*
metadata of the test pod. It has its own name label, or the Service would send requests to it. In a
mesh it joins like XERV's pods, or STRICT would refuse it.
*/}}
{{- define "xerv.test.metadata" -}}
{{- $name := printf "%s-test" (include "xerv.name" . | trunc 58) -}}
{{- $labels := list (dict "app.kubernetes.io/name" $name) (include "xerv.mesh.podLabels" . | fromYaml) -}}
{{- $hook := dict
  "helm.sh/hook" "test"
  "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded"
  "helm.sh/hook-output-log-policy" "hook-succeeded,hook-failed"
  "config.linkerd.io/proxy-admin-shutdown" "enabled" -}}
{{- $annotations := list $hook (include "xerv.mesh.podAnnotations" . | fromYaml) -}}
{{- $all := include "xerv.metadata" (dict "root" . "name" (include "xerv.test.name" .) "annotations" (include "xerv.stringMap" $annotations | fromYaml)) | fromYaml -}}
{{- $_ := set $all "labels" (include "xerv.stringMap" (append $labels $all.labels) | fromYaml) -}}
{{- $_ := set $all "annotations" (omit $all.annotations "prometheus.io/scrape" "prometheus.io/port" "prometheus.io/path") -}}
{{- toYaml $all -}}
{{- end -}}

{{- define "xerv.test.spec" -}}
restartPolicy: Never
activeDeadlineSeconds: 120
serviceAccountName: {{ include "xerv.serviceAccountName" . | quote }}
automountServiceAccountToken: false
enableServiceLinks: false
{{- with include "xerv.imagePullSecrets" . }}
imagePullSecrets:
  {{- . | nindent 2 }}
{{- end }}
{{- with include "xerv.podSecurityContext" . }}
securityContext:
  {{- . | nindent 2 }}
{{- end }}
{{- with include "xerv.nodeChoice" . }}
{{ . }}
{{- end }}
containers:
  - {{ include "xerv.test.container" . | indent 4 | trim }}
{{- end -}}

{{- define "xerv.test.container" -}}
name: test
image: {{ include "xerv.mirrored" (list . ((.Values.tests).image | default (include "xerv.image" .))) | quote }}
imagePullPolicy: {{ (.Values.image).pullPolicy | default "IfNotPresent" }}
{{- with .Values.securityContext }}
securityContext:
  {{- toYaml . | nindent 2 }}
{{- end }}
command:
  - sh
  - -c
  - |
    {{- .Files.Get "files/test-health.sh" | trim | nindent 4 }}
env:
  - name: HEALTH_URL
    value: http://{{ include "xerv.fullname" . }}.{{ .Release.Namespace }}.svc:{{ include "xerv.apiPort" . }}/api/v1/health
  {{- /* The namespace may inject Istio's or Linkerd's proxy, whatever the values say. */}}
  - name: PROXY_STOP_URL
    value: http://localhost:15020/quitquitquit http://localhost:4191/shutdown
{{- with (.Values.tests).resources }}
resources:
  {{- include "xerv.test.resources" . | nindent 2 }}
{{- end }}
{{- end -}}

{{/*
A quota on CPU limits refuses a pod without one. The limit is not a default in values.yaml, because
Kubernetes would refuse it beside a larger request of the user.
*/}}
{{- define "xerv.test.resources" -}}
{{- $request := include "xerv.string" (.requests).cpu -}}
{{- $isSmall := regexMatch "^([0-9]{1,2}m|0?\\.0[0-9]*|0)?$" $request -}}
{{- $limits := merge (deepCopy (.limits | default dict)) (dict "cpu" (ternary "100m" $request $isSmall)) -}}
{{- toYaml (set (deepCopy .) "limits" $limits) -}}
{{- end -}}
