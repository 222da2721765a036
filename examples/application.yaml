# SPDX-License-Identifier: Apache-2.0
# A cluster, a domain, an API key and an application that creates a link. Apply it in the namespace `web`.
apiVersion: shortlink.dev/v1alpha1
kind: ShortLinkCluster
metadata: { name: links }
spec:
  replicas: 3
  storage: { size: 10Gi }
  domains:
    - { name: go.example.com, rootUrl: 'https://example.com/' }
  keyResources:
    namespaces:
      - { name: web, roles: [member] }
---
apiVersion: shortlink.dev/v1alpha1
kind: ShortLinkAPIKey
metadata: { name: shop }
spec:
  clusterRef: { name: links }
  role: member
  requestsPerMinute: 600
---
# The pod starts once the operator has created the Secret.
apiVersion: batch/v1
kind: Job
metadata: { name: shop }
spec:
  template:
    spec:
      restartPolicy: OnFailure
      automountServiceAccountToken: false
      securityContext: { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: create-link
          image: shortlink/node:dev
          imagePullPolicy: Never # This name is not published. Remove the line if you use your registry.
          args: [link, create, 'https://example.com/sale', --domain=go.example.com, --code=sale, --idempotency-key=sale]
          envFrom:
            - secretRef: { name: shop }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
