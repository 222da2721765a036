# SPDX-License-Identifier: Apache-2.0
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
    shortlink.dev/initial-replicas: '1'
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
    cluster.initialNodes: ["links-0=links-0.links-nodes.web.svc:8083"]
    cluster.join: ["links-0.links-nodes.web.svc:8083","links-1.links-nodes.web.svc:8083","links-2.links-nodes.web.svc:8083"]
    cluster.removalNoticeMs: 15000
    grpc.address: "0.0.0.0:8082"
    node.fenceFile: "/etc/shortlink/pod/fenced"
    node.zoneFile: "/etc/shortlink/pod/zone"
    objectStore.credentialsFile: "/etc/shortlink/object-store"
    objectStore.endpoint: "http://s3.example:9000"
    objectStore.region: "eu-central-1"
    objectStore.url: "s3://bucket/prefix"
    ops.address: "0.0.0.0:9090"
    peer.address: "0.0.0.0:8083"
    redirect.address: "0.0.0.0:8080"
    shutdown.lameDuckMs: 2000
    shutdown.timeoutMs: 20000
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
---
apiVersion: v1
kind: Service
metadata:
  name: links-redirect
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
  selector:
    shortlink.dev/cluster: links
    app.kubernetes.io/component: node
  ports:
    - name: redirect
      port: 80
      targetPort: redirect
      protocol: TCP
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
  type: ClusterIP
  selector:
    shortlink.dev/cluster: links
    app.kubernetes.io/component: node
  ports:
    - name: http
      port: 80
      targetPort: api
      protocol: TCP
    - name: grpc
      port: 8082
      targetPort: grpc
      protocol: TCP
      appProtocol: kubernetes.io/h2c
    - name: live
      port: 8084
      targetPort: live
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
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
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
  podSelector:
    matchLabels:
      shortlink.dev/cluster: links
      app.kubernetes.io/component: node
  policyTypes:
    - Ingress
  ingress:
    - ports:
        - protocol: TCP
          port: 8080
        - protocol: TCP
          port: 8081
        - protocol: TCP
          port: 8082
        - protocol: TCP
          port: 8084
    - ports:
        - protocol: TCP
          port: 8083
      from:
        - podSelector:
            matchLabels:
              shortlink.dev/cluster: links
              app.kubernetes.io/component: node
    - ports:
        - protocol: TCP
          port: 9090
      from:
        - namespaceSelector: {}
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
  replicas: 3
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
        shortlink.dev/cluster: links
        app.kubernetes.io/component: node
        app.kubernetes.io/name: shortlink
        app.kubernetes.io/instance: links
        app.kubernetes.io/managed-by: shortlink-operator
        shortlink.dev/serves-api: 'true'
      annotations:
        argocd.argoproj.io/compare-options: IgnoreExtraneous
        argocd.argoproj.io/sync-options: Prune=false
        shortlink.dev/object-store: s3://bucket/prefix
        shortlink.dev/pod-hash: e831af26f44640dd
    spec:
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 50
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels:
                    shortlink.dev/cluster: links
                    app.kubernetes.io/component: node
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    shortlink.dev/cluster: links
                    app.kubernetes.io/component: node
      containers:
        - name: node
          env:
            - name: SHORTLINK_NODE_DUAL_STACK
              value: 'true'
            - name: SHORTLINK_NODE_MACHINE
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: SHORTLINK_LIVE_ADDRESS
              value: 0.0.0.0:8084
            - name: SHORTLINK_PEER_ALLOW_PLAINTEXT
              value: 'true'
            - name: SHORTLINK_NODE_DECLARED_FILE
              value: /etc/shortlink/pod/declared
          resources:
            requests:
              cpu: 250m
              memory: 1Gi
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
            failureThreshold: 3
          readinessProbe:
            httpGet:
              path: /readyz
              port: ops
            timeoutSeconds: 5
            periodSeconds: 5
            failureThreshold: 2
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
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
            - name: tmp
              mountPath: /tmp
          image: shortlink/node:1.0.0
          imagePullPolicy: IfNotPresent
          command:
            - shortlink
          args:
            - node
            - --config=/etc/shortlink/config/node.yaml
            - --node.name=$(POD_NAME)
            - --peer.advertise=$(POD_NAME).links-nodes.web.svc:8083
            - --data.dir=/data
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
      serviceAccountName: links-nodes
      automountServiceAccountToken: false
      enableServiceLinks: false
      restartPolicy: Always
      terminationGracePeriodSeconds: 27
      volumes:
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
                    - key: node-e831af26f44640dd.yaml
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
            secretName: links-admin-token
            defaultMode: 288
        - name: object-store
          secret:
            secretName: bucket-keys
            defaultMode: 288
        - name: tmp
          emptyDir:
            medium: Memory
            sizeLimit: 64Mi
      initContainers:
        - name: rebuild
          image: shortlink/node:1.0.0
          imagePullPolicy: IfNotPresent
          command:
            - shortlink
          args:
            - cluster
            - rebuild-volume
            - --config=/etc/shortlink/config/node.yaml
            - --node.name=$(POD_NAME)
            - --peer.advertise=$(POD_NAME).links-nodes.web.svc:8083
            - --data.dir=/data
            - --from=s3://bucket/lost
            - --cluster=c0ffee
            - --skip-damaged
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: RESTORE_RESOURCE_UID
              value: 6f1f0f5e-0000-4000-8000-000000000001
            - name: RESTORE_RESULT_FILE
              value: /dev/termination-log
          resources:
            requests:
              cpu: 250m
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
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
            - name: tmp
              mountPath: /tmp
          terminationMessagePolicy: FallbackToLogsOnError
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
            storage: 1Gi
