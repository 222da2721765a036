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

# ShortLinkCluster spec, passed through unchanged. Every field is supported.
spec:
  replicas: 3
  storage:
    size: 10Gi

test:
  # Image of the `helm test` pod. It must contain the shortlink CLI. Defaults to the node image.
  image: ''
  # Pull policy of the test image. Defaults to `spec.imagePullPolicy`, then to Never for the unpublished image `shortlink/node` and IfNotPresent otherwise.
  pullPolicy: ''
  # Seconds that the test waits for the cluster to accept a link.
  timeoutSeconds: 300
