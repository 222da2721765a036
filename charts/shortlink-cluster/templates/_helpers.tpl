{{- define "shortlink-cluster.name" -}}
{{- $name := default .Release.Name .Values.name }}
{{- if or (gt (len $name) 40) (not (regexMatch "^[a-z]([a-z0-9-]*[a-z0-9])?$" $name)) }}
{{- fail (printf "invalid cluster name %q: set the value `name` to at most 40 characters from a-z, 0-9 and -, starting with a letter and ending with a letter or digit" $name) }}
{{- end }}
{{- $name }}
{{- end }}

{{- define "shortlink-cluster.labels" -}}
{{- with .Values.labels }}
{{- toYaml . }}
{{ end -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
app.kubernetes.io/part-of: shortlink
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end }}

{{- define "shortlink-cluster.tokenSecret" -}}
{{- dig "apiTokens" "secretRef" "name" (printf "%s-admin-token" (include "shortlink-cluster.name" .)) .Values.spec }}
{{- end }}

{{- /* The node image from the cluster's status. The first install has no status yet, so the operator corrects the test pod's image. */}}
{{- define "shortlink-cluster.testImage" -}}
{{- $cluster := lookup "shortlink.dev/v1alpha1" "ShortLinkCluster" .Release.Namespace (include "shortlink-cluster.name" .) }}
{{- .Values.test.image | default .Values.spec.image | default (dig "status" "defaultImage" "" $cluster) | default (printf "shortlink/node:%s" .Chart.AppVersion) }}
{{- end }}

{{- /* Returns "true" unless the API Service is certain to have working plain-text ports. Takes the spec. */}}
{{- define "shortlink-cluster.needsTls" -}}
{{- $isClusterIP := eq (dig "services" "api" "type" "ClusterIP" .) "ClusterIP" }}
{{- $hasPlain := or (eq (dig "tls" "mode" "" .) "Disabled") (dig "services" "publishPlainText" $isClusterIP .) }}
{{- if or (eq (dig "tls" "api" "" .) "Required") (not $hasPlain) }}true{{ end }}
{{- end }}
