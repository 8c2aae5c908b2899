# title: Production Raft cluster
# summary: Five pods on five nodes, a volume each.
# needs:
#   - five schedulable nodes, each with 500m CPU and 1Gi of memory free
#   - a default StorageClass that provisions ReadWriteOnce volumes (or one named with --storage-class)
# warnings:
#   - XERV 0.1.0 gives each pod its own queue and pipelines, whatever the backend (XV-210)
#   - every restart clears the deployed pipelines (XV-305)
replicaCount: 5

dispatch:
  backend: raft
  raft:
    electionTimeoutMs: 1000
    heartbeatIntervalMs: 100

# The cluster's default StorageClass is used.
storage:
  size: 50Gi

resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    cpu: "2"
    memory: 4Gi

# By default the chart allows one eviction at a time.
podDisruptionBudget:
  enabled: true

# The chart's rule selects this release's pods only.
podAntiAffinity:
  type: required
