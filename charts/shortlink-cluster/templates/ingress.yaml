{{- range $role, $routes := include "shortlink-cluster.routes" (list . "ingress") | fromYaml }}
{{- $values := get $.Values.ingress $role }}
{{- $name := printf "%s-%s" (include "shortlink-cluster.name" $) $role }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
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
  {{- with $.Values.ingress.className }}
  ingressClassName: {{ . | quote }}
  {{- end }}
  {{- if or $values.tlsSecretName (eq $role "api") }}
  tls:
    - hosts: [{{ $values.host | quote }}]
      {{- with $values.tlsSecretName }}
      secretName: {{ . | quote }}
      {{- end }}
  {{- end }}
  rules:
    - host: {{ $values.host | quote }}
      http:
        paths:
          {{- range $routes }}
          - path: {{ .path }}
            pathType: Prefix
            backend:
              service:
                name: {{ $name | quote }}
                port:
                  number: {{ .port }}
          {{- end }}
{{- end }}
