# SPDX-License-Identifier: Apache-2.0
# A read-only region that joins eu.yaml. It serves redirects locally, and forwards writes to eu.
apiVersion: shortlink.dev/v1alpha1
kind: ShortLinkCluster
metadata: { name: links-us }
spec:
  # Two nodes keep the region serving during restarts.
  replicas: 2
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
    name: us
    peerHost: '{pod}.us.example.com'
    # The source addresses of the pods in eu.
    peerCIDRs: [10.10.0.0/16]
    join: ['links-0.eu.example.com:8083', 'links-1.eu.example.com:8083']
