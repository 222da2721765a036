# SPDX-License-Identifier: Apache-2.0
# `make fix` generates the table in README.md from these comments. values.schema.json validates the values.

# Name of the ShortLinkCluster, and prefix of its pods and Services. Defaults to the release name.
name: ''
# Labels of the ShortLinkCluster.
labels: {}
# Annotations of the ShortLinkCluster.
annotations: {}
# Keep the ShortLinkCluster running after `helm uninstall`.
keep: false

# ShortLinkCluster spec, passed through unchanged. Every field is supported, including `objectStore`, `backup` and `bootstrap`.
spec:
  storage:
    size: 10Gi

ingress:
  # IngressClass of both Ingresses. Empty selects the default class.
  className: ''
  redirect:
    # Host name for short links. Setting it creates an Ingress.
    host: ''
    # Secret with the certificate for that host. Empty serves plain HTTP.
    tlsSecretName: ''
    # All other hosts of your domains, each with a `host` and an optional `tlsSecretName`.
    extraHosts: []
    # Annotations for the redirect Ingress.
    annotations: {}
  api:
    # Host name for the HTTP API, watches, streams and the console. Setting it creates an Ingress.
    host: ''
    # Secret with the certificate for that host. Empty uses the controller's default certificate.
    tlsSecretName: ''
    # Annotations for the API Ingress.
    annotations: {}

httpRoute:
  redirect:
    # Host name for short links. Setting it creates a Gateway API HTTPRoute.
    host: ''
    # All other hosts of your domains.
    extraHosts: []
    # Gateways that the redirect route attaches to.
    parentRefs: []
    # Annotations for the redirect route.
    annotations: {}
  api:
    # Host name for the HTTP API, watches, streams and the console. Setting it creates an HTTPRoute.
    host: ''
    # Gateways that the API route attaches to. Each must select an HTTPS listener with `sectionName` or `port`.
    parentRefs: []
    # Annotations for the API route.
    annotations: {}
  # Request timeout for watches and streams. `0s` disables it. Use an empty value if the Gateway does not support timeouts.
  liveTimeout: 0s
  # Create the health check and backend policies that a GKE Gateway needs. They replace `liveTimeout`.
  gke: false

test:
  # Image of the `helm test` pod. It must contain the shortlink CLI. Defaults to the node image.
  image: ''
  # Pull policy of the test image. Defaults to `spec.imagePullPolicy`, then to Never for the unpublished image `shortlink/node` and IfNotPresent otherwise.
  pullPolicy: ''
  # Seconds that the test waits for the cluster to accept a link.
  timeoutSeconds: 300
