# vecextd's configuration file, and what a pod reads only at its start. A change of the latter must
# not restart the other pods, because it is made while a peer is missing.
{{- if ge (int .Values.bootstrapPeer) (int .Values.peers) }}
{{- fail "bootstrapPeer must be less than peers" }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "vecext.labels" . | nindent 4 }}
data:
  config.yaml: {{ toYaml .Values.config | quote }}
  bootstrap: {{ include "vecext.address" (list . (printf "%s-%d" .Release.Name (int .Values.bootstrapPeer))) }}
  peers: >-
    {{- range until (int .Values.peers) }}
    {{ include "vecext.address" (list $ (printf "%s-%d" $.Release.Name .)) }}
    {{- end }}
  {{- range .Values.reinitPeers }}
  reinit-{{ $.Release.Name }}-{{ . }}: ""
  {{- end }}
