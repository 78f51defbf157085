# Clients reach any peer that is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "vecext.labels" . | nindent 4 }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "vecext.labels" . | nindent 4 }}
  ports:
    - {name: http, port: 6333, targetPort: http}
    - {name: grpc, port: 6334, targetPort: grpc}
    {{- if .Values.sqlPasswordSecret }}
    - {name: sql, port: 5432, targetPort: sql}
    {{- end }}
---
# Gives each peer a stable name. Peers must find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-peers
  labels: {{- include "vecext.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "vecext.labels" . | nindent 4 }}
  ports:
    - {name: p2p, port: 6335, targetPort: p2p}
