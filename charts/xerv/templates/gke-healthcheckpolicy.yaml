{{- if and (.Values.httpRoute).enabled (.Values.httpRoute).gkeHealthCheck }}
apiVersion: networking.gke.io/v1
kind: HealthCheckPolicy
metadata:
  {{- include "xerv.metadata" (dict "root" . "name" (include "xerv.fullname" .)) | nindent 2 }}
spec:
  default:
    config:
      type: HTTP
      httpHealthCheck:
        portSpecification: USE_SERVING_PORT
        requestPath: /api/v1/health
  targetRef:
    group: ""
    kind: Service
    name: {{ include "xerv.fullname" . | quote }}
{{- end }}
