{{- /* https://cloud.google.com/kubernetes-engine/docs/how-to/configure-gateway-resources */}}
{{- if (.Values.httpRoute | default dict).gke }}
{{- range $role, $_ := include "shortlink-cluster.routes" (list . "httpRoute") | fromYaml }}
{{- $name := printf "%s-%s" (include "shortlink-cluster.name" $) $role }}
{{- if and (eq $role "api") (eq (dig "tls" "api" "" $.Values.spec) "Required") }}
{{- fail "httpRoute.gke connects to the plaintext API ports, which spec.tls.api=Required closes; set it to Offered, or remove httpRoute.api.host" }}
{{- end }}
{{- $allowsStale := and (eq $role "redirect") (dig "redirect" "serveWithoutQuorum" true $.Values.spec) }}
---
apiVersion: networking.gke.io/v1
kind: HealthCheckPolicy
metadata:
  {{- include "shortlink-cluster.routeMetadata" (list $ $name dict) | nindent 2 }}
spec:
  targetRef: { group: '', kind: Service, name: {{ $name | quote }} }
  default:
    config:
      type: HTTP
      httpHealthCheck:
        portSpecification: USE_SERVING_PORT
        requestPath: /~ready{{ if $allowsStale }}?allow=stale{{ end }}
---
apiVersion: networking.gke.io/v1
kind: GCPBackendPolicy
metadata:
  {{- include "shortlink-cluster.routeMetadata" (list $ $name dict) | nindent 2 }}
spec:
  targetRef: { group: '', kind: Service, name: {{ $name | quote }} }
  default:
    connectionDraining: { drainingTimeoutSec: 60 }
    {{- if eq $role "api" }}
    # The timeout covers a whole response, so the default would interrupt watches and streams every 30 seconds.
    timeoutSec: 86400
    {{- end }}
{{- end }}
{{- end }}
