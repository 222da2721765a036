apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/instance: shortlink-operator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: shortlink-operator
    app.kubernetes.io/part-of: shortlink
    app.kubernetes.io/version: 0.12.0-dev
    helm.sh/chart: shortlink-operator-0.12.0-dev
  name: shortlink-system-shortlink-operator
rules: several
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/instance: shortlink-operator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: shortlink-operator
    app.kubernetes.io/part-of: shortlink
    app.kubernetes.io/version: 0.12.0-dev
    helm.sh/chart: shortlink-operator-0.12.0-dev
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
  name: shortlink-system-shortlink-operator-edit
rules:
  - apiGroups:
      - shortlink.dev
    resources:
      - shortlinkclusters
      - shortlinkclusters/scale
      - shortlinks
      - shortlinkapikeys
    verbs:
      - create
      - update
      - patch
      - delete
      - deletecollection
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/instance: shortlink-operator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: shortlink-operator
    app.kubernetes.io/part-of: shortlink
    app.kubernetes.io/version: 0.12.0-dev
    helm.sh/chart: shortlink-operator-0.12.0-dev
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-view: "true"
  name: shortlink-system-shortlink-operator-view
rules:
  - apiGroups:
      - shortlink.dev
    resources:
      - shortlinkclusters
      - shortlinkclusters/status
      - shortlinkclusters/scale
      - shortlinks
      - shortlinks/status
      - shortlinkapikeys
      - shortlinkapikeys/status
    verbs:
      - get
      - list
      - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/instance: shortlink-operator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: shortlink-operator
    app.kubernetes.io/part-of: shortlink
    app.kubernetes.io/version: 0.12.0-dev
    helm.sh/chart: shortlink-operator-0.12.0-dev
  name: shortlink-system-shortlink-operator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: shortlink-system-shortlink-operator
subjects:
  - kind: ServiceAccount
    name: shortlink-operator
    namespace: shortlink-system
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
  labels:
    app.kubernetes.io/instance: shortlink-operator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: shortlink-operator
    app.kubernetes.io/part-of: shortlink
    app.kubernetes.io/version: 0.12.0-dev
    helm.sh/chart: shortlink-operator-0.12.0-dev
  name: shortlinkapikeys.shortlink.dev
spec: as in crds
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
  labels:
    app.kubernetes.io/instance: shortlink-operator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: shortlink-operator
    app.kubernetes.io/part-of: shortlink
    app.kubernetes.io/version: 0.12.0-dev
    helm.sh/chart: shortlink-operator-0.12.0-dev
  name: shortlinkclusters.shortlink.dev
spec: as in crds
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
  labels:
    app.kubernetes.io/instance: shortlink-operator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: shortlink-operator
    app.kubernetes.io/part-of: shortlink
    app.kubernetes.io/version: 0.12.0-dev
    helm.sh/chart: shortlink-operator-0.12.0-dev
  name: shortlinks.shortlink.dev
spec: as in crds
---
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app.kubernetes.io/instance: shortlink-operator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: shortlink-operator
    app.kubernetes.io/part-of: shortlink
    app.kubernetes.io/version: 0.12.0-dev
    helm.sh/chart: shortlink-operator-0.12.0-dev
  name: shortlink-operator
  namespace: shortlink-system
spec:
  replicas: 1
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app.kubernetes.io/instance: shortlink-operator
      app.kubernetes.io/name: shortlink-operator
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: operator
      labels:
        app.kubernetes.io/instance: shortlink-operator
        app.kubernetes.io/name: shortlink-operator
        app.kubernetes.io/part-of: shortlink
    spec:
      automountServiceAccountToken: true
      containers:
        - args:
            - --node.image=shortlink/node:0.12.0-dev
            - --lease.namespace=shortlink-system
            - --lease.name=shortlink-operator
            - --watch.namespaces=links-a,links-b
            - --watch.machines=true
            - --reconcile.workers=4
            - --log.level=info
            - --http.address=[::]:8080
          env:
            - name: SHORTLINK_OPERATOR_POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
          image: shortlink/operator:0.12.0-dev
          imagePullPolicy: Never
          livenessProbe:
            failureThreshold: 3
            httpGet:
              path: /healthz
              port: metrics
            initialDelaySeconds: 15
            periodSeconds: 20
            timeoutSeconds: 5
          name: operator
          ports:
            - containerPort: 8080
              name: metrics
              protocol: TCP
          readinessProbe:
            failureThreshold: 3
            httpGet:
              path: /readyz
              port: metrics
            initialDelaySeconds: 2
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 50m
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
          startupProbe:
            failureThreshold: 60
            httpGet:
              path: /healthz
              port: metrics
            initialDelaySeconds: 0
            periodSeconds: 5
            timeoutSeconds: 5
          terminationMessagePolicy: FallbackToLogsOnError
      enableServiceLinks: false
      securityContext:
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: shortlink-operator
      terminationGracePeriodSeconds: 30
      tolerations:
        - effect: NoExecute
          key: node.kubernetes.io/unreachable
          operator: Exists
          tolerationSeconds: 30
        - effect: NoExecute
          key: node.kubernetes.io/not-ready
          operator: Exists
          tolerationSeconds: 30
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/instance: shortlink-operator
              app.kubernetes.io/name: shortlink-operator
          maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
  labels:
    app.kubernetes.io/instance: shortlink-operator
    app.kubernetes.io/name: shortlink-operator-test
  name: shortlink-operator-test
  namespace: shortlink-system
spec:
  automountServiceAccountToken: true
  containers:
    - args: files/check.mjs
      command:
        - node
        - --input-type=module
        - -e
      env:
        - name: API
          value: https://kubernetes.default.svc
        - name: OPERATOR
          value: http://shortlink-operator.shortlink-system.svc:8080
        - name: VERSION
          value: 0.12.0-dev
        - name: NAMESPACES
          value: links-a,links-b
        - name: RIGHTS
          value: as in the roles
        - name: NODE_EXTRA_CA_CERTS
          value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
      image: shortlink/operator:0.12.0-dev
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
  serviceAccountName: shortlink-operator
  tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 30
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 30
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/instance: shortlink-operator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: shortlink-operator
    app.kubernetes.io/part-of: shortlink
    app.kubernetes.io/version: 0.12.0-dev
    helm.sh/chart: shortlink-operator-0.12.0-dev
  name: shortlink-operator
  namespace: links-a
rules: several
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/instance: shortlink-operator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: shortlink-operator
    app.kubernetes.io/part-of: shortlink
    app.kubernetes.io/version: 0.12.0-dev
    helm.sh/chart: shortlink-operator-0.12.0-dev
  name: shortlink-operator
  namespace: links-b
rules: several
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/instance: shortlink-operator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: shortlink-operator
    app.kubernetes.io/part-of: shortlink
    app.kubernetes.io/version: 0.12.0-dev
    helm.sh/chart: shortlink-operator-0.12.0-dev
  name: shortlink-operator-leader-election
  namespace: shortlink-system
rules: several
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/instance: shortlink-operator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: shortlink-operator
    app.kubernetes.io/part-of: shortlink
    app.kubernetes.io/version: 0.12.0-dev
    helm.sh/chart: shortlink-operator-0.12.0-dev
  name: shortlink-operator
  namespace: links-a
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: shortlink-operator
subjects:
  - kind: ServiceAccount
    name: shortlink-operator
    namespace: shortlink-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/instance: shortlink-operator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: shortlink-operator
    app.kubernetes.io/part-of: shortlink
    app.kubernetes.io/version: 0.12.0-dev
    helm.sh/chart: shortlink-operator-0.12.0-dev
  name: shortlink-operator
  namespace: links-b
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: shortlink-operator
subjects:
  - kind: ServiceAccount
    name: shortlink-operator
    namespace: shortlink-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/instance: shortlink-operator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: shortlink-operator
    app.kubernetes.io/part-of: shortlink
    app.kubernetes.io/version: 0.12.0-dev
    helm.sh/chart: shortlink-operator-0.12.0-dev
  name: shortlink-operator-leader-election
  namespace: shortlink-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: shortlink-operator-leader-election
subjects:
  - kind: ServiceAccount
    name: shortlink-operator
    namespace: shortlink-system
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/instance: shortlink-operator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: shortlink-operator
    app.kubernetes.io/part-of: shortlink
    app.kubernetes.io/version: 0.12.0-dev
    helm.sh/chart: shortlink-operator-0.12.0-dev
  name: shortlink-operator
  namespace: shortlink-system
spec:
  ports:
    - name: metrics
      port: 8080
      protocol: TCP
      targetPort: metrics
  selector:
    app.kubernetes.io/instance: shortlink-operator
    app.kubernetes.io/name: shortlink-operator
  type: ClusterIP
---
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/instance: shortlink-operator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: shortlink-operator
    app.kubernetes.io/part-of: shortlink
    app.kubernetes.io/version: 0.12.0-dev
    helm.sh/chart: shortlink-operator-0.12.0-dev
  name: shortlink-operator
  namespace: shortlink-system
