# SPDX-License-Identifier: Apache-2.0
# none: NetworkPolicy links-nodes
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: links-nodes
  namespace: web
  labels:
    shortlink.dev/cluster: links
    app.kubernetes.io/component: node
    app.kubernetes.io/name: shortlink
    app.kubernetes.io/instance: links
    app.kubernetes.io/managed-by: shortlink-operator
  ownerReferences:
    - apiVersion: shortlink.dev/v1alpha1
      kind: ShortLinkCluster
      name: links
      uid: 6f1f0f5e-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
automountServiceAccountToken: false
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: links-config
  namespace: web
  labels:
    shortlink.dev/cluster: links
    app.kubernetes.io/component: node
    app.kubernetes.io/name: shortlink
    app.kubernetes.io/instance: links
    app.kubernetes.io/managed-by: shortlink-operator
  annotations:
    shortlink.dev/initial-replicas: '3'
  ownerReferences:
    - apiVersion: shortlink.dev/v1alpha1
      kind: ShortLinkCluster
      name: links
      uid: 6f1f0f5e-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
data:
  node.yaml: |
    api.address: "0.0.0.0:8081"
    auth.adminTokenFile: "/etc/shortlink/tokens/token"
    auth.tokensFile: "/etc/shortlink/tokens/tokens"
    chunks.sealAfterBytes: 67108864
    cluster.initialNodes: []
    cluster.join: ["links-0.links-nodes.web.svc:8083","links-1.links-nodes.web.svc:8083","links-2.links-nodes.web.svc:8083","links-3.links-nodes.web.svc:8083","links-4.links-nodes.web.svc:8083"]
    cluster.removalNoticeMs: 15000
    grpc.address: "0.0.0.0:8082"
    links.ownHosts: ["go.example.com","go.example.com:8443"]
    log.level: "debug"
    node.fenceFile: "/etc/shortlink/pod/fenced"
    node.zoneFile: "/etc/shortlink/pod/zone"
    objectStore.credentialsFile: "/etc/shortlink/object-store"
    objectStore.endpoint: "http://s3.example:9000"
    objectStore.region: "eu-central-1"
    objectStore.url: "s3://bucket/prefix"
    ops.address: "0.0.0.0:9090"
    peer.address: "0.0.0.0:8083"
    redirect.address: "0.0.0.0:8080"
    redirect.threads: 2
    shutdown.lameDuckMs: 10500
    shutdown.timeoutMs: 30000
    tls.peer.caFile: "/etc/shortlink/tls/ca.crt"
    tls.peer.certFile: "/etc/shortlink/tls/tls.crt"
    tls.peer.keyFile: "/etc/shortlink/tls/tls.key"
---
apiVersion: v1
kind: Service
metadata:
  name: links-nodes
  namespace: web
  labels:
    shortlink.dev/cluster: links
    app.kubernetes.io/component: node
    app.kubernetes.io/name: shortlink
    app.kubernetes.io/instance: links
    app.kubernetes.io/managed-by: shortlink-operator
  ownerReferences:
    - apiVersion: shortlink.dev/v1alpha1
      kind: ShortLinkCluster
      name: links
      uid: 6f1f0f5e-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
spec:
  type: ClusterIP
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    shortlink.dev/cluster: links
    app.kubernetes.io/component: node
  ports:
    - name: redirect
      port: 8080
      targetPort: redirect
      protocol: TCP
    - name: api
      port: 8081
      targetPort: api
      protocol: TCP
    - name: grpc
      port: 8082
      targetPort: grpc
      protocol: TCP
    - name: peer
      port: 8083
      targetPort: peer
      protocol: TCP
    - name: ops
      port: 9090
      targetPort: ops
      protocol: TCP
    - name: live
      port: 8084
      targetPort: live
      protocol: TCP
    - name: tls-api
      port: 8085
      targetPort: tls-api
      protocol: TCP
    - name: tls-grpc
      port: 8086
      targetPort: tls-grpc
      protocol: TCP
    - name: tls-live
      port: 8087
      targetPort: tls-live
      protocol: TCP
---
apiVersion: v1
kind: Service
metadata:
  name: links-redirect
  namespace: web
  labels:
    public: yes
    shortlink.dev/cluster: links
    app.kubernetes.io/component: node
    app.kubernetes.io/name: shortlink
    app.kubernetes.io/instance: links
    app.kubernetes.io/managed-by: shortlink-operator
  annotations:
    example.com/dns: go.example.com
  ownerReferences:
    - apiVersion: shortlink.dev/v1alpha1
      kind: ShortLinkCluster
      name: links
      uid: 6f1f0f5e-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
spec:
  type: LoadBalancer
  selector:
    shortlink.dev/cluster: links
    app.kubernetes.io/component: node
  ports:
    - name: redirect
      port: 80
      targetPort: redirect
      protocol: TCP
  loadBalancerClass: example.com/lb
  loadBalancerSourceRanges:
    - 10.0.0.0/8
  externalTrafficPolicy: Local
  ipFamilyPolicy: PreferDualStack
---
apiVersion: v1
kind: Service
metadata:
  name: links-api
  namespace: web
  labels:
    shortlink.dev/cluster: links
    app.kubernetes.io/component: node
    app.kubernetes.io/name: shortlink
    app.kubernetes.io/instance: links
    app.kubernetes.io/managed-by: shortlink-operator
  ownerReferences:
    - apiVersion: shortlink.dev/v1alpha1
      kind: ShortLinkCluster
      name: links
      uid: 6f1f0f5e-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
spec:
  type: NodePort
  selector:
    shortlink.dev/cluster: links
    app.kubernetes.io/component: node
  ports:
    - name: https
      port: 443
      targetPort: tls-api
      protocol: TCP
      appProtocol: https
    - name: tls-grpc
      port: 8086
      targetPort: tls-grpc
      protocol: TCP
    - name: tls-live
      port: 8087
      targetPort: tls-live
      protocol: TCP
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: links
  namespace: web
  labels:
    shortlink.dev/cluster: links
    app.kubernetes.io/component: node
    app.kubernetes.io/name: shortlink
    app.kubernetes.io/instance: links
    app.kubernetes.io/managed-by: shortlink-operator
  ownerReferences:
    - apiVersion: shortlink.dev/v1alpha1
      kind: ShortLinkCluster
      name: links
      uid: 6f1f0f5e-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      shortlink.dev/cluster: links
      app.kubernetes.io/component: node
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: links
  namespace: web
  labels:
    shortlink.dev/cluster: links
    app.kubernetes.io/component: node
    app.kubernetes.io/name: shortlink
    app.kubernetes.io/instance: links
    app.kubernetes.io/managed-by: shortlink-operator
  ownerReferences:
    - apiVersion: shortlink.dev/v1alpha1
      kind: ShortLinkCluster
      name: links
      uid: 6f1f0f5e-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
spec:
  replicas: 5
  serviceName: links-nodes
  podManagementPolicy: Parallel
  updateStrategy:
    type: OnDelete
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      shortlink.dev/cluster: links
      app.kubernetes.io/component: node
  template:
    metadata:
      labels:
        team: web
        shortlink.dev/cluster: links
        app.kubernetes.io/component: node
        app.kubernetes.io/name: shortlink
        app.kubernetes.io/instance: links
        app.kubernetes.io/managed-by: shortlink-operator
        shortlink.dev/serves-api: 'true'
      annotations:
        argocd.argoproj.io/compare-options: IgnoreExtraneous
        argocd.argoproj.io/sync-options: Prune=false
        example.com/note: hello
        shortlink.dev/object-store: s3://bucket/prefix
        shortlink.dev/pod-hash: 0c1e671e14c4c73d
    spec:
      securityContext:
        runAsNonRoot: true
        runAsUser: 2000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
        supplementalGroups:
          - 3000
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: example.com/rack
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              shortlink.dev/cluster: links
              app.kubernetes.io/component: node
      nodeSelector:
        disk: fast
      tolerations:
        - key: storage
          operator: Exists
          effect: NoSchedule
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution: []
      priorityClassName: high
      imagePullSecrets:
        - name: registry
      containers:
        - name: node
          env:
            - name: SHORTLINK_NODE_DUAL_STACK
              value: 'true'
            - name: SHORTLINK_NODE_MACHINE
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: SHORTLINK_NODE_MEMORY_BYTES
              valueFrom:
                resourceFieldRef:
                  resource: limits.memory
                  divisor: '1'
            - name: NODE_OPTIONS
              value: --max-old-space-size=2048
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: SHORTLINK_LIVE_ADDRESS
              value: 0.0.0.0:8084
            - name: SHORTLINK_API_TLS_ADDRESS
              value: 0.0.0.0:8085
            - name: SHORTLINK_GRPC_TLS_ADDRESS
              value: 0.0.0.0:8086
            - name: SHORTLINK_LIVE_TLS_ADDRESS
              value: 0.0.0.0:8087
            - name: SHORTLINK_TLS_PEER_ALLOWED_NAMES
              value: '*.links-nodes.web.svc'
            - name: SHORTLINK_TLS_API_CERT_FILE
              value: /etc/shortlink/tls/tls.crt
            - name: SHORTLINK_TLS_API_KEY_FILE
              value: /etc/shortlink/tls/tls.key
            - name: SHORTLINK_NODE_DECLARED_FILE
              value: /etc/shortlink/pod/declared
          resources:
            requests:
              cpu: '2'
              memory: 4Gi
            limits:
              memory: 4Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          startupProbe:
            httpGet:
              path: /startupz
              port: ops
            timeoutSeconds: 5
            periodSeconds: 5
            failureThreshold: 720
          livenessProbe:
            httpGet:
              path: /livez
              port: ops
            timeoutSeconds: 5
            periodSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: ops
            timeoutSeconds: 5
            periodSeconds: 5
            failureThreshold: 2
          terminationMessagePolicy: FallbackToLogsOnError
          args:
            - node
            - --config=/etc/shortlink/config/node.yaml
            - --node.name=$(POD_NAME)
            - --peer.advertise=$(POD_NAME).links-nodes.web.svc:8083
            - --data.dir=/data
          volumeMounts:
            - name: scratch
              mountPath: /scratch
            - name: data
              mountPath: /data
            - name: config
              mountPath: /etc/shortlink/config
              readOnly: true
            - name: pod
              mountPath: /etc/shortlink/pod
              readOnly: true
            - name: tokens
              mountPath: /etc/shortlink/tokens
              readOnly: true
            - name: object-store
              mountPath: /etc/shortlink/object-store
              readOnly: true
            - name: tls
              mountPath: /etc/shortlink/tls
              readOnly: true
            - name: tmp
              mountPath: /tmp
          image: shortlink/node:1.0.0
          imagePullPolicy: Always
          command:
            - shortlink
          ports:
            - name: redirect
              containerPort: 8080
              protocol: TCP
            - name: api
              containerPort: 8081
              protocol: TCP
            - name: grpc
              containerPort: 8082
              protocol: TCP
            - name: peer
              containerPort: 8083
              protocol: TCP
            - name: ops
              containerPort: 9090
              protocol: TCP
            - name: live
              containerPort: 8084
              protocol: TCP
            - name: tls-api
              containerPort: 8085
              protocol: TCP
            - name: tls-grpc
              containerPort: 8086
              protocol: TCP
            - name: tls-live
              containerPort: 8087
              protocol: TCP
        - name: shipper
          image: logs:1
      initContainers:
        - name: wait
          image: busybox
          command:
            - 'true'
      volumes:
        - name: scratch
          emptyDir: {}
        - name: config
          projected:
            defaultMode: 292
            sources:
              - configMap:
                  name: links-config
              - configMap:
                  name: links-config
                  optional: true
                  items:
                    - key: node-0c1e671e14c4c73d.yaml
                      path: node.yaml
        - name: pod
          downwardAPI:
            defaultMode: 292
            items:
              - path: zone
                fieldRef:
                  fieldPath: metadata.annotations['shortlink.dev/zone']
              - path: fenced
                fieldRef:
                  fieldPath: metadata.annotations['shortlink.dev/fenced']
              - path: declared
                fieldRef:
                  fieldPath: metadata.annotations['shortlink.dev/declared-settings']
        - name: tokens
          secret:
            secretName: tokens
            defaultMode: 288
        - name: object-store
          secret:
            secretName: bucket-keys
            defaultMode: 288
        - name: tls
          secret:
            secretName: links-nodes-tls
            defaultMode: 288
        - name: tmp
          emptyDir:
            medium: Memory
            sizeLimit: 64Mi
      serviceAccountName: links-nodes
      automountServiceAccountToken: false
      enableServiceLinks: false
      restartPolicy: Always
      terminationGracePeriodSeconds: 46
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          shortlink.dev/cluster: links
          app.kubernetes.io/component: node
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 50Gi
        storageClassName: ssd
