# Linkerd's ServiceProfile, written after its documentation:
# https://linkerd.io/2/reference/service-profiles/
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: serviceprofiles.linkerd.io
spec:
  group: linkerd.io
  scope: Namespaced
  names:
    plural: serviceprofiles
    singular: serviceprofile
    kind: ServiceProfile
    shortNames: [sp]
  versions:
    - name: v1alpha2
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              properties:
                dstOverrides:
                  type: array
                  items:
                    type: object
                    required: [authority, weight]
                    properties:
                      authority: { type: string }
                      weight: { x-kubernetes-int-or-string: true }
                opaquePorts:
                  type: array
                  items: { type: string }
                retryBudget:
                  type: object
                  required: [minRetriesPerSecond, retryRatio, ttl]
                  properties:
                    minRetriesPerSecond: { type: integer }
                    retryRatio: { type: number }
                    ttl: { type: string }
                routes:
                  type: array
                  items:
                    type: object
                    required: [name, condition]
                    properties:
                      name: { type: string }
                      timeout: { type: string }
                      isRetryable: { type: boolean }
                      # A condition may nest others (all, any, not).
                      condition:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      responseClasses:
                        type: array
                        items:
                          type: object
                          required: [condition]
                          properties:
                            isFailure: { type: boolean }
                            condition:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
