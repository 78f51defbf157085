{{/* The labels of every object. They also select the pods, so they must never change. */}}
{{- define "vecext.labels" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}
