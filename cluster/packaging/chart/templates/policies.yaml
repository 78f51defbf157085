# Only peers may use the port between peers.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "vecext.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "vecext.labels" . | nindent 6 }}
  ingress:
    - ports: [{port: 6333}, {port: 6334}]
    {{- if .Values.sqlPasswordSecret }}
    - ports: [{port: 5432}]
    {{- end }}
    - ports: [{port: 6335}]
      from:
        - podSelector:
            matchLabels: {{- include "vecext.labels" . | nindent 14 }}
---
# Maintenance takes one peer at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "vecext.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "vecext.labels" . | nindent 6 }}
