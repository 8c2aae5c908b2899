# title: Evaluation
# summary: One pod, for evaluating XERV.
# needs:
#   - room for one pod of 100m CPU and 256Mi of memory
# warnings:
#   - every restart clears the deployed pipelines (XV-305)
#   - queued work and workflow runs are lost with the pod
replicaCount: 1

dispatch:
  backend: memory
