# title: Redis backend
# summary: Ten pods, with your Redis or a new one.
# needs:
#   - Redis that the pods can reach, with its URL in dispatch.redis.url or in a Secret (--redis-secret)
#   - room for ten pods of 200m CPU and 512Mi of memory
# warnings:
#   - the URL is a placeholder and is refused unless the namespace has a Service redis-cluster
#   - XERV 0.1.0 gives each pod its own queue and pipelines, whatever the backend (XV-210)
#   - every restart clears the deployed pipelines (XV-305)
replicaCount: 10

dispatch:
  backend: redis
  redis:
    url: redis://redis-cluster:6379
    useStreams: true
    poolSize: 20

resources:
  requests:
    cpu: 200m
    memory: 512Mi
  limits:
    cpu: "1"
    memory: 2Gi

# By default the chart allows one eviction at a time.
podDisruptionBudget:
  enabled: true
