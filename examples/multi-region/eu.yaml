# SPDX-License-Identifier: Apache-2.0
# The first region, which hosts the voters. Apply it before us.yaml, and in its own Kubernetes cluster.
# docs/operations/regions.md describes the routes, DNS names and certificates that both regions need.
apiVersion: shortlink.dev/v1alpha1
kind: ShortLinkCluster
metadata: { name: links }
spec:
  replicas: 3
  storage: { size: 50Gi }
  resources:
    requests: { cpu: 1, memory: 2Gi }
    limits: { memory: 2Gi }
  objectStore:
    url: s3://example-links/links
    region: eu-central-1
    credentialsSecretRef: { name: bucket }
  # The certificates of all regions must share one CA.
  tls: { mode: Secret, secretRef: { name: peers } }
  region:
    name: eu
    peerHost: '{pod}.eu.example.com'
    # The name in the certificate of us, and the source addresses of its pods.
    peerNames: ['*.us.example.com']
    peerCIDRs: [10.20.0.0/16]
