{{/*
trafficPolicy of the DestinationRule. Istio fails over to another zone only with outlierDetection,
so localityLbSetting always comes with it.
*/}}
{{- define "xerv.istio.trafficPolicy" -}}
{{- $rule := .Values.serviceMesh.istio.destinationRule -}}
{{- $policy := deepCopy ($rule.trafficPolicy | default dict) -}}
{{- $balancer := $policy.loadBalancer | default dict -}}
{{- if $balancer.consistentHash }}{{ $_ := unset $balancer "simple" }}{{ end -}}
{{- if and ($balancer.localityLbSetting).enabled (not $policy.outlierDetection) -}}
{{- $_ := set $policy "outlierDetection" (include "xerv.istio.outlierDetection" . | fromYaml) -}}
{{- end -}}
{{- with include "xerv.istio.tlsMode" . -}}
{{- $_ := set $policy "tls" (merge ($policy.tls | default dict) (dict "mode" .)) -}}
{{- end -}}
{{- if not (include "xerv.mesh.isIstioInjected" .) }}{{ include "xerv.istio.keepHttp1" (list . $policy) }}{{ end -}}
{{- include "xerv.istio.upgradeApiOnly" (list . $policy) -}}
{{- if $policy }}{{ toYaml $policy }}{{ end -}}
{{- end -}}

{{/*
XERV speaks only HTTP/1, and only a sidecar in its pod turns HTTP/2 back into that. This forbids the
upgrade, also in settings for the API port: (list $ policy), which is modified.
*/}}
{{- define "xerv.istio.keepHttp1" -}}
{{- $port := include "xerv.apiPort" (index . 0) | int -}}
{{- $policy := index . 1 -}}
{{- $settings := list $policy -}}
{{- range $policy.portLevelSettings -}}
{{- if eq (int (.port).number) $port }}{{ $settings = append $settings . }}{{ end -}}
{{- end -}}
{{- range $settings -}}
{{- $pool := .connectionPool | default dict -}}
{{- $http := set ($pool.http | default dict) "h2UpgradePolicy" "DO_NOT_UPGRADE" -}}
{{- $_ := set . "connectionPool" (set $pool "http" $http) -}}
{{- end -}}
{{- end -}}

{{/*
Istio would upgrade every port of the host to HTTP/2, whatever its protocol. With extraPorts, this
moves the upgrade to the API port: (list $ policy), which is modified. Port-level settings replace
all others, so they are repeated there.
*/}}
{{- define "xerv.istio.upgradeApiOnly" -}}
{{- $root := index . 0 -}}
{{- $policy := index . 1 -}}
{{- $http := ($policy.connectionPool | default dict).http | default dict -}}
{{- $port := include "xerv.apiPort" $root | int -}}
{{- $given := list -}}
{{- range $policy.portLevelSettings }}{{ $given = append $given (int (.port).number) }}{{ end -}}
{{- if and $root.Values.extraPorts (eq ($http.h2UpgradePolicy | default "") "UPGRADE") -}}
{{- if not (has $port $given) -}}
{{- $api := deepCopy (pick $policy "connectionPool" "loadBalancer" "outlierDetection" "tls") -}}
{{- $_ := set $api "port" (dict "number" $port) -}}
{{- $_ := set $policy "portLevelSettings" (append ($policy.portLevelSettings | default list) $api) -}}
{{- end -}}
{{- $_ := unset $http "h2UpgradePolicy" -}}
{{- end -}}
{{- end -}}

{{- define "xerv.istio.outlierDetection" -}}
consecutive5xxErrors: 5
interval: 30s
baseEjectionTime: 30s
maxEjectionPercent: 50
{{- end -}}

{{/*
Raft peers speak gRPC to single pods, so HTTP and load balancing settings do not apply. Raft must
see failed peers itself; the mesh must not hide them.
*/}}
{{- define "xerv.istio.raftTrafficPolicy" -}}
{{- $policy := include "xerv.istio.trafficPolicy" . | fromYaml -}}
{{- $peers := pick $policy "tls" -}}
{{- with ($policy.connectionPool).tcp }}{{ $_ := set $peers "connectionPool" (dict "tcp" .) }}{{ end -}}
{{- if $peers }}{{ toYaml $peers }}{{ end -}}
{{- end -}}

{{/*
TLS mode of callers. If the chart adds no sidecar, Istio detects whether the pods understand TLS
(auto mTLS). With ISTIO_MUTUAL, callers of pods without a sidecar would get 503.
*/}}
{{- define "xerv.istio.tlsMode" -}}
{{- $mode := .Values.serviceMesh.istio.destinationRule.tlsMode | default "" -}}
{{- if or (ne $mode "ISTIO_MUTUAL") (include "xerv.mesh.isIstioInjected" .) }}{{ $mode }}{{ end -}}
{{- end -}}

{{/*
Rules of the AuthorizationPolicy. ALLOW admits only callers that a rule names, so raft peers need a
rule of their own.
*/}}
{{- define "xerv.istio.authorizationRules" -}}
{{- $policy := .Values.serviceMesh.istio.authorizationPolicy -}}
{{- $rules := $policy.rules | default list -}}
{{- if and (eq ($policy.action | default "ALLOW") "ALLOW") (include "xerv.isRaft" .) -}}
{{- $here := list (dict "source" (dict "namespaces" (list .Release.Namespace))) -}}
{{- $peers := list (dict "operation" (dict "ports" (list (include "xerv.grpcPort" .)))) -}}
{{- $rules = append $rules (dict "from" $here "to" $peers) -}}
{{- end -}}
{{- if $rules }}{{ toYaml $rules }}{{ end -}}
{{- end -}}

{{/*
Under STRICT, only clients with a certificate can scrape XERV's port. The sidecar also serves XERV's
metrics, with its own, on port 15020.
*/}}
{{- define "xerv.istio.podAnnotations" -}}
# A sidecar that is not a native one must be ready before XERV looks for its backend.
proxy.istio.io/config: '{"holdApplicationUntilProxyStarts": true}'
{{- with include "xerv.mesh.bypassedPorts" . }}
traffic.sidecar.istio.io/excludeOutboundPorts: {{ . | quote }}
{{- end }}
{{- if include "xerv.metrics.isEnabled" . }}
prometheus.io/scrape: "true"
prometheus.io/port: {{ include "xerv.metrics.containerPort" . | quote }}
prometheus.io/path: {{ include "xerv.metrics.path" . | quote }}
{{- end }}
{{- end -}}
