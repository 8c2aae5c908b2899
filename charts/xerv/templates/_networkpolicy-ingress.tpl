{{/*
Allowed connections to the pods; the user's own rules come last. Kubelet probes need no rule.
*/}}
{{- define "xerv.networkPolicy.ingress" -}}
{{- $rules := list -}}
{{- range list "clients" "outside" "helpers" "raft" "metrics" "mesh" "ambient" -}}
{{- $rules = concat $rules (include (printf "xerv.networkPolicy.ingress.%s" .) $ | fromJsonArray) -}}
{{- end -}}
{{- $rules = concat $rules ((.Values.networkPolicy).ingress | default list) -}}
{{- include "xerv.networkPolicy.throughMesh" (list . "from" $rules) | fromJsonArray | toYaml -}}
{{- end -}}

{{/* Ports for clients: the API and extraPorts, by container port. */}}
{{- define "xerv.networkPolicy.clientPorts" -}}
{{- $ports := include "xerv.network.ports" (list (include "xerv.apiPort" .)) | fromJsonArray -}}
{{- range .Values.extraPorts -}}
{{- $ports = append $ports (dict "protocol" (.protocol | default "TCP") "port" (.targetPort | default .port | int)) -}}
{{- end -}}
{{- toJson $ports -}}
{{- end -}}

{{- define "xerv.networkPolicy.ingress.clients" -}}
{{- $clients := include "xerv.network.namespaces" (.Values.networkPolicy.clients | default dict) | fromJsonArray -}}
{{- $controller := .Values.networkPolicy.ingressController | default dict -}}
{{- $entrances := dict "namespaces" (include "xerv.networkPolicy.entrances" . | fromJsonArray) "podLabels" $controller.podLabels -}}
{{- $peers := concat $clients (include "xerv.network.namespaces" $entrances | fromJsonArray) | uniq -}}
{{- /* On the host network, OpenShift's router belongs to another namespace. Both have this label. */ -}}
{{- if and (.Values.ingress).enabled (has "openshift-ingress" $entrances.namespaces) (not $controller.podLabels) -}}
{{- $peers = append $peers (dict "namespaceSelector" (dict "matchLabels" (dict "policy-group.network.openshift.io/ingress" ""))) -}}
{{- end -}}
{{- $ports := include "xerv.networkPolicy.clientPorts" . | fromJsonArray -}}
{{- /* Callers in ambient mode reach a sidecar through Istio's tunnel. It leads to the API, so Prometheus gets no such rule. */ -}}
{{- if eq (include "xerv.network.mesh" .) "sidecar" }}{{ $ports = append $ports (dict "protocol" "TCP" "port" 15008) }}{{ end -}}
{{- include "xerv.networkPolicy.rule" (list "from" $peers $ports) -}}
{{- end -}}

{{/* Namespaces of the ingress controllers and Gateways that publish the API, as a JSON list. */}}
{{- define "xerv.networkPolicy.entrances" -}}
{{- $usual := list -}}
{{- if (.Values.ingress).enabled -}}
{{- $known := dict "" "ingress-nginx" "nginx" "ingress-nginx" "traefik" "traefik" "haproxy" "haproxy-controller" "contour" "projectcontour" "kong" "kong" "istio" "istio-system" "openshift-default" "openshift-ingress" -}}
{{- with get $known (.Values.ingress.className | default "") }}{{ $usual = append $usual . }}{{ end -}}
{{- end -}}
{{- if (.Values.httpRoute).enabled -}}
{{- range .Values.httpRoute.parentRefs }}{{ $usual = append $usual (.namespace | default $.Release.Namespace) }}{{ end -}}
{{- end -}}
{{- $virtual := ((.Values.serviceMesh).istio).virtualService | default dict -}}
{{- if and (eq (include "xerv.mesh.provider" .) "istio") $virtual.enabled -}}
{{- range include "xerv.istio.gateways" . | fromYamlArray -}}
{{- $usual = concat $usual (list "istio-system" (contains "/" . | ternary (splitList "/" . | first) $.Release.Namespace)) -}}
{{- end -}}
{{- end -}}
{{- if or (.Values.ingress).enabled (.Values.httpRoute).enabled $usual -}}
{{- $usual = (.Values.networkPolicy.ingressController).namespaces | default $usual -}}
{{- end -}}
{{- uniq $usual | toJson -}}
{{- end -}}

{{/*
With NodePort and LoadBalancer, nodes replace the client's address, so every address must be
allowed.
*/}}
{{- define "xerv.networkPolicy.ingress.outside" -}}
{{- $rule := dict "ports" (include "xerv.networkPolicy.clientPorts" . | fromJsonArray) -}}
{{- include "xerv.isOutside" . | empty | ternary list (list $rule) | toJson -}}
{{- end -}}

{{/* The pod of `helm test`, and KEDA if a trigger queries XERV directly. */}}
{{- define "xerv.networkPolicy.ingress.helpers" -}}
{{- $peers := list -}}
{{- if (.Values.tests).enabled -}}
{{- $labels := (include "xerv.test.metadata" . | fromYaml).labels -}}
{{- $peers = append $peers (dict "podSelector" (dict "matchLabels" (pick $labels "app.kubernetes.io/name" "app.kubernetes.io/instance"))) -}}
{{- end -}}
{{- $asks := false -}}
{{- range (.Values.keda).extraTriggers }}{{ if eq .type "metrics-api" }}{{ $asks = true }}{{ end }}{{ end -}}
{{- if and (.Values.keda).enabled $asks -}}
{{- $peers = concat $peers (include "xerv.network.namespaces" (.Values.networkPolicy.keda | default dict) | fromJsonArray) -}}
{{- end -}}
{{- include "xerv.networkPolicy.rule" (list "from" $peers (include "xerv.network.ports" (list (include "xerv.apiPort" .)) | fromJsonArray)) -}}
{{- end -}}

{{- define "xerv.networkPolicy.ingress.raft" -}}
{{- include "xerv.networkPolicy.egress.raft" . | replace "\"to\":" "\"from\":" -}}
{{- end -}}

{{/*
Prometheus: XERV's port, unless the sidecar serves the metrics. Then XERV's port is only for
monitors with a certificate, or if the mesh makes an exception for it.
*/}}
{{- define "xerv.networkPolicy.ingress.metrics" -}}
{{- $metrics := .Values.metrics | default dict -}}
{{- $port := include "xerv.metrics.containerPort" . -}}
{{- $exceptions := (((.Values.serviceMesh).istio).peerAuthentication).portLevelMtls | default dict -}}
{{- $schemes := list ($metrics.serviceMonitor).scheme ($metrics.podMonitor).scheme -}}
{{- $isDirect := or (not (include "xerv.mesh.isIstioInjected" .)) (has "https" $schemes) (hasKey $exceptions $port) -}}
{{- $ports := list -}}
{{- if and (include "xerv.metrics.isEnabled" .) $isDirect }}{{ $ports = list $port }}{{ end -}}
{{- $peers := include "xerv.network.namespaces" (.Values.networkPolicy.prometheus | default dict) | fromJsonArray -}}
{{- include "xerv.networkPolicy.rule" (list "from" $peers (include "xerv.network.ports" $ports | fromJsonArray)) -}}
{{- end -}}

{{/*
Metrics and health of the injected proxy, for Prometheus and the mesh. On port 15020, Istio's
sidecar also serves XERV's metrics.
*/}}
{{- define "xerv.networkPolicy.ingress.mesh" -}}
{{- $ports := get (dict "sidecar" (list 15020 15021 15090) "linkerd" (list 4191)) (include "xerv.network.mesh" .) -}}
{{- $mesh := dict "namespaces" (include "xerv.network.meshNamespaces" . | fromJsonArray) -}}
{{- $peers := include "xerv.network.namespaces" (.Values.networkPolicy.prometheus | default dict) | fromJsonArray -}}
{{- $peers = concat $peers (include "xerv.network.namespaces" $mesh | fromJsonArray) | uniq -}}
{{- include "xerv.networkPolicy.rule" (list "from" $peers (include "xerv.network.ports" ($ports | default list) | fromJsonArray)) -}}
{{- end -}}

{{/*
In ambient mode, kubelet probes come from an address of Istio's own, which a policy does not
recognise as the node's. Requests may also come from the waypoint that a label of the Service
selects.
*/}}
{{- define "xerv.networkPolicy.ingress.ambient" -}}
{{- $rules := list -}}
{{- if eq (include "xerv.network.mesh" .) "ambient" -}}
{{- $kubelet := dict "cidrs" (list "169.254.7.127/32" "fd16:9254:7127:1337:ffff:ffff:ffff:ffff/128") -}}
{{- $ports := include "xerv.network.ports" (list (include "xerv.apiPort" .)) | fromJsonArray -}}
{{- $rules = append $rules (dict "from" (include "xerv.network.peers" $kubelet | fromJsonArray) "ports" $ports) -}}
{{- $labels := (.Values.service).labels | default dict -}}
{{- $waypoint := get $labels "istio.io/use-waypoint" -}}
{{- if not (has $waypoint (list "" "none")) -}}
{{- $where := get $labels "istio.io/use-waypoint-namespace" | default .Release.Namespace -}}
{{- $peers := dict "namespaces" (list $where) "podLabels" (dict "gateway.networking.k8s.io/gateway-name" $waypoint) -}}
{{- $rules = append $rules (dict "from" (include "xerv.network.namespaces" $peers | fromJsonArray) "ports" $ports) -}}
{{- end -}}
{{- end -}}
{{- toJson $rules -}}
{{- end -}}
