# SPDX-License-Identifier: Apache-2.0
# Three nodes on separate machines, with an object store and backups in a second bucket.
# Create both buckets and their Secrets first:
#   kubectl create secret generic bucket --from-literal=AWS_ACCESS_KEY_ID=… --from-literal=AWS_SECRET_ACCESS_KEY=…
#   kubectl create secret generic backup-bucket --from-literal=AWS_ACCESS_KEY_ID=… --from-literal=AWS_SECRET_ACCESS_KEY=…
apiVersion: shortlink.dev/v1alpha1
kind: ShortLinkCluster
metadata: { name: links }
spec:
  replicas: 3
  storage: { size: 50Gi }
  resources:
    requests: { cpu: 1, memory: 2Gi }
    limits: { memory: 2Gi }
  # Fail `helm --wait` and Flux if a rollout makes no progress for this long.
  progressDeadline: 10m
  scheduling: { hostSpread: Exclusive }
  links: { publicUrl: 'https://s.example.com' }
  objectStore:
    url: s3://example-links/links
    region: eu-central-1
    credentialsSecretRef: { name: bucket }
  backup:
    url: s3://example-links-backup/links
    credentialsSecretRef: { name: backup-bucket }
