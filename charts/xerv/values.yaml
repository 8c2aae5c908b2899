# Values of the XERV chart. Made from src/values/schema by `npm run generate`: change them
# there. A value set to null takes the default away and leaves the choice to Kubernetes.

## Common

# How many pods run XERV, unless autoscaling, keda or externalAutoscaler is enabled. For raft,
# use 3, 5 or 7. XERV 0.1.0 gives each replica its own queue, whatever the backend.
replicaCount: 1

# Which XERV the pods run, and where the nodes pull it from.
image:
  # Registry and name of the image, without a tag.
  repository: ghcr.io/ml-rust/xerv
  # The version of XERV, or any other tag of the image. TAG@sha256:… pins it. Empty: the chart's
  # appVersion. Write a tag that looks like a decimal number (1.10) in quotes.
  tag: ""
  # Pins the exact image, whatever the tag says. It has the form sha256:…, and also wins over a
  # digest in the tag.
  digest: ""
  # When a node pulls the image: IfNotPresent, Always or Never.
  pullPolicy: IfNotPresent

# Secrets that hold the credentials of a private registry.
# Example:
#   imagePullSecrets:
#     - name: registry-credentials
imagePullSecrets: []

# Replaces the chart name in object names and in the label app.kubernetes.io/name.
nameOverride: ""

# Replaces the whole name of the objects. On a release with data, a new name means new, empty
# volumes.
fullnameOverride: ""

# Labels for every object and every pod.
commonLabels: {}

# Annotations for every object (not for the pods).
commonAnnotations: {}

# Values that several charts share. This chart reads two: imageRegistry replaces the registry of
# every image, and imagePullSecrets adds pull secrets to every pod.
# Example:
#   global:
#     imageRegistry: mirror.example.com
#     imagePullSecrets:
#       - registry-credentials
global: {}

## Dispatch backend

# How work reaches the replicas. XERV 0.1.0 gives each pod its own queue and pipelines, whatever
# the backend. It may ignore all of these settings.
dispatch:
  # Where the queue is meant to live: memory, raft, redis or nats. With memory, XERV is one
  # process. With raft, it has fixed members, each with a volume. With redis or nats, it is a
  # Deployment that gets the URL of that server. XERV 0.1.0 gives each pod its own queue,
  # whatever the backend.
  backend: memory
  # How the members time their elections, if the backend is raft.
  raft:
    # Milliseconds without a heartbeat after which a new leader is elected; more than twice the
    # heartbeat interval. Not read by XERV 0.1.0.
    electionTimeoutMs: 1000
    # Milliseconds between the leader's heartbeats. Not read by XERV 0.1.0.
    heartbeatIntervalMs: 100
  # Which Redis server to use and how, if the backend is redis.
  redis:
    # One Redis connection URL (redis://, rediss://). Use a Redis without cluster mode. A URL
    # with a password is put into a Secret of the release.
    # Example:
    #   url: redis://redis:6379
    url: ""
    # Name of a Secret in the release's namespace that holds the Redis URL; replaces url. Use it
    # if the URL has a password.
    existingSecret: ""
    # Key of that Secret that holds the URL.
    existingSecretKey: url
    # A Redis for evaluation: one pod without a volume.
    bundled:
      # Run Redis in the release; replaces url and existingSecret.
      enabled: false
      # Secret with its password under the key password. Empty: RELEASE-bundled-redis, which the
      # installer creates. With plain helm, create it yourself.
      existingSecret: ""
      # Its image; must contain sh, cat and redis-server.
      image: docker.io/library/redis:7.2.17-alpine
      # Its requests and limits.
      resources:
        requests:
          cpu: 50m
          memory: 64Mi
        limits:
          cpu: 500m
          memory: 256Mi
    # Use Redis Streams. Not read by XERV 0.1.0.
    useStreams: true
    # Connections that each replica keeps open. Not read by XERV 0.1.0.
    poolSize: 10
    # Consumer group that the replicas share. Not read by XERV 0.1.0.
    consumerGroup: xerv-workers
  # Which NATS server to use and how, if the backend is nats.
  nats:
    # One NATS connection URL (nats://, tls://, ws://, wss://). A URL with a password is put
    # into a Secret of the release.
    # Example:
    #   url: nats://nats:4222
    url: ""
    # Name of a Secret in the release's namespace that holds the NATS URL; replaces url. Use it
    # if the URL has a password.
    existingSecret: ""
    # Key of that Secret that holds the URL.
    existingSecretKey: url
    # A NATS for evaluation: one pod without a volume.
    bundled:
      # Run NATS in the release; replaces url and existingSecret. XERV 0.1.0 cannot log in to
      # it.
      enabled: false
      # Secret with its password under the key password. Empty: RELEASE-bundled-nats, which the
      # installer creates. With plain helm, create it yourself.
      existingSecret: ""
      # Its image; must contain sh, cat and nats-server.
      image: docker.io/library/nats:2.15.3-alpine
      # Its requests and limits.
      resources:
        requests:
          cpu: 50m
          memory: 64Mi
        limits:
          cpu: 500m
          memory: 256Mi
    # Use JetStream. Not read by XERV 0.1.0.
    useJetstream: true
    # JetStream stream that holds the work. Not read by XERV 0.1.0.
    streamName: XERV_TRACES

## Server

# Where the server listens.
server:
  # Address to listen on. With IPv6 or dual-stack pods, use "::" (both families).
  host: 0.0.0.0
  # HTTP API port, of the container and of the Service.
  apiPort: 8080
  # gRPC port between raft peers. Declared with backend raft only. XERV 0.1.0 does not listen on
  # it.
  grpcPort: 5000

## API key

# Makes callers of the API send a key. XERV then listens only inside its pod, behind HAProxy.
# Only GET /api/v1/health and GET /api/v1/metrics need no key.
auth:
  # Require the key, in the header Authorization: Bearer or X-API-Key.
  enabled: false
  # Secret that holds the API key: at least 16 ASCII characters without spaces. Empty:
  # RELEASE-api-key, which the installer creates. With plain helm, create it yourself.
  existingSecret: ""
  # Key of that Secret that holds the API key.
  existingSecretKey: api-key
  # Image of the proxy; must contain sh, sleep, grep and haproxy 2.6 or newer.
  image: docker.io/library/haproxy:3.2.27-alpine
  # Requests and limits of the proxy.
  resources:
    requests:
      cpu: 25m
      memory: 32Mi
    limits:
      cpu: 500m
      memory: 128Mi

## Pipeline

# A pipeline that every pod loads when it starts.
pipeline:
  # Name of a Secret in the release's namespace that holds the definition. Empty: no pipeline.
  existingSecret: ""
  # Key of that Secret that holds the definition.
  existingSecretKey: pipeline.yaml

## Concurrency and performance

# How much a replica runs at once. XERV 0.1.0 may ignore these settings.
executor:
  # Max concurrent nodes per workflow run.
  maxConcurrentNodes: 16
  # Max concurrent workflow runs of a replica. Each takes 16 MiB of the data volume.
  maxConcurrentTraces: 100
  # Node execution timeout (milliseconds).
  nodeTimeoutMs: 30000

## Storage (raft backend)

# One volume for each replica, if the backend is raft. The PVCs are data-<name>-0, and so on.
# Class, size and access mode of a running release cannot be changed by helm: resize the PVCs,
# delete the StatefulSet with --cascade=orphan, then upgrade.
storage:
  # The StorageClass that provisions the volumes. Empty: the default class of the cluster. "-":
  # no class (volumes provisioned by hand).
  class: ""
  # Size of each volume, which many classes can grow but none can shrink.
  size: 10Gi
  # How many nodes or pods may mount a volume at once.
  accessMode: ReadWriteOnce
  # What Kubernetes does with the PVCs (1.27 and newer).
  retentionPolicy:
    # When the release is removed. Retain keeps the data for the next install. With
    # create-xerv-deploy, Delete also needs uninstall --delete-data.
    whenDeleted: Retain
    # When replicaCount shrinks. Delete prevents a member from coming back with an old log.
    whenScaled: Retain

## Persistence (other backends)

# A volume for a single replica, if the backend is not raft. Several replicas never write to the
# same directory.
persistence:
  # Keep /data on a PVC. The PVC <name>-data stays when the release is removed.
  enabled: false
  # Use this PVC instead of creating one.
  existingClaim: ""
  # The StorageClass that provisions the volume. Empty: the default class of the cluster. "-":
  # no class.
  storageClass: ""
  # Size of the volume, which many classes can grow but none can shrink.
  size: 10Gi
  # Access mode, also of an existing PVC. Several replicas keep no data: with ReadWriteMany,
  # each new pod starts in an empty folder, and otherwise they use scratch space.
  accessMode: ReadWriteOnce
  # Annotations for the PVC.
  annotations: {}

## Resources

# CPU and memory for XERV in each pod.
resources:
  # What the scheduler reserves on the node. Others (ephemeral-storage, …) may be added.
  requests:
    # CPU request.
    cpu: 100m
    # Memory request.
    memory: 256Mi
  # What the container may not exceed. Others (ephemeral-storage, …) may be added.
  limits:
    # CPU limit.
    cpu: "1"
    # Memory limit.
    memory: 1Gi

## Service

# The Service in front of the API. Without auth.enabled, it asks for no key.
service:
  # ClusterIP stays inside the cluster; NodePort and LoadBalancer open it up.
  type: ClusterIP
  # Annotations for the Service.
  annotations: {}
  # Labels for the Service.
  labels: {}
  # Address of the Service, or None. Empty: Kubernetes chooses one. Cannot be changed later.
  clusterIP: ""
  # Addresses of nodes on which the Service answers too. Deprecated by Kubernetes 1.36.
  # Example:
  #   externalIPs:
  #     - 192.0.2.10
  externalIPs: []
  # Port on the nodes for types NodePort and LoadBalancer. 0: Kubernetes chooses one.
  nodePort: 0
  # Class of the load balancer. Cannot be changed later.
  loadBalancerClass: ""
  # Address of the load balancer, if its controller still reads this field.
  loadBalancerIP: ""
  # Whether a load balancer gets ports on the nodes; some need none.
  allocateLoadBalancerNodePorts: true
  # Address ranges that a load balancer lets in.
  # Example:
  #   loadBalancerSourceRanges:
  #     - 10.0.0.0/8
  loadBalancerSourceRanges: []
  # Where traffic from outside goes. Local keeps the client's address. Empty: left to
  # Kubernetes.
  externalTrafficPolicy: ""
  # Where traffic from inside the cluster goes. Local: to pods on the same node only.
  internalTrafficPolicy: ""
  # Which pods are preferred. Use PreferClose (Kubernetes 1.31 to 1.34), PreferSameZone or
  # PreferSameNode (newer). Empty: no preference.
  trafficDistribution: ""
  # Send requests to pods that are not ready too.
  publishNotReadyAddresses: false
  # Protocol of the API port, for meshes and load balancers that use it. With http, a
  # LoadBalancer on AKS probes / and finds no healthy pod: set the annotation
  # service.beta.kubernetes.io/azure-load-balancer-health-probe-request-path to /api/v1/health.
  # Example:
  #   appProtocol: http
  appProtocol: ""
  # Whether a client keeps its pod. Empty: ClientIP with several replicas, since only the pod
  # that got a pipeline knows it. A mesh ignores session affinity.
  sessionAffinity: ""
  # Seconds for which an idle client keeps its pod, with sessionAffinity ClientIP.
  sessionAffinityTimeoutSeconds: 10800
  # IP families of the Services. Empty: left to Kubernetes.
  ipFamilyPolicy: ""
  # IP families in order of preference. Empty: left to Kubernetes.
  ipFamilies: []

# More ports of the container and the Service, for example for flow triggers that listen. Set
# targetPort if the container's port differs. A NetworkPolicy admits the same clients as for the
# API.
# Example:
#   extraPorts:
#     - name: hooks
#       port: 8081
#       targetPort: 8081
#       protocol: TCP
#       appProtocol: http
extraPorts: []

## Ingress and Gateway API

# Publishes the API outside the cluster, through an ingress controller. Set auth.enabled, or let
# the controller require a login. /api/v1/metrics is reachable too, since an Ingress cannot
# exclude a path.
ingress:
  # Create an Ingress.
  enabled: false
  # The IngressClass of the controller that serves the API. Empty: the default one of the
  # cluster.
  className: ""
  # Labels for the Ingress.
  labels: {}
  # Annotations for the Ingress.
  # Example:
  #   annotations:
  #     cert-manager.io/cluster-issuer: letsencrypt
  annotations: {}
  # Path for hosts that set none.
  path: /
  # Path type for paths that set none.
  pathType: Prefix
  # The host names at which the API answers. An entry may also be a map with host and paths. A
  # path is text, or a map with path, pathType and port (number or name of the Service's port).
  # Empty: any host name.
  # Example:
  #   hosts:
  #     - xerv.example.com
  #     - host: hooks.example.com
  #       paths:
  #         - path: /
  #           pathType: Prefix
  #           port: hooks
  hosts: []
  # The Secrets with the certificates for HTTPS, in the format of an Ingress. If exactly one
  # entry has a secretName and no hosts, it gets the hosts that no other entry covers.
  # Example:
  #   tls:
  #     - secretName: xerv-tls
  #       hosts:
  #         - xerv.example.com
  tls: []

# Publishes the API through a Gateway (gateway.networking.k8s.io/v1). Set auth.enabled, or let
# the Gateway require a login.
httpRoute:
  # Create an HTTPRoute.
  enabled: false
  # Labels for the HTTPRoute.
  labels: {}
  # Annotations for the HTTPRoute.
  annotations: {}
  # Gateways to attach to. Without one nothing is published.
  # Example:
  #   parentRefs:
  #     - name: public
  #       namespace: gateways
  #       sectionName: https
  parentRefs: []
  # The host names at which the API answers. Empty: those of the listener.
  # Example:
  #   hostnames:
  #     - xerv.example.com
  hostnames: []
  # Requests to route to the API.
  matches:
    - path:
        type: PathPrefix
        value: /
  # Filters for these requests, in the format of an HTTPRoute.
  # Example:
  #   filters:
  #     - type: RequestHeaderModifier
  #       requestHeaderModifier:
  #         set:
  #           - name: X-Forwarded-Prefix
  #             value: /
  filters: []
  # Timeouts for these requests. They also cut off streams of logs and workflow runs.
  timeouts:
    # Timeout of the whole request. Empty: the Gateway's.
    request: ""
    # Timeout of XERV's response. Empty: none.
    backendRequest: ""
  # Create a HealthCheckPolicy for a GKE Gateway. Without one, the Gateway probes / and finds no
  # healthy pod.
  gkeHealthCheck: false
  # Hide /api/v1/metrics with a rule without a backend, which Gateways answer with an error.
  hideMetrics: true
  # More rules, in the format of an HTTPRoute. Rules with neither backendRefs nor a redirect
  # lead to the Service's port http.
  # Example:
  #   extraRules:
  #     - matches:
  #         - path:
  #             type: PathPrefix
  #             value: /hooks
  #       backendRefs:
  #         - name: xerv
  #           port: 8081
  extraRules: []

## Metrics

# XERV's metrics for Prometheus.
metrics:
  # Open a port for metrics on the pods and the Service.
  enabled: true
  # Read the metrics at /api/v1/metrics on the API port, not on their own port. XERV 0.1.0
  # listens on its API port only.
  onApiPort: false
  # The Service's port for metrics, and without onApiPort the container's.
  port: 9090
  # Path of the metrics, without onApiPort.
  path: /metrics
  # Expose the metrics port on the Service even if its type is NodePort or LoadBalancer.
  # Otherwise a separate Service <name>-metrics inside the cluster has it.
  exposeOutside: false
  # Annotate the pods for a Prometheus without the operator. They get prometheus.io/scrape, port
  # and path. Then also set matchers. That Prometheus must rename the series itself:
  # metric_relabel_configs with source_labels [__name__], regex xerv_(xerv_.*), target_label
  # __name__.
  scrapeAnnotations: false
  # Labels by which alerts, the dashboard and scaling find this release's series. Empty:
  # namespace, and job as the monitors below set it. A label cluster also limits the series of
  # kube-state-metrics and the kubelet, if they have it.
  # Example:
  #   matchers:
  #     namespace: xerv
  #     app_kubernetes_io_instance: xerv
  matchers: {}
  # Tells the Prometheus Operator to scrape the pods behind the Service.
  serviceMonitor:
    # Create a ServiceMonitor. Not created without metrics.enabled.
    enabled: false
    # Time between two scrapes.
    interval: 30s
    # Time that a scrape may take; at most interval.
    scrapeTimeout: 10s
    # Labels for the ServiceMonitor. Prometheus uses only those that its selector matches.
    # Example:
    #   labels:
    #     release: kube-prometheus-stack
    labels: {}
    # Annotations for the ServiceMonitor.
    annotations: {}
    # Namespace of the object. Empty: the release's. In another one, the name ends in a dot and
    # the release's namespace. Secrets named in it must be there too.
    namespace: ""
    # Label that holds the name of the job. Empty: the job is the name of the Service. Then also
    # set metrics.matchers.
    jobLabel: ""
    # Pod labels to add to each series.
    podTargetLabels: []
    # Keep labels from XERV that collide with those of Prometheus.
    honorLabels: false
    # Protocol. With Istio's sidecar, http scrapes the sidecar's port 15020, which answers under
    # STRICT too; https scrapes XERV's own port, with the certificates in tlsConfig.
    scheme: http
    # tlsConfig of the endpoint.
    # Example:
    #   tlsConfig:
    #     insecureSkipVerify: true
    tlsConfig: {}
    # authorization of the endpoint; its credentials are a Secret.
    # Example:
    #   authorization:
    #     credentials:
    #       name: scrape-token
    #       key: token
    authorization: {}
    # basicAuth of the endpoint, as references to Secrets.
    basicAuth: {}
    # Key of a Secret that holds a bearer token. Prefer authorization.
    # Example:
    #   bearerTokenSecret:
    #     name: scrape-token
    #     key: token
    bearerTokenSecret: {}
    # Parameters of the request.
    params: {}
    # Relabelings of the target, applied after those of the chart.
    # Example:
    #   relabelings:
    #     - sourceLabels:
    #         - __meta_kubernetes_pod_node_name
    #       targetLabel: node
    relabelings: []
    # Relabelings of each series, applied after those of the chart.
    # Example:
    #   metricRelabelings:
    #     - action: drop
    #       sourceLabels:
    #         - __name__
    #       regex: xerv_node_execution_seconds_bucket
    metricRelabelings: []
    # Maximum series per scrape. 0: no limit.
    sampleLimit: 0
    # Maximum targets. 0: no limit.
    targetLimit: 0
    # Maximum labels per series. 0: no limit.
    labelLimit: 0
    # Service labels to add to each series.
    targetLabels: []
  # Tells the Prometheus Operator to scrape the pods, without a Service. One of the two monitors
  # is enough; both would collect everything twice.
  podMonitor:
    # Create a PodMonitor. Not created without metrics.enabled.
    enabled: false
    # Time between two scrapes.
    interval: 30s
    # Time that a scrape may take; at most interval.
    scrapeTimeout: 10s
    # Labels for the PodMonitor. Prometheus uses only those that its selector matches.
    # Example:
    #   labels:
    #     release: kube-prometheus-stack
    labels: {}
    # Annotations for the PodMonitor.
    annotations: {}
    # Namespace of the object. Empty: the release's. In another one, the name ends in a dot and
    # the release's namespace. Secrets named in it must be there too.
    namespace: ""
    # Label that holds the name of the job. Empty: the job is the name of the Service. Then also
    # set metrics.matchers.
    jobLabel: ""
    # Pod labels to add to each series.
    podTargetLabels: []
    # Keep labels from XERV that collide with those of Prometheus.
    honorLabels: false
    # Protocol. With Istio's sidecar, http scrapes the sidecar's port 15020, which answers under
    # STRICT too; https scrapes XERV's own port, with the certificates in tlsConfig.
    scheme: http
    # tlsConfig of the endpoint.
    # Example:
    #   tlsConfig:
    #     insecureSkipVerify: true
    tlsConfig: {}
    # authorization of the endpoint; its credentials are a Secret.
    # Example:
    #   authorization:
    #     credentials:
    #       name: scrape-token
    #       key: token
    authorization: {}
    # basicAuth of the endpoint, as references to Secrets.
    basicAuth: {}
    # Key of a Secret that holds a bearer token. Prefer authorization.
    # Example:
    #   bearerTokenSecret:
    #     name: scrape-token
    #     key: token
    bearerTokenSecret: {}
    # Parameters of the request.
    params: {}
    # Relabelings of the target, applied after those of the chart.
    # Example:
    #   relabelings:
    #     - sourceLabels:
    #         - __meta_kubernetes_pod_node_name
    #       targetLabel: node
    relabelings: []
    # Relabelings of each series, applied after those of the chart.
    # Example:
    #   metricRelabelings:
    #     - action: drop
    #       sourceLabels:
    #         - __name__
    #       regex: xerv_node_execution_seconds_bucket
    metricRelabelings: []
    # Maximum series per scrape. 0: no limit.
    sampleLimit: 0
    # Maximum targets. 0: no limit.
    targetLimit: 0
    # Maximum labels per series. 0: no limit.
    labelLimit: 0

## Monitoring

# Alerts, dashboards, logs and traces.
monitoring:
  # PrometheusRule with alerts for this release only. Not created without metrics.enabled.
  # Thresholds may be 0.
  alerts:
    # Create the PrometheusRule.
    enabled: false
    # Labels for the PrometheusRule. Prometheus uses only those that its selector matches.
    # Example:
    #   labels:
    #     release: kube-prometheus-stack
    labels: {}
    # Annotations for the PrometheusRule.
    annotations: {}
    # Namespace of the object. Empty: the release's. In another one, the name ends in a dot and
    # the release's namespace.
    namespace: ""
    # More labels for the chart's alerts, for example to route them. extraRules do not get them.
    # Example:
    #   ruleLabels:
    #     team: platform
    ruleLabels: {}
    # Alerts to leave out.
    # Example:
    #   disabled:
    #     - XervSlowTraceExecution
    disabled: []
    # More rules for the group, in the format of Prometheus.
    extraRules: []
    # URL of the runbooks. The annotation runbook_url of each alert links to its section there.
    # Empty: no such annotation.
    runbookUrl: https://github.com/ml-rust/create-xerv-deploy/blob/main/docs/runbooks.md
    # Time window for rates; at least four scrape intervals.
    rateWindow: 5m
    # Share of failed workflow runs, as a warning.
    errorRateThreshold: 0.05
    # How long the condition must last.
    errorRateDuration: 5m
    # Share of failed workflow runs, as critical.
    criticalErrorRateThreshold: 0.2
    # How long the condition must last.
    criticalErrorRateDuration: 2m
    # Depth of the dispatch queue, as a warning.
    queueDepthWarning: 100
    # How long the condition must last.
    queueDepthDuration: 5m
    # Depth of the dispatch queue, as critical.
    queueDepthCritical: 500
    # How long the condition must last.
    queueDepthCriticalDuration: 2m
    # How long the condition must last.
    raftLeaderMissingDuration: 1m
    # Changes of the raft leader in 15 minutes.
    raftLeaderFlappingThreshold: 3
    # How long the condition must last.
    raftLeaderFlappingDuration: 5m
    # Bytes in the arena of a pod, as a warning.
    arenaSizeWarning: 1073741824
    # How long the condition must last.
    arenaSizeDuration: 5m
    # Bytes in the arena of a pod, as critical.
    arenaSizeCritical: 4294967296
    # How long the condition must last.
    arenaSizeCriticalDuration: 2m
    # Seconds within which 95% of workflow runs should finish.
    slowTraceThreshold: 30
    # How long the condition must last.
    slowTraceDuration: 10m
    # How long the condition must last.
    noTracesProcessedDuration: 5m
    # How long the condition must last.
    instanceDownDuration: 1m
  # ConfigMap with a dashboard, which Grafana's sidecar loads.
  dashboards:
    # Create the ConfigMap.
    enabled: false
    # Labels for the ConfigMap; the sidecar selects it by them.
    labels:
      grafana_dashboard: "1"
    # Annotations for the ConfigMap.
    annotations: {}
    # Namespace of the ConfigMap, where the sidecar looks. Empty: the release's. In another one,
    # the name ends in a dot and the release's namespace.
    namespace: ""
    # Folder in Grafana. Empty: the provider's folder.
    # Example:
    #   folder: XERV
    folder: ""
    # Annotation that tells the sidecar the folder.
    folderAnnotation: grafana_folder
  # How much XERV logs to its standard output, and in which format.
  logging:
    # Format (XERV_LOG_FORMAT). Empty: left to XERV. XERV 0.1.0 may ignore the format and write
    # coloured text.
    format: json
    # Level of XERV's own modules (RUST_LOG xerv=<level>). Empty: the image's RUST_LOG, or else
    # warn.
    level: info
    # Complete log filter (RUST_LOG); replaces level.
    # Example:
    #   filter: warn,xerv=debug
    filter: ""
  # The OpenTelemetry collector that is meant to get traces. XERV 0.1.0 sends no traces.
  tracing:
    # Send traces (OTEL_ENABLED).
    enabled: false
    # Collector (OTEL_EXPORTER_OTLP_ENDPOINT); http:// is added if it has no scheme. Use its
    # port for gRPC, usually 4317.
    # Example:
    #   endpoint: http://tempo.monitoring:4317
    endpoint: ""
    # Name of the service (OTEL_SERVICE_NAME).
    serviceName: xerv
    # OTEL_EXPORTER_OTLP_PROTOCOL. Empty: grpc, the only one that XERV supports.
    protocol: ""
    # OTEL_TRACES_SAMPLER. Empty: XERV's own.
    sampler: ""
    # OTEL_TRACES_SAMPLER_ARG, such as the share to keep.
    # Example:
    #   samplerArgument: 0.1
    samplerArgument: ""
    # OTEL_RESOURCE_ATTRIBUTES.
    # Example:
    #   resourceAttributes:
    #     deployment.environment: production
    resourceAttributes: {}
    # Secret with headers for the collector (OTEL_EXPORTER_OTLP_HEADERS), such as a token.
    headersSecret: ""
    # Key of that Secret.
    headersSecretKey: headers

## Service mesh

# Encrypts the traffic between pods, and controls who may talk to whom. The mesh must already be
# installed.
serviceMesh:
  # Join a mesh. Without it nothing in this section is created.
  enabled: false
  # The mesh that runs in your cluster: istio or linkerd.
  provider: ""
  # Sidecars, mTLS and routing, if the provider is istio.
  istio:
    # Sidecar injection, requested with pod labels.
    injection:
      # Label the pods so that they get a sidecar, whether or not the namespace is labelled.
      enabled: true
      # Revision or revision tag of the control plane (label istio.io/rev). Empty: the default
      # one.
      # Example:
      #   revision: 1-30-3
      revision: ""
      # Let connections to NATS inside the cluster bypass the sidecar. In NATS the server speaks
      # first, so a sidecar that must detect the protocol waits. Turn it off if NATS is in the
      # mesh and its Service says that the port is TCP (appProtocol: tcp, or a port name that
      # starts with tcp-).
      bypassNats: true
    # Ambient mode, which has no sidecars.
    ambient:
      # Add the pods to the mesh without a sidecar (label istio.io/dataplane-mode), whatever
      # injection says. DestinationRule and VirtualService then need a waypoint, which the label
      # istio.io/use-waypoint in service.labels chooses. A waypoint hides the callers from
      # networkPolicy and authorizationPolicy.
      enabled: false
    # How callers in the mesh connect to XERV.
    destinationRule:
      # Create a DestinationRule, and one for the Service of the raft peers.
      enabled: true
      # trafficPolicy of the DestinationRule (networking.istio.io/v1). Other keys are passed on
      # to Istio.
      trafficPolicy:
        # Limits for connections.
        connectionPool:
          # Limits for all connections, including those between raft peers.
          tcp:
            # Maximum connections to a pod.
            maxConnections: 100
          # Limits for HTTP. They do not apply to raft peers, which speak gRPC.
          http:
            # Whether requests between sidecars are upgraded to HTTP/2. With extraPorts, UPGRADE
            # applies to the API port only. If the chart adds no sidecar, as in ambient mode, it
            # always uses DO_NOT_UPGRADE, because XERV speaks only HTTP/1.
            h2UpgradePolicy: UPGRADE
            # Maximum requests that wait for a connection.
            http1MaxPendingRequests: 100
            # Maximum concurrent requests.
            http2MaxRequests: 1000
        # Which pod gets a request.
        loadBalancer:
          # Load balancing. Omitted if consistentHash is set.
          simple: ROUND_ROBIN
          # Preference for nearby pods.
          localityLbSetting:
            # Prefer pods in the same zone. Failover to other zones needs outlierDetection,
            # which is therefore always set.
            enabled: true
        # When a failing pod is removed from load balancing.
        outlierDetection:
          # Consecutive errors after which it is removed.
          consecutive5xxErrors: 5
          # Time between checks.
          interval: 30s
          # Minimum time before it returns.
          baseEjectionTime: 30s
          # Maximum percentage of pods removed at once.
          maxEjectionPercent: 50
      # TLS mode. Empty: Istio detects it. ISTIO_MUTUAL is also left to Istio if the chart adds
      # no sidecar, because the pods may not understand TLS.
      tlsMode: ISTIO_MUTUAL
    # How requests to the API are routed in the mesh.
    virtualService:
      # Create a VirtualService.
      enabled: true
      # Host names for the gateways. The Service's own name is always one of the hosts.
      # Example:
      #   hosts:
      #     - xerv.example.com
      hosts: []
      # Gateways through which the API is published, as namespace/name. The mesh itself is
      # always one. Metrics are not published. Without auth.enabled, the API asks for no key.
      # Example:
      #   gateways:
      #     - istio-ingress/public
      gateways: []
      # Timeout of a request, including retries. Streams of logs and workflow runs may take
      # longer. Empty: no limit.
      timeout: 30s
      # Retries after a failure.
      retries:
        # Maximum retries. 0: none.
        attempts: 3
        # Timeout of each attempt. Empty: the request's timeout.
        perTryTimeout: 10s
        # Conditions on which GET and HEAD are retried. Other methods are retried only if the
        # server cannot have seen the request (connect-failure,refused-stream), since a second
        # POST is a second workflow run.
        retryOn: connect-failure,refused-stream,unavailable,cancelled,retriable-4xx,5xx
    # Which connections the pods accept.
    peerAuthentication:
      # Create a PeerAuthentication.
      enabled: true
      # STRICT: from the mesh only. A load balancer, an ingress controller or a Prometheus
      # outside it then cannot connect; metrics stay readable at port 15020, where the sidecar
      # serves them too.
      mtls: STRICT
      # Exceptions for individual ports of the pods.
      # Example:
      #   portLevelMtls:
      #     "8080":
      #       mode: PERMISSIVE
      portLevelMtls: {}
    # Who may call XERV.
    authorizationPolicy:
      # Create an AuthorizationPolicy.
      enabled: false
      # What its rules do.
      action: ALLOW
      # Rules, in the format of Istio. With action ALLOW, no rules mean that nothing may call
      # XERV; the raft peers may always call each other.
      # Example:
      #   rules:
      #     - from:
      #         - source:
      #             namespaces:
      #               - frontend
      rules: []
    # Servers outside the cluster that XERV connects to.
    serviceEntry:
      # Create a ServiceEntry if the backend or the trace collector is outside the cluster, or
      # if hosts is set. Needed in a mesh that allows only registered hosts (REGISTRY_ONLY).
      enabled: true
      # More hosts and ports, such as those of a URL in a Secret, which the chart cannot read.
      # Example:
      #   hosts:
      #     - host: redis.example.com
      #       port: 6380
      hosts: []
  # Proxies and routing, if the provider is linkerd.
  linkerd:
    # Proxy injection, requested with pod annotations.
    injection:
      # Annotate the pods so that they get a proxy, whether or not the namespace is annotated.
      enabled: true
      # Let connections to NATS bypass the proxy. In NATS the server speaks first, so the proxy
      # would wait ten seconds. Turn it off if NATS is in the mesh and its Service’s port has
      # the appProtocol linkerd.io/opaque.
      bypassNats: true
      # Ports of the pods that do not speak HTTP, such as those that your flows open. Replaces
      # Linkerd's default list.
      # Example:
      #   opaquePorts:
      #     - 4222
      opaquePorts: []
    # Routes of the API, with their retries and timeouts.
    serviceProfile:
      # Create a ServiceProfile, and one for the Service of the raft peers. With trafficSplit
      # the one for the API is omitted, because Linkerd ignores the split for a Service that has
      # a ServiceProfile.
      enabled: true
      # Routes, in the format of a ServiceProfile; the first match applies. Only GET and HEAD
      # are retried, since a second POST is a second workflow run. A method of "*" means every
      # method.
      routes:
        - name: GET /api/v1/health
          condition:
            method: GET
            pathRegex: /api/v1/health
          isRetryable: true
          timeout: 5s
        - name: logs and streams
          condition:
            pathRegex: /api/v1/(logs(/.*)?|traces/[^/]+/stream)
        - name: GET /api/v1
          condition:
            method: GET
            pathRegex: /api/v1/.*
          isRetryable: true
          timeout: 30s
        - name: HEAD /api/v1
          condition:
            method: HEAD
            pathRegex: /api/v1/.*
          isRetryable: true
          timeout: 30s
        - name: /api/v1
          condition:
            pathRegex: /api/v1/.*
          timeout: 30s
      # Limits for retries.
      retryBudget:
        # Retries as a share of the requests.
        retryRatio: 0.2
        # Retries per second that are always allowed.
        minRetriesPerSecond: 10
        # Time over which the requests are counted.
        ttl: 10s
    # A canary: a second workload, beside the stable one, that gets a part of the requests. Not
    # created for raft, whose members are fixed.
    trafficSplit:
      # Create the canary and an HTTPRoute (gateway.networking.k8s.io/v1) that splits the
      # requests, or a TrafficSplit if the cluster has only that.
      enabled: false
      # The canary.
      canary:
        # Weight of the stable workload.
        stableWeight: 900
        # Weight of the canary.
        canaryWeight: 100
        # Suffix of the names of the canary's Deployment and Service.
        canarySuffix: -canary
        # Replicas of the canary. Each has its own scratch space.
        replicas: 1
        # The canary's image; empty fields are taken from image.
        image:
          # Image repository, with its registry.
          repository: ""
          # Image tag, or TAG@sha256:… to pin it.
          # Example:
          #   tag: 0.2.0
          tag: ""
          # Image digest (sha256:…).
          digest: ""

## Network policy

# Limits who may connect to the pods, and where they may connect to. The NetworkPolicy allows
# only the connections that the backend, raft peers, the mesh, metrics, traces, DNS and ingress
# need. It has no effect unless the network plugin enforces such policies. Namespaces are
# selected by the label kubernetes.io/metadata.name, which every namespace has.
networkPolicy:
  # Create a NetworkPolicy.
  enabled: false
  # Labels for the NetworkPolicy.
  labels: {}
  # Annotations for the NetworkPolicy.
  annotations: {}
  # Additional rules for connections to the pods, in the format of a NetworkPolicy.
  # Example:
  #   ingress:
  #     - from:
  #         - namespaceSelector:
  #             matchLabels:
  #               kubernetes.io/metadata.name: frontend
  #       ports:
  #         - protocol: TCP
  #           port: 8080
  ingress: []
  # Additional rules for connections from the pods, in the format of a NetworkPolicy. Use them
  # for servers that your flows call.
  # Example:
  #   egress:
  #     - to:
  #         - ipBlock:
  #             cidr: 10.0.0.0/8
  #       ports:
  #         - protocol: TCP
  #           port: 443
  egress: []
  # Who may call the API and the extraPorts.
  clients:
    # Namespaces of clients. Empty: none.
    # Example:
    #   namespaces:
    #     - frontend
    namespaces: []
    # Labels of the pods in these namespaces. Empty: all pods.
    podLabels: {}
  # Ingress controllers and Gateways. Allowed if ingress, httpRoute or Istio gateways are used.
  ingressController:
    # Namespaces of the ingress controller or of the pods of the Gateway. Empty: the usual
    # namespace for ingress.className, and those of the Gateways in httpRoute.parentRefs.
    # Example:
    #   namespaces:
    #     - ingress-nginx
    namespaces: []
    # Labels of the pods in these namespaces. Empty: all pods.
    podLabels: {}
  # Who may read the metrics. With Linkerd or Istio's ambient mode, the mesh's tunnel also leads
  # these pods to the API, so set podLabels or auth.enabled.
  prometheus:
    # Namespaces of Prometheus.
    namespaces:
      - monitoring
    # Labels of the pods in these namespaces. Empty: all pods.
    podLabels: {}
  # KEDA. Allowed if one of keda.extraTriggers queries XERV directly (metrics-api). It may also
  # reach a bundled Redis or NATS.
  keda:
    # Namespaces of KEDA.
    namespaces:
      - keda
    # Labels of the pods in these namespaces. Empty: all pods.
    podLabels: {}
  # Control plane of the service mesh.
  mesh:
    # Namespaces of the control plane. Empty: istio-system, or linkerd and linkerd-viz.
    # Example:
    #   namespaces:
    #     - istio-system
    namespaces: []
  # DNS servers.
  dns:
    # Namespaces of the DNS server.
    namespaces:
      - kube-system
      - openshift-dns
    # Labels of the pods in these namespaces. Empty: all pods.
    podLabels: {}
    # Addresses of DNS servers that are not pods, such as NodeLocal DNSCache. With kube-proxy in
    # iptables mode the cache has the address of the Service kube-dns too.
    cidrs:
      - 169.254.20.10/32
    # Ports, for UDP and TCP. On OpenShift the pods listen on 5353.
    ports:
      - 53
      - 5353
  # Redis or NATS servers, in addition to the hosts in their URL. Those are allowed already: an
  # IP address as it is, a Service by its namespace, any other name by its port, to every
  # address. For a Service of type ExternalName, name the server behind it here.
  backendServers:
    # Namespaces of the backend.
    # Example:
    #   namespaces:
    #     - data
    namespaces: []
    # Labels of the pods in these namespaces. Empty: all pods.
    podLabels: {}
    # Addresses of the backend.
    # Example:
    #   cidrs:
    #     - 10.20.0.0/16
    cidrs: []
    # Ports of the backend itself. Needed if the port of its Service differs, or if the URL is
    # in a Secret and the port is not 6379 (redis) or 4222 (nats).
    # Example:
    #   ports:
    #     - 6380
    ports: []

## Horizontal autoscaling

# Leave the number of pods to an autoscaler that the chart does not create. replicaCount then
# only chooses the volume and the session affinity, so keep it above 1. Ignored for raft, and if
# autoscaling or keda is enabled.
externalAutoscaler: false

# Scales with a HorizontalPodAutoscaler; KEDA uses the block keda instead. The autoscaler then
# sets the number of replicas, instead of replicaCount. Not created for raft, whose members are
# fixed, or together with keda.enabled.
autoscaling:
  # Create a HorizontalPodAutoscaler. The upgrade that first turns it on may leave one replica
  # until the autoscaler acts.
  enabled: false
  # Annotations for the HorizontalPodAutoscaler.
  annotations: {}
  # The fewest pods that run, if autoscaling.enabled is true.
  minReplicas: 1
  # The most pods that run, if autoscaling.enabled is true. If it is below minReplicas,
  # minReplicas is used for both.
  maxReplicas: 10
  # The average CPU usage to aim for, in percent of the request. 0 or empty: not used.
  targetCPUUtilizationPercentage: 80
  # The average memory usage to aim for, in percent of the request. 0 or empty: not used.
  # Example:
  #   targetMemoryUtilizationPercentage: 80
  targetMemoryUtilizationPercentage: ""
  # Metrics of XERV itself. They need an adapter that serves custom.metrics.k8s.io; keda needs
  # none.
  metrics:
    # Average of xerv_dispatch_queue_depth, which the custom metrics API must serve.
    pendingTraces:
      # Scale on xerv_dispatch_queue_depth.
      enabled: false
      # Average per pod above which pods are added.
      targetValue: "100"
    # Average of xerv_active_traces, which the custom metrics API must serve.
    activeTraces:
      # Scale on xerv_active_traces.
      enabled: false
      # Average per pod above which pods are added.
      targetValue: "50"
  # More metrics, in the format of a HorizontalPodAutoscaler (autoscaling/v2).
  # Example:
  #   customMetrics:
  #     - type: External
  #       external:
  #         metric:
  #           name: redis_queue_length
  #         target:
  #           type: Value
  #           value: "1000"
  customMetrics: []
  # How fast replicas are added and removed.
  behavior:
    # Removing replicas.
    scaleDown:
      # Seconds that the load must stay low before replicas are removed.
      stabilizationWindowSeconds: 300
      # How many may be removed within a period.
      policies:
        - type: Percent
          value: 10
          periodSeconds: 60
    # Adding replicas.
    scaleUp:
      # Seconds that the load must stay high before replicas are added.
      stabilizationWindowSeconds: 0
      # How many may be added within a period.
      policies:
        - type: Percent
          value: 100
          periodSeconds: 15
        - type: Pods
          value: 4
          periodSeconds: 15
      # Which policy applies if there are several.
      selectPolicy: Max

## KEDA

# Lets KEDA add and remove pods as the load changes. Its ScaledObject then sets the number of
# replicas, instead of replicaCount. Not created for raft, whose members are fixed, or together
# with autoscaling.enabled.
keda:
  # Create a ScaledObject. The upgrade that first turns it on may leave one replica until KEDA
  # acts.
  enabled: false
  # Annotations for the ScaledObject.
  # Example:
  #   annotations:
  #     autoscaling.keda.sh/paused: "true"
  annotations: {}
  # The fewest pods that run, if keda.enabled is true. 0 needs a schedule (triggers.cron) or a
  # trigger of your own (extraTriggers) to start XERV again, and a backend other than memory;
  # otherwise one replica stays. At zero XERV 0.1.0 loses its deployed pipelines and queued
  # work.
  minReplicaCount: 1
  # The most pods that run, if keda.enabled is true. If it is below the minimum, the minimum is
  # used for both.
  maxReplicaCount: 10
  # Replicas while no trigger is active. Must be below minReplicaCount, and KEDA accepts only 0.
  # Empty: minReplicaCount.
  idleReplicaCount: ""
  # Seconds without an active trigger before scale-to-zero.
  cooldownPeriod: 300
  # Seconds after the ScaledObject is created before it may scale to zero.
  initialCooldownPeriod: 0
  # Seconds between checks of the triggers. Used only for scale-to-zero and useCachedMetrics.
  pollingInterval: 30
  # What happens while the triggers cannot be read. Omitted where KEDA cannot use it (triggers
  # on CPU and memory only).
  fallback:
    # Fall back to a fixed number of replicas.
    enabled: true
    # Number of replicas to fall back to; at most maxReplicaCount.
    replicas: 1
    # Failed checks before KEDA falls back.
    failureThreshold: 3
    # static: use fallback.replicas. The others keep the current number (KEDA 2.17 and newer).
    behavior: static
  # Settings for both Prometheus triggers.
  prometheus:
    # How KEDA authenticates: bearer, basic, tls, custom, or several, separated by commas.
    # Empty: not at all.
    authModes: ""
    # More metadata for the trigger, in KEDA's format; overrides the chart's.
    metadata: {}
    # Credentials of KEDA for Prometheus. They do not appear in the ScaledObject.
    authentication:
      # Name of a Secret in the release's namespace; a TriggerAuthentication is created for it.
      existingSecret: ""
      # Keys of that Secret, by the parameter of KEDA's trigger that each one holds.
      # Example:
      #   secretKeys:
      #     bearerToken: token
      secretKeys: {}
      # Your own TriggerAuthentication or ClusterTriggerAuthentication, instead of the Secret.
      # Example:
      #   authenticationRef:
      #     name: platform
      #     kind: ClusterTriggerAuthentication
      authenticationRef: {}
  # What KEDA measures to choose the number of pods.
  triggers:
    # Prometheus trigger on pending workflow runs.
    pendingTraces:
      # Scale on pending workflow runs.
      enabled: false
      # URL of Prometheus.
      serverAddress: http://prometheus-server.monitoring.svc.cluster.local
      # Number of pending workflow runs for each replica.
      threshold: "50"
      # Number above which XERV starts from zero replicas.
      activationThreshold: 0
      # PromQL that returns one number. Empty, or xerv_dispatch_queue_depth alone: its sum over
      # the pods of this release.
      # Example:
      #   query: sum(xerv_dispatch_queue_depth{namespace="xerv"}) or vector(0)
      query: ""
    # Prometheus trigger on active workflow runs.
    activeTraces:
      # Scale on active workflow runs.
      enabled: false
      # URL of Prometheus.
      serverAddress: http://prometheus-server.monitoring.svc.cluster.local
      # Number of active workflow runs for each replica.
      threshold: "100"
      # Number above which XERV starts from zero replicas.
      activationThreshold: 0
      # PromQL that returns one number. Empty, or xerv_active_traces alone: its sum over the
      # pods of this release.
      # Example:
      #   query: sum(xerv_active_traces{namespace="xerv"}) or vector(0)
      query: ""
    # Trigger on the work in Redis Streams, with backend redis.
    redisStreams:
      # Scale on the stream.
      enabled: true
      # Kind of Redis.
      type: redis-streams
      # Host and port as KEDA reaches them. Empty: from dispatch.redis.url. Needed if that URL
      # is in a Secret.
      # Example:
      #   address: redis.data.svc.cluster.local:6379
      address: ""
      # Stream that XERV writes to.
      stream: xerv:dispatch:traces
      # Waiting entries per replica. Needs Redis 7 or newer.
      lagCount: 10
      # Entries above which XERV starts from zero replicas.
      activationLagCount: 0
      # More metadata for the trigger, in KEDA's format; overrides the chart's.
      metadata: {}
      # Credentials of KEDA for Redis. They do not appear in the ScaledObject.
      authentication:
        # Name of a Secret in the release's namespace; a TriggerAuthentication is created for
        # it.
        existingSecret: ""
        # Keys of that Secret, by the parameter of KEDA's trigger that each one holds.
        # Example:
        #   secretKeys:
        #     username: username
        #     password: password
        secretKeys: {}
        # Your own TriggerAuthentication or ClusterTriggerAuthentication, instead of the Secret.
        # Example:
        #   authenticationRef:
        #     name: platform
        #     kind: ClusterTriggerAuthentication
        authenticationRef: {}
    # Trigger on the work in NATS JetStream, with backend nats.
    natsJetstream:
      # Scale on the stream. Needs a consumer.
      enabled: true
      # Host and port of the monitoring server of NATS. Empty: port 8222 on the host of
      # dispatch.nats.url. Needed if that URL is in a Secret.
      # Example:
      #   monitoringEndpoint: nats.data.svc.cluster.local:8222
      monitoringEndpoint: ""
      # Durable consumer that the replicas share. Empty: no trigger, since XERV 0.1.0 names a
      # new consumer at each start.
      consumer: ""
      # NATS account.
      account: $G
      # Waiting messages per replica.
      lagThreshold: 10
      # Messages above which XERV starts from zero replicas.
      activationLagThreshold: 0
      # More metadata for the trigger, in KEDA's format; overrides the chart's.
      metadata: {}
      # Credentials of KEDA for NATS. They do not appear in the ScaledObject.
      authentication:
        # Name of a Secret in the release's namespace; a TriggerAuthentication is created for
        # it.
        existingSecret: ""
        # Keys of that Secret, by the parameter of KEDA's trigger that each one holds.
        # Example:
        #   secretKeys:
        #     natsServerMonitoringEndpoint: endpoint
        secretKeys: {}
        # Your own TriggerAuthentication or ClusterTriggerAuthentication, instead of the Secret.
        # Example:
        #   authenticationRef:
        #     name: platform
        #     kind: ClusterTriggerAuthentication
        authenticationRef: {}
    # Trigger on CPU use.
    cpu:
      # Scale on CPU use.
      enabled: false
      # Average CPU use, in percent of the request.
      threshold: "80"
    # Trigger on memory use.
    memory:
      # Scale on memory use.
      enabled: false
      # Average memory use, in percent of the request.
      threshold: "80"
    # Windows in which XERV runs, each with its number of replicas. Outside them,
    # minReplicaCount and the other triggers decide.
    # Example:
    #   cron:
    #     - timezone: Europe/Berlin
    #       start: 0 8 * * 1-5
    #       end: 0 18 * * 1-5
    #       desiredReplicas: 3
    cron: []
  # More KEDA triggers.
  # Example:
  #   extraTriggers:
  #     - type: kafka
  #       metadata:
  #         bootstrapServers: kafka.data.svc:9092
  #         consumerGroup: xerv
  #         topic: work
  #         lagThreshold: "50"
  extraTriggers: []
  # The field advanced of the ScaledObject. It holds the behavior and name of its
  # HorizontalPodAutoscaler, and scaling modifiers.
  # Example:
  #   advanced:
  #     horizontalPodAutoscalerConfig:
  #       behavior:
  #         scaleDown:
  #           stabilizationWindowSeconds: 300
  advanced: {}

## Vertical autoscaling

# VerticalPodAutoscaler, which sets the pods' requests.
vpa:
  # Create a VerticalPodAutoscaler.
  enabled: false
  # Annotations for the VerticalPodAutoscaler.
  annotations: {}
  # Whether and when the pods get the recommended requests. The modes are Off (recommendations
  # only), Initial (at the start of a pod), Recreate (by replacing pods), InPlaceOrRecreate
  # (without a restart where possible; Kubernetes 1.33 and VPA 1.5 or newer, Recreate before),
  # InPlace (never by replacing pods; VPA 1.7 with its feature gate). Auto is the old name of
  # Recreate.
  updateMode: Auto
  # Replicas that must be alive before a pod is replaced. With 1, a single replica is replaced
  # too, and is down while it restarts.
  minReplicas: 1
  # Conditions for replacing a pod, for example only to raise its requests.
  # Example:
  #   evictionRequirements:
  #     - resources:
  #         - cpu
  #         - memory
  #       changeRequirement: TargetHigherThanRequests
  evictionRequirements: []
  # The lowest and highest requests that each container may get. The one for * is for XERV: mesh
  # proxies and other sidecars are left alone unless named. A resource that horizontal scaling
  # follows is not controlled.
  containerPolicies:
    - containerName: "*"
      minAllowed:
        cpu: 50m
        memory: 128Mi
      maxAllowed:
        cpu: 4
        memory: 8Gi
      controlledResources:
        - cpu
        - memory
      controlledValues: RequestsAndLimits
  # A recommender other than the default.
  # Example:
  #   recommenders:
  #     - name: custom
  recommenders: []

## Pods

# Annotations for the pods.
podAnnotations: {}

# Labels for the pods.
podLabels: {}

# How a raft StatefulSet starts its pods. Plain helm cannot change it on a running release, but
# create-xerv-deploy upgrade can. Releases of the 0.1.0 chart use OrderedReady, where one pod
# that is not ready keeps the later ones from starting.
podManagementPolicy: Parallel

# Update strategy of the Deployment or StatefulSet. Empty: RollingUpdate, or Recreate if one pod
# must release the volume before the next can use it.
# Example:
#   updateStrategy:
#     type: RollingUpdate
#     rollingUpdate:
#       maxUnavailable: 1
updateStrategy: {}

# Number of old workload revisions to keep.
revisionHistoryLimit: 10

# Seconds for which a new pod of XERV must stay ready before the rollout continues. A death that
# the node reports in that time stops a rolling update. 0: no pause.
minReadySeconds: 10

# Seconds that a pod has to stop; longer than shutdownDelaySeconds.
terminationGracePeriodSeconds: 30

# Seconds that a stopping pod still serves while clients are directed elsewhere. Then it gets
# SIGINT: XERV exits immediately on SIGINT and ignores SIGTERM.
shutdownDelaySeconds: 5

# Container lifecycle hooks; they replace the chart's preStop hook. With a pipeline, postStart
# runs after it is loaded and replaces nothing.
lifecycle: {}

# Replaces the command. With raft it must then set the node id and the peers itself. Not with
# auth.enabled.
command: []

# Replaces the arguments of XERV: serve, with --host and --port. Not with auth.enabled.
args: []

# Containers that run before XERV starts. One with restartPolicy Always is a sidecar that
# outlives the others (Kubernetes 1.29 and newer). Templates in them are resolved.
# Example:
#   initContainers:
#     - name: wait
#       image: busybox:1.37
#       command:
#         - sh
#         - -c
#         - until nc -z redis 6379; do sleep 1; done
initContainers: []

# Containers that run alongside XERV, in the same pod. Templates in them are resolved.
extraContainers: []

# Lines for /etc/hosts.
# Example:
#   hostAliases:
#     - ip: 10.0.0.5
#       hostnames:
#         - redis.internal
hostAliases: []

# DNS policy of the pods. Empty: Kubernetes' default, ClusterFirst.
dnsPolicy: ""

# DNS settings of the pods.
# Example:
#   dnsConfig:
#     options:
#       - name: ndots
#         value: "2"
dnsConfig: {}

# RuntimeClass of the pods, such as gvisor.
runtimeClassName: ""

## Probes

# Whether the server has started (GET /api/v1/health). The other probes wait for it. The
# defaults leave time to read a long log.
startupProbe:
  # Use this probe.
  enabled: true
  # Seconds after the start of the container before the first probe.
  initialDelaySeconds: 0
  # Seconds between probes.
  periodSeconds: 2
  # Seconds after which a probe has failed.
  timeoutSeconds: 3
  # Failures in a row before Kubernetes acts.
  failureThreshold: 90

# Whether the container must be restarted. It uses a TCP connect: XERV limits requests by client
# address, so an API path could fail under load. With auth.enabled, curl connects inside the
# container.
livenessProbe:
  # Use this probe.
  enabled: true
  # Seconds after the start of the container before the first probe.
  initialDelaySeconds: 0
  # Seconds between probes.
  periodSeconds: 10
  # Seconds after which a probe has failed.
  timeoutSeconds: 5
  # Failures in a row before Kubernetes acts.
  failureThreshold: 3

# Whether the pod gets requests (GET /api/v1/health, or TCP connect behind a mesh proxy). With
# auth.enabled, always GET, through HAProxy.
readinessProbe:
  # Use this probe.
  enabled: true
  # Seconds after the start of the container before the first probe.
  initialDelaySeconds: 0
  # Seconds between probes.
  periodSeconds: 5
  # Seconds after which a probe has failed.
  timeoutSeconds: 3
  # Failures in a row before Kubernetes acts.
  failureThreshold: 3

# For policies that demand a liveness and a readiness probe in every container. Adds those that
# are missing with auth.enabled or a bundled server.
probeEveryContainer: false

## Scheduling

# Keeps the replicas on different nodes, or in different zones. Not used where
# affinity.podAntiAffinity is set.
podAntiAffinity:
  # How strictly: required (or the pod stays Pending), preferred or none. With preferred,
  # replicas stay apart if possible.
  type: preferred
  # Node label by which replicas are kept apart. For zones, use topology.kubernetes.io/zone.
  topologyKey: kubernetes.io/hostname

# Topology spread constraints. One without a labelSelector gets this release's selector.
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway

# Affinity rules. A podAntiAffinity here replaces the one above.
affinity: {}

# Labels that a node must have.
# Example:
#   nodeSelector:
#     kubernetes.io/os: linux
nodeSelector: {}

# Taints that the pods tolerate.
# Example:
#   tolerations:
#     - key: dedicated
#       operator: Equal
#       value: xerv
#       effect: NoSchedule
tolerations: []

# PriorityClass of the pods.
priorityClassName: ""

# Scheduler of the pods. Empty: the cluster's default.
schedulerName: ""

## Disruption budget

# How many pods a node drain may evict at once. Set minAvailable or maxUnavailable, not both;
# with neither, one pod at a time.
podDisruptionBudget:
  # Create a PodDisruptionBudget.
  enabled: false
  # Pods that must stay available, as a number or a percentage.
  minAvailable: ""
  # Pods that may be unavailable, as a number or a percentage.
  maxUnavailable: ""
  # Whether a pod that is not ready may always be evicted (Kubernetes 1.27 and newer).
  unhealthyPodEvictionPolicy: AlwaysAllow

## Security and service account

# Security context of the pod. OpenShift assigns ids per namespace: there the defaults of
# runAsUser and fsGroup are omitted.
podSecurityContext:
  # Refuse to run as root.
  runAsNonRoot: true
  # User id; 1000 is the image's.
  runAsUser: 1000
  # Group that owns the files on the volumes.
  fsGroup: 1000
  # When ownership is set: only where the top directory has another owner, or at each start.
  fsGroupChangePolicy: OnRootMismatch
  # System calls that the container may make.
  seccompProfile:
    # Seccomp profile.
    type: RuntimeDefault

# Security context of the container.
securityContext:
  # Let a process gain privileges.
  allowPrivilegeEscalation: false
  # Make the root filesystem read-only; /data, /tmp and /var/lib/xerv stay writable.
  readOnlyRootFilesystem: true
  # Linux capabilities.
  capabilities:
    # Dropped capabilities.
    drop:
      - ALL

# For storage that ignores podSecurityContext.fsGroup, such as hostPath and many NFS servers.
# XERV cannot write its data there.
volumePermissions:
  # Let an init container make XERV the owner of its volume. It runs as root, which Pod Security
  # "restricted" refuses.
  enabled: false

# The account that the pods run under. XERV does not call the Kubernetes API.
serviceAccount:
  # Create a ServiceAccount.
  create: true
  # Mount a token of the account into the pods.
  automount: false
  # Annotations for the ServiceAccount.
  annotations: {}
  # Name of the ServiceAccount. Empty: named after the release, or "default" if none is created.
  name: ""

## Environment and volumes

# Environment variables. One with the name of a chart variable replaces it. A value that becomes
# a variable, such as the tracing endpoint, can refer to one as $(NAME).
# Example:
#   extraEnv:
#     - name: XERV_WAL_SYNC
#       value: "true"
extraEnv: []

# ConfigMaps and Secrets whose keys become environment variables. The chart's own variables win.
# Example:
#   extraEnvFrom:
#     - secretRef:
#         name: xerv-environment
extraEnvFrom: []

# Volumes for the pods. One with the name of a chart volume replaces it.
# Example:
#   extraVolumes:
#     - name: pipelines
#       configMap:
#         name: xerv-pipelines
extraVolumes: []

# Mounts for the container. One with the path of a chart mount replaces it.
# Example:
#   extraVolumeMounts:
#     - name: pipelines
#       mountPath: /pipelines
#       readOnly: true
extraVolumeMounts: []

# Objects to create with the release, as maps or as text. Templates in them are resolved, so
# that {{ .Release.Name }} may be used.
# Example:
#   extraObjects:
#     - apiVersion: v1
#       kind: ConfigMap
#       metadata:
#         name: xerv-pipelines
#         namespace: "{{ .Release.Namespace }}"
#       data:
#         hello.yaml: …
extraObjects: []

## Cluster

# DNS domain of the cluster, for features that need full Service names.
clusterDomain: cluster.local

## Tests

# What `helm test` runs: a pod that checks the health of XERV through the Service.
tests:
  # Create the test. It costs nothing until `helm test` is run.
  enabled: true
  # Image of the pod; must contain sh and curl. Empty: XERV's own.
  # Example:
  #   image: curlimages/curl:8.16.0
  image: ""
  # Requests and limits of the pod. Without a CPU limit it gets 100m, or its CPU request if that
  # is more.
  resources:
    requests:
      cpu: 10m
      memory: 32Mi
    limits:
      memory: 64Mi
