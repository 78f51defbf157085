{{/*
The pods' security context. Its defaults are here, because `helm upgrade --reuse-values` ignores new ones in
values.yaml. The ids are those of the image's user vecextd, who owns existing volumes.
*/}}
{{- define "vecext.podSecurityContext" -}}
{{- $context := dict "runAsNonRoot" true "runAsUser" 101 "runAsGroup" 103 "fsGroup" 2000 -}}
{{- $context = set $context "fsGroupChangePolicy" "OnRootMismatch" -}}
{{- $context = set $context "seccompProfile" (dict "type" "RuntimeDefault") -}}
{{- range $field, $value := .Values.podSecurityContext -}}
{{- if eq (toString $value) "" -}}
{{- $context = unset $context $field -}}
{{- else -}}
{{- $context = set $context $field $value -}}
{{- end -}}
{{- end -}}
{{- toJson $context -}}
{{- end }}
