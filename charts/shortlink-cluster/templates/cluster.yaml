apiVersion: shortlink.dev/v1alpha1
kind: ShortLinkCluster
metadata:
  name: {{ include "shortlink-cluster.name" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "shortlink-cluster.labels" . | nindent 4 }}
  {{- if or .Values.annotations .Values.keep }}
  annotations:
    {{- with .Values.annotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- if .Values.keep }}
    helm.sh/resource-policy: keep
    {{- end }}
  {{- end }}
spec:
  {{- toYaml (ternary (omit .Values.spec "replicas") .Values.spec (empty .Values.spec.replicas)) | nindent 2 }}
