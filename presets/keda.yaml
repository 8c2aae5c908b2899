# title: KEDA autoscaling
# summary: One to twenty pods, scaled on queued work. XERV 0.1.0 reports none, so one pod stays, unless KEDA scales on CPU usage (keda.triggers.cpu.enabled). Works with the preset redis or nats.
# needs:
#   - the preset redis or nats
#   - KEDA 2.14 or newer, and Redis 7 or newer that KEDA can reach
#   - a Prometheus that scrapes XERV, its URL in keda.triggers.*.serverAddress
# warnings:
#   - KEDA 2.16 needs keda.triggers.redisStreams.activationLagCount of 1 or more (XV-425)
#   - XERV 0.1.0 reports no work to KEDA, so one pod stays (XV-210)
#   - plain helm cannot read a Redis URL in a Secret: set keda.triggers.redisStreams.address and authentication
#   - nothing here collects the metrics; add the preset observability, or metrics.scrapeAnnotations (XV-605)
#   - XERV 0.1.0 listens on its API port only (XV-606)
#   - XERV 0.1.0 has no metrics yet (XV-607)
autoscaling:
  enabled: false

keda:
  enabled: true
  minReplicaCount: 1
  maxReplicaCount: 20
  fallback:
    enabled: true
    replicas: 2
  triggers:
    pendingTraces:
      enabled: true
      serverAddress: http://prometheus-server.monitoring.svc.cluster.local
      threshold: "50"
    activeTraces:
      enabled: true
      serverAddress: http://prometheus-server.monitoring.svc.cluster.local
      threshold: "100"
