{{- /*
The routing table shared by Ingress and HTTPRoute. Takes (list ROOT "ingress"|"httpRoute") and returns YAML with the hosts
and paths of each role whose host is set. `dig` tolerates the missing defaults of `helm upgrade --reuse-values`.
*/}}
{{- define "shortlink-cluster.routes" -}}
{{- $spec := (first .).Values.spec }}
{{- $key := last . }}
{{- $values := get (first .).Values $key | default dict }}
{{- $redirectHost := dig "redirect" "host" "" $values }}
{{- $hosts := list }}
{{- if $redirectHost }}
{{- $hosts = list (dict "host" $redirectHost "tlsSecretName" (dig "redirect" "tlsSecretName" "" $values)) }}
{{- end }}
{{- $seen := list $redirectHost }}
{{- range dig "redirect" "extraHosts" list $values }}
{{- $extra := kindIs "string" . | ternary (dict "host" .) . }}
{{- if not $redirectHost }}
{{- fail (printf "%s.redirect.extraHosts requires %s.redirect.host" $key $key) }}
{{- end }}
{{- if has $extra.host (append $seen (dig "api" "host" "" $values)) }}
{{- fail (printf "%s.redirect.extraHosts repeats the host %q" $key $extra.host) }}
{{- end }}
{{- $seen = append $seen $extra.host }}
{{- $hosts = append $hosts $extra }}
{{- end }}
{{- with $hosts }}
redirect:
  hosts: {{ toJson . }}
  paths:
    - { path: /, port: 80 }
{{- end }}
{{- with dig "api" "host" "" $values }}
{{- if eq . $redirectHost }}
{{- fail (printf "%s.api.host and %s.redirect.host must differ, but both are %q" $key $key .) }}
{{- end }}
{{- $tls := eq (dig "tls" "api" "" $spec) "Required" }}
{{- $isClusterIP := eq (dig "services" "api" "type" "ClusterIP" $spec) "ClusterIP" }}
{{- if and (not $tls) (include "shortlink-cluster.needsTls" $spec) }}
{{- fail (printf "%s.api.host requires the plain-text ports of the API Service; make it a ClusterIP Service, or set spec.services.publishPlainText=true" $key) }}
{{- end }}
{{- if not (or $tls (dig "services" "publishLivePort" $isClusterIP $spec)) }}
{{- fail (printf "%s.api.host requires the live port of the API Service; set spec.services.publishLivePort=true" $key) }}
{{- end }}
api:
  hosts:
    - {{ dict "host" . "tlsSecretName" (dig "api" "tlsSecretName" "" $values) | toJson }}
  paths:
    {{- range list "/api/v1/watch" "/api/v1/rooms" "/api/v1/tokens" "/streams" }}
    - { path: {{ . }}, port: {{ ternary 8087 8084 $tls }}, live: true }
    {{- end }}
    - { path: /, port: {{ ternary 443 80 $tls }} }
{{- end }}
{{- end }}

{{- /* The metadata of a route or policy. Takes (list ROOT NAME ANNOTATIONS). */}}
{{- define "shortlink-cluster.routeMetadata" -}}
{{- $root := first . -}}
name: {{ index . 1 | quote }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- include "shortlink-cluster.labels" $root | nindent 2 }}
{{- with merge (empty $root.Values.keep | ternary dict (dict "helm.sh/resource-policy" "keep")) (index . 2 | default dict) }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
