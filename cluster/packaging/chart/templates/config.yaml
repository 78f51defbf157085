# vecextd's configuration file.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "vecext.labels" . | nindent 4 }}
data:
  config.yaml: {{ toYaml .Values.config | quote }}
