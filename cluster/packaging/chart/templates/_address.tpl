{{/* The address of a peer. It takes a list of the root context and the pod's name. */}}
{{- define "vecext.address" -}}
{{- $root := first . -}}
{{- $scheme := ternary "http" "https" (empty $root.Values.peerTlsSecret) -}}
{{ $scheme }}://{{ last . }}.{{ $root.Release.Name }}-peers.{{ $root.Release.Namespace }}.svc:6335
{{- end }}
