{{/*
Stops an upgrade that changes the storage. Kubernetes would refuse it only after Helm has changed the other objects.
Kubernetes rewrites some sizes, such as 1.5Gi, so only whole numbers of Gi are compared.
*/}}
{{- define "vecext.checkStorage" -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name -}}
{{- $claim := (first .spec.volumeClaimTemplates).spec -}}
{{- $size := $claim.resources.requests.storage -}}
{{- $wanted := toString $.Values.storage.size -}}
{{- $class := $claim.storageClassName | default "" -}}
{{- $wantedClass := $.Values.storage.className | default "" | toString -}}
{{- $recipe := "See \"Grow the volumes\" in docs/cluster/deployment.md." -}}
{{- if and (regexMatch "^[0-9]+Gi [0-9]+Gi$" (print $size " " $wanted)) (ne $size $wanted) -}}
{{- fail (printf "An upgrade cannot change storage.size from %s to %s. %s" $size $wanted $recipe) -}}
{{- else if ne $class $wantedClass -}}
{{- fail (printf "An upgrade cannot change storage.className from %q to %q. %s" $class $wantedClass $recipe) -}}
{{- end -}}
{{- end -}}
{{- end }}
