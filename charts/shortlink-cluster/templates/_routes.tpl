{{- /*
The routing table shared by Ingress and HTTPRoute. Takes (list ROOT "ingress"|"httpRoute") and returns YAML with an entry for each
host that is set. `dig` tolerates the missing defaults of `helm upgrade --reuse-values`.
*/}}
{{- define "shortlink-cluster.routes" -}}
{{- $spec := (first .).Values.spec }}
{{- $key := last . }}
{{- $values := get (first .).Values $key | default dict }}
{{- $redirectHost := dig "redirect" "host" "" $values }}
{{- if $redirectHost }}
redirect:
  - { path: /, port: 80 }
{{- end }}
{{- with dig "api" "host" "" $values }}
{{- if eq . $redirectHost }}
{{- fail (printf "%s.api.host and %s.redirect.host must differ, but both are %q" $key $key .) }}
{{- end }}
{{- $tls := eq (dig "tls" "api" "" $spec) "Required" }}
{{- $isClusterIP := eq (dig "services" "api" "type" "ClusterIP" $spec) "ClusterIP" }}
{{- if not (or $tls (dig "services" "publishLivePort" $isClusterIP $spec)) }}
{{- fail (printf "%s.api.host requires the live port of the API Service; set spec.services.publishLivePort=true" $key) }}
{{- end }}
api:
  {{- range list "/api/v1/watch" "/api/v1/rooms" "/api/v1/tokens" "/streams" }}
  - { path: {{ . }}, port: {{ ternary 8087 8084 $tls }}, live: true }
  {{- end }}
  - { path: /, port: {{ ternary 443 80 $tls }} }
{{- end }}
{{- end }}
