{{- range $role, $routes := include "shortlink-cluster.routes" (list . "httpRoute") | fromYaml }}
{{- $values := get $.Values.httpRoute $role }}
{{- $name := printf "%s-%s" (include "shortlink-cluster.name" $) $role }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: {{ $name | quote }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "shortlink-cluster.labels" $ | nindent 4 }}
  {{- with merge (empty $.Values.keep | ternary dict (dict "helm.sh/resource-policy" "keep")) ($values.annotations | default dict) }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- if not $values.parentRefs }}
  {{- fail (printf "httpRoute.%s.parentRefs must name at least one Gateway" $role) }}
  {{- end }}
  parentRefs:
    {{- toYaml $values.parentRefs | nindent 4 }}
  hostnames: [{{ $values.host | quote }}]
  rules:
    {{- $timeout := dig "liveTimeout" "0s" $.Values.httpRoute }}
    {{- range $routes }}
    - matches:
        - path:
            type: PathPrefix
            value: {{ .path }}
      backendRefs:
        - name: {{ $name | quote }}
          port: {{ .port }}
      {{- if and .live $timeout }}
      timeouts:
        request: {{ $timeout | quote }}
      {{- end }}
    {{- end }}
{{- end }}
