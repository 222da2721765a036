{{- if .Values.monitoring.rules.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "shortlink-operator.fullname" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- with .Values.monitoring.rules.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- include "shortlink-operator.labels" . | nindent 4 }}
spec:
  {{- .Files.Get "rules/shortlink.yaml" | replace "RUNBOOKS/" (printf "%s/" (trimSuffix "/" .Values.monitoring.rules.runbookBaseUrl)) | nindent 2 }}
{{- end }}
