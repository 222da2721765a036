apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  labels:
    app.kubernetes.io/instance: links
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: shortlink-cluster
    app.kubernetes.io/part-of: shortlink
    helm.sh/chart: shortlink-cluster-0.12.0-dev
  name: links-api
  namespace: shortlink-system
spec:
  hostnames:
    - api.example.com
  parentRefs:
    - group: gateway.networking.k8s.io
      kind: Gateway
      name: internal
      namespace: gateways
      sectionName: https
  rules: several
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  labels:
    app.kubernetes.io/instance: links
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: shortlink-cluster
    app.kubernetes.io/part-of: shortlink
    helm.sh/chart: shortlink-cluster-0.12.0-dev
  name: links-redirect
  namespace: shortlink-system
spec:
  hostnames:
    - go.example.com
  parentRefs:
    - group: gateway.networking.k8s.io
      kind: Gateway
      name: public
  rules:
    - backendRefs:
        - group: ""
          kind: Service
          name: links-redirect
          port: 80
          weight: 1
      matches:
        - path:
            type: PathPrefix
            value: /
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  annotations:
    example.com/body-size: "0"
  labels:
    app.kubernetes.io/instance: links
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: shortlink-cluster
    app.kubernetes.io/part-of: shortlink
    helm.sh/chart: shortlink-cluster-0.12.0-dev
  name: links-api
  namespace: shortlink-system
spec:
  ingressClassName: public
  rules:
    - host: api.example.com
      http:
        paths:
          - backend:
              service:
                name: links-api
                port:
                  number: 8084
            path: /api/v1/watch
            pathType: Prefix
          - backend:
              service:
                name: links-api
                port:
                  number: 8084
            path: /api/v1/rooms
            pathType: Prefix
          - backend:
              service:
                name: links-api
                port:
                  number: 8084
            path: /api/v1/tokens
            pathType: Prefix
          - backend:
              service:
                name: links-api
                port:
                  number: 8084
            path: /streams
            pathType: Prefix
          - backend:
              service:
                name: links-api
                port:
                  number: 80
            path: /
            pathType: Prefix
  tls:
    - hosts:
        - api.example.com
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  labels:
    app.kubernetes.io/instance: links
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: shortlink-cluster
    app.kubernetes.io/part-of: shortlink
    helm.sh/chart: shortlink-cluster-0.12.0-dev
  name: links-redirect
  namespace: shortlink-system
spec:
  ingressClassName: public
  rules:
    - host: go.example.com
      http:
        paths:
          - backend:
              service:
                name: links-redirect
                port:
                  number: 80
            path: /
            pathType: Prefix
  tls:
    - hosts:
        - go.example.com
      secretName: go-tls
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
  labels:
    app.kubernetes.io/component: test
    app.kubernetes.io/instance: links
    app.kubernetes.io/name: shortlink-cluster-test
    shortlink.dev/cluster: links
  name: links-test
  namespace: shortlink-system
spec:
  affinity:
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/component: node
              shortlink.dev/cluster: links
          topologyKey: kubernetes.io/hostname
  automountServiceAccountToken: false
  containers:
    - args: files/check.mjs
      command:
        - node
        - --input-type=module
        - -e
      env:
        - name: SHORTLINK_API
          value: http://links-api.shortlink-system.svc
        - name: SHORTLINK_TOKEN
          valueFrom:
            secretKeyRef:
              key: token
              name: links-admin-token
        - name: REDIRECT
          value: http://links-redirect.shortlink-system.svc
        - name: TIMEOUT_SECONDS
          value: "300"
      image: shortlink/node:0.12.0-dev
      imagePullPolicy: Never
      name: check
      resources:
        limits:
          memory: 256Mi
        requests:
          cpu: 10m
          memory: 64Mi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
            - ALL
        readOnlyRootFilesystem: true
  enableServiceLinks: false
  restartPolicy: Never
  securityContext:
    runAsGroup: 1000
    runAsNonRoot: true
    runAsUser: 1000
    seccompProfile:
      type: RuntimeDefault
---
apiVersion: shortlink.dev/v1alpha1
kind: ShortLinkCluster
metadata:
  labels:
    app.kubernetes.io/instance: links
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: shortlink-cluster
    app.kubernetes.io/part-of: shortlink
    helm.sh/chart: shortlink-cluster-0.12.0-dev
  name: links
  namespace: shortlink-system
spec:
  storage:
    size: 10Gi
