{{- range $role, $route := include "shortlink-cluster.routes" (list . "httpRoute") | fromYaml }}
{{- $values := get $.Values.httpRoute $role }}
{{- $name := printf "%s-%s" (include "shortlink-cluster.name" $) $role }}
{{- if not $values.parentRefs }}
{{- fail (printf "httpRoute.%s.parentRefs must name at least one Gateway" $role) }}
{{- end }}
{{- range $values.parentRefs }}
{{- if and (eq $role "api") (not .sectionName) (not .port) }}
{{- fail (printf "httpRoute.api.parentRefs must select an HTTPS listener of the Gateway %q with sectionName, or tokens could travel in plain text" .name) }}
{{- end }}
{{- end }}
{{- /* GKE rejects a route that has timeouts. */}}
{{- $timeout := and (not $.Values.httpRoute.gke) (dig "liveTimeout" "0s" $.Values.httpRoute) }}
{{- /* An HTTPRoute can have 16 host names. */}}
{{- range $i, $hosts := chunk 16 $route.hosts }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  {{- $routeName := eq $i 0 | ternary $name (printf "%s-%d" $name (add1 $i)) }}
  {{- include "shortlink-cluster.routeMetadata" (list $ $routeName $values.annotations) | nindent 2 }}
spec:
  parentRefs:
    {{- /* Argo CD reports drift if the API server adds a default inside these lists, so they include all defaults. */}}
    {{- range $values.parentRefs }}
    {{- $parent := dict "group" "gateway.networking.k8s.io" "kind" "Gateway" }}
    {{- range $field, $value := . }}{{ $_ := set $parent $field $value }}{{ end }}
    {{- list $parent | toYaml | nindent 4 }}
    {{- end }}
  hostnames:
    {{- range $hosts }}
    - {{ .host | quote }}
    {{- end }}
  rules:
    {{- range $route.paths }}
    - matches:
        - path:
            type: PathPrefix
            value: {{ .path }}
      backendRefs:
        - group: ""
          kind: Service
          name: {{ $name | quote }}
          port: {{ .port }}
          weight: 1
      {{- if and .live $timeout }}
      timeouts:
        request: {{ $timeout | quote }}
      {{- end }}
    {{- end }}
{{- end }}
{{- end }}
