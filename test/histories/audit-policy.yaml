apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived, ResponseStarted]
rules:
  # These are sent like writes, but store nothing.
  - level: None
    resources:
      - group: authorization.k8s.io
      - group: authentication.k8s.io
      - group: ""
        resources: [pods/exec, pods/portforward]
  # Each run of the program has its own service account. Some dry runs show only in the body.
  - level: Request
    userGroups: ["system:serviceaccounts:default"]
    verbs: [create, update, patch, delete, deletecollection]
