# SPDX-License-Identifier: Apache-2.0
# The objects that the operator of release 0.11.0 builds for its full fixture. Do not edit.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: links-nodes
  namespace: default
  labels:
    team: web
    shortlink.dev/cluster: links
    app.kubernetes.io/component: node
    app.kubernetes.io/name: shortlink
    app.kubernetes.io/instance: links
    app.kubernetes.io/managed-by: shortlink-operator
  annotations:
    owner: web
    shortlink.dev/declared-metadata: '{"annotations":{"owner":"web"},"labels":{"team":"web"}}'
    eks.amazonaws.com/role-arn: arn:aws:iam::111122223333:role/links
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
  namespace: default
  labels:
    team: web
    shortlink.dev/cluster: links
    app.kubernetes.io/component: node
    app.kubernetes.io/name: shortlink
    app.kubernetes.io/instance: links
    app.kubernetes.io/managed-by: shortlink-operator
  annotations:
    owner: web
    shortlink.dev/declared-metadata: '{"annotations":{"owner":"web"},"labels":{"team":"web"}}'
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
    chunks.blockCacheBytes: 134217728
    chunks.bytesPerSecond: 67108864
    chunks.checkpointEveryMs: 30000
    chunks.diskCacheBytes: 10737418240
    chunks.drainUploadMs: 600000
    chunks.gcMinAgeMs: 7200000
    chunks.maxCandidates: 6
    chunks.maxHotBytes: 4294967296
    chunks.mergeTargetBytes: 536870912
    chunks.orphanMinAgeMs: 172800000
    chunks.redundancy: 3
    chunks.sealAfterBytes: 134217728
    chunks.sealAfterMs: 43200000
    chunks.tailCacheBytes: 536870912
    clock.maxJumpMs: 5000
    cluster.initialNodes: []
    cluster.join: ["links-0.links-nodes.default.svc:8083","links-1.links-nodes.default.svc:8083","links-2.links-nodes.default.svc:8083"]
    cluster.removalNoticeMs: 15000
    expiry.collectIntervalMs: 60000
    grpc.address: "0.0.0.0:8082"
    idempotency.windowMs: 3600000
    links.codeLength: 7
    links.ownHosts: ["go.example.com","links.example.com:8443"]
    links.reuseDeadCodes: true
    links.schemes: ["https"]
    log.level: "debug"
    node.fenceFile: "/etc/shortlink/pod/fenced"
    node.zoneFile: "/etc/shortlink/pod/zone"
    objectStore.credentialsFile: "/etc/shortlink/object-store"
    objectStore.endpoint: "https://s3.example.com"
    objectStore.pathStyle: "false"
    objectStore.region: "eu-central-1"
    objectStore.url: "s3://bucket/prefix"
    ops.address: "0.0.0.0:9090"
    peer.address: "0.0.0.0:8083"
    raft.compactBytes: 134217728
    raft.compactEntries: 200000
    raft.maxInflightBytes: 33554432
    raft.maxUncommittedBytes: 134217728
    redirect.address: "0.0.0.0:8080"
    redirect.cacheBytes: 134217728
    redirect.maxAgeSeconds: 0
    redirect.maxConnections: 20000
    redirect.status: 307
    redirect.threads: 2
    request.timeoutMs: 3000
    ring.brakePercent: 40
    ring.downAfterMs: 10000
    ring.outAfterMs: 1800000
    ring.suspectAfterMs: 3000
    rocksdb.cacheBytes: 536870912
    rocksdb.memtableBytes: 67108864
    shards.initial: 4
    shards.replicas: 5
    shutdown.lameDuckMs: 5000
    shutdown.timeoutMs: 30000
    snapshot.bytesPerSecond: 134217728
    tls.peer.caFile: "/etc/shortlink/tls/ca.crt"
    tls.peer.certFile: "/etc/shortlink/tls/tls.crt"
    tls.peer.keyFile: "/etc/shortlink/tls/tls.key"
---
apiVersion: v1
kind: Service
metadata:
  name: links-nodes
  namespace: default
  labels:
    team: web
    shortlink.dev/cluster: links
    app.kubernetes.io/component: node
    app.kubernetes.io/name: shortlink
    app.kubernetes.io/instance: links
    app.kubernetes.io/managed-by: shortlink-operator
  annotations:
    owner: web
    shortlink.dev/declared-metadata: '{"annotations":{"owner":"web"},"labels":{"team":"web"}}'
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
  namespace: default
  labels:
    team: web
    tier: edge
    shortlink.dev/cluster: links
    app.kubernetes.io/component: node
    app.kubernetes.io/name: shortlink
    app.kubernetes.io/instance: links
    app.kubernetes.io/managed-by: shortlink-operator
  annotations:
    owner: web
    shortlink.dev/declared-metadata: '{"annotations":{"owner":"web"},"labels":{"team":"web"}}'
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
    - name: offloaded
      port: 443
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
  namespace: default
  labels:
    team: web
    tier: inner
    shortlink.dev/cluster: links
    app.kubernetes.io/component: node
    app.kubernetes.io/name: shortlink
    app.kubernetes.io/instance: links
    app.kubernetes.io/managed-by: shortlink-operator
  annotations:
    owner: web
    shortlink.dev/declared-metadata: '{"annotations":{"owner":"web"},"labels":{"team":"web"}}'
    example.com/internal: 'true'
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
    shortlink.dev/serves-api: 'true'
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
    - name: tls-resp
      port: 6380
      targetPort: tls-resp
      protocol: TCP
    - name: http
      port: 80
      targetPort: api
      protocol: TCP
    - name: grpc
      port: 8082
      targetPort: grpc
      protocol: TCP
      appProtocol: kubernetes.io/h2c
  loadBalancerClass: example.com/lb
  loadBalancerSourceRanges:
    - 10.0.0.0/8
    - fd00::/8
  externalTrafficPolicy: Cluster
  ipFamilyPolicy: RequireDualStack
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: links
  namespace: default
  labels:
    team: web
    shortlink.dev/cluster: links
    app.kubernetes.io/component: node
    app.kubernetes.io/name: shortlink
    app.kubernetes.io/instance: links
    app.kubernetes.io/managed-by: shortlink-operator
  annotations:
    owner: web
    shortlink.dev/declared-metadata: '{"annotations":{"owner":"web"},"labels":{"team":"web"}}'
  ownerReferences:
    - apiVersion: shortlink.dev/v1alpha1
      kind: ShortLinkCluster
      name: links
      uid: 6f1f0f5e-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
spec:
  replicas: 0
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
        team: links
        shortlink.dev/cluster: links
        app.kubernetes.io/component: node
        app.kubernetes.io/name: shortlink
        app.kubernetes.io/instance: links
        app.kubernetes.io/managed-by: shortlink-operator
        shortlink.dev/serves-api: 'true'
      annotations:
        argocd.argoproj.io/compare-options: IgnoreExtraneous
        argocd.argoproj.io/sync-options: Prune=false
        owner: web
        shortlink.dev/declared-metadata: '{"annotations":{"owner":"web"},"labels":{}}'
        example.com/owner: links
        shortlink.dev/object-store: s3://bucket/prefix
        shortlink.dev/pod-hash: 5025055a7277b547
    spec:
      securityContext:
        runAsNonRoot: true
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: example.com/rack
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              shortlink.dev/cluster: links
              app.kubernetes.io/component: node
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              shortlink.dev/cluster: links
              app.kubernetes.io/component: node
      nodeSelector:
        disk: nvme
      tolerations:
        - key: dedicated
          operator: Equal
          value: links
          effect: NoSchedule
        - key: node.kubernetes.io/unreachable
          operator: Exists
          effect: NoExecute
          tolerationSeconds: 60
      affinity:
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 1
              preference:
                matchExpressions:
                  - key: disk
                    operator: In
                    values:
                      - nvme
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
              value: --max-old-space-size=512
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: SHORTLINK_NODE_REGION
              value: eu
            - name: SHORTLINK_SHARDS_STREAMS
              value: '2'
            - name: SHORTLINK_BALANCING_SPLITS
              value: auto
            - name: SHORTLINK_BALANCING_SPLIT_SIZE_BYTES
              value: '1073741824'
            - name: SHORTLINK_BALANCING_SPLIT_WRITES
              value: '2000'
            - name: SHORTLINK_BALANCING_SPLIT_KEYS
              value: 'true'
            - name: SHORTLINK_BALANCING_MAX_SHARDS
              value: '32'
            - name: SHORTLINK_BALANCING_WINDOW_MS
              value: '600000'
            - name: SHORTLINK_BALANCING_MERGE_AFTER_MS
              value: '259200000'
            - name: SHORTLINK_REDIRECT_STATUS_WITH_QUERY
              value: 'false'
            - name: SHORTLINK_REDIRECT_NOINDEX
              value: 'false'
            - name: SHORTLINK_REDIRECT_CORS_ORIGIN
              value: https://app.example.com
            - name: SHORTLINK_REDIRECT_LEASES
              value: 'false'
            - name: SHORTLINK_REDIRECT_GO_LINK_DOMAINS
              value: default,go.example.com
            - name: SHORTLINK_REDIRECT_ORGANIZATION
              value: Example Inc.
            - name: SHORTLINK_REDIRECT_CONTACT_URL
              value: mailto:help@example.com
            - name: SHORTLINK_REDIRECT_LOGO
              value: data:image/png;base64,AAAA
            - name: SHORTLINK_REDIRECT_ACCENT_COLOR
              value: '#1d5fd1'
            - name: SHORTLINK_REDIRECT_TEXTS
              value: de.continue=Los
            - name: SHORTLINK_REDIRECT_HIDE_SCHEDULED_LINKS
              value: 'true'
            - name: SHORTLINK_REDIRECT_COUNTRY_HEADER
              value: CF-IPCountry
            - name: SHORTLINK_REDIRECT_MISSES_PER_MINUTE
              value: '60'
            - name: SHORTLINK_REDIRECT_TRUSTED_PROXIES
              value: 10.0.0.0/8,fd00::/8
            - name: SHORTLINK_API_PUBLIC_URL
              value: https://links.example.com
            - name: SHORTLINK_API_COMPATIBILITY
              value: yourls,shlink
            - name: SHORTLINK_AUTH_INVITATIONS
              value: 'false'
            - name: SHORTLINK_AUTH_INVITED_SESSION_DAYS
              value: '14'
            - name: SHORTLINK_AUTH_SESSION_HOURS
              value: '8'
            - name: SHORTLINK_OIDC_ISSUER
              value: https://id.example.com/realms/company
            - name: SHORTLINK_OIDC_CLIENT_ID
              value: shortlink
            - name: SHORTLINK_OIDC_CLIENT_AUTHENTICATION
              value: client_secret_basic
            - name: SHORTLINK_OIDC_DISPLAY_NAME
              value: Keycloak
            - name: SHORTLINK_OIDC_SCOPES
              value: openid,profile,email,groups
            - name: SHORTLINK_OIDC_GROUPS_CLAIM
              value: roles
            - name: SHORTLINK_OIDC_ROLES
              value: link-admins=admin,staff=contributor
            - name: SHORTLINK_OIDC_DEFAULT_ROLE
              value: viewer
            - name: SHORTLINK_OIDC_EMAIL_DOMAINS
              value: example.com
            - name: SHORTLINK_OIDC_TRUST_EMAIL
              value: 'true'
            - name: SHORTLINK_OIDC_SCIM_CLAIM
              value: oid
            - name: SHORTLINK_OIDC_KEY_GRACE_DAYS
              value: '14'
            - name: SHORTLINK_BACKUP_WINDOW_MS
              value: '172800000'
            - name: SHORTLINK_BACKUP_URL
              value: s3://backups/links
            - name: SHORTLINK_BACKUP_ENDPOINT
              value: https://backups.example.com
            - name: SHORTLINK_BACKUP_REGION
              value: eu-west-1
            - name: SHORTLINK_BACKUP_PATH_STYLE
              value: 'true'
            - name: SHORTLINK_BACKUP_ALLOW_OTHER_CLUSTERS
              value: 'true'
            - name: SHORTLINK_BACKUP_INTERVAL_MS
              value: '21600000'
            - name: SHORTLINK_BACKUP_KEEP_MS
              value: '7776000000'
            - name: SHORTLINK_BACKUP_VERIFY_INTERVAL_MS
              value: '86400000'
            - name: SHORTLINK_BACKUP_VERIFY_ROWS
              value: 'true'
            - name: SHORTLINK_STREAMS_MAX_BYTES
              value: '107374182400'
            - name: SHORTLINK_STREAMS_MAX_MESSAGE_BYTES
              value: '1073741824'
            - name: SHORTLINK_STREAMS_MIN_FREE_BYTES
              value: '10737418240'
            - name: SHORTLINK_DATA_MIN_FREE_BYTES
              value: '2147483648'
            - name: SHORTLINK_STREAMS_ERASE_WITHIN_MS
              value: '864000000'
            - name: SHORTLINK_SEARCH_ENABLED
              value: 'false'
            - name: SHORTLINK_SEARCH_NODES
              value: links-0,links-1
            - name: SHORTLINK_SEARCH_MAX_LINKS
              value: '500000'
            - name: SHORTLINK_CLICKS_ENABLED
              value: 'true'
            - name: SHORTLINK_CLICKS_FOLD_MS
              value: '1800000'
            - name: SHORTLINK_CLICKS_IGNORE_NETWORKS
              value: 192.0.2.0/24
            - name: SHORTLINK_CLICKS_IGNORE_PARAMETER
              value: nocount
            - name: SHORTLINK_CLICKS_KEEP_DAYS
              value: '730'
            - name: SHORTLINK_CLICKS_MAX_FLUSH_MS
              value: '10000'
            - name: SHORTLINK_CLICKS_QUEUE_BYTES
              value: '16777216'
            - name: SHORTLINK_EVENTS_KEEP_DAYS
              value: '365'
            - name: SHORTLINK_LINKS_PUBLIC_URL
              value: https://go.example.com
            - name: SHORTLINK_LINKS_REJECT_OWN_PATH
              value: 'false'
            - name: SHORTLINK_LINKS_UNAMBIGUOUS_CODES
              value: 'true'
            - name: SHORTLINK_LINKS_HISTORY_DAYS
              value: '7'
            - name: SHORTLINK_LINKS_KEEP_EXPIRED_DAYS
              value: '365'
            - name: SHORTLINK_LINKS_ALLOWED_DESTINATIONS
              value: example.com,*.example.com
            - name: SHORTLINK_LINKS_BLOCKED_DESTINATIONS
              value: uploads.example.com
            - name: SHORTLINK_LINKS_FETCH_TITLES
              value: 'true'
            - name: SHORTLINK_LINKS_TITLE_NETWORKS
              value: 10.1.0.0/16
            - name: SHORTLINK_WEBHOOKS_ALLOWED_NETWORKS
              value: 10.96.0.0/12
            - name: SHORTLINK_CONNECTIONS_IDLE_TIMEOUT_MS
              value: '75000'
            - name: SHORTLINK_LOG_LEVEL_FORMAT
              value: name
            - name: SHORTLINK_LOG_SLOW_REQUEST_MS
              value: '500'
            - name: SHORTLINK_REDIRECT_COUNTRY_FILE
              value: /etc/shortlink/countries/GeoLite2-Country.mmdb
            - name: SHORTLINK_OIDC_CLIENT_SECRET_FILE
              value: /etc/shortlink/oidc/secret
            - name: SHORTLINK_OIDC_CA_FILE
              value: /etc/shortlink/oidc-ca/ca.pem
            - name: SHORTLINK_BACKUP_CREDENTIALS_FILE
              value: /etc/shortlink/backup
            - name: SHORTLINK_RESP_TLS_ADDRESS
              value: 0.0.0.0:6380
            - name: SHORTLINK_API_TLS_ADDRESS
              value: 0.0.0.0:8085
            - name: SHORTLINK_GRPC_TLS_ADDRESS
              value: 0.0.0.0:8086
            - name: SHORTLINK_LIVE_TLS_ADDRESS
              value: 0.0.0.0:8087
            - name: SHORTLINK_TLS_PEER_ALLOWED_NAMES
              value: '*.links-nodes.default.svc,*.eu.example.com,*.us.example.com'
            - name: SHORTLINK_TLS_API_CERT_FILE
              value: /etc/shortlink/tls/tls.crt
            - name: SHORTLINK_TLS_API_KEY_FILE
              value: /etc/shortlink/tls/tls.key
            - name: SHORTLINK_API_ADDRESS
              value: 127.0.0.1:8081
            - name: SHORTLINK_GRPC_ADDRESS
              value: 127.0.0.1:8082
            - name: SHORTLINK_API_ADVERTISE
              value: $(POD_NAME).links-nodes.default.svc:8085
            - name: SHORTLINK_GRPC_ADVERTISE
              value: $(POD_NAME).links-nodes.default.svc:8086
            - name: SHORTLINK_NODE_DECLARED_FILE
              value: /etc/shortlink/pod/declared
          resources:
            requests:
              cpu: 1
              memory: 2Gi
            limits:
              cpu: 2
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
            failureThreshold: 3
          readinessProbe:
            httpGet:
              path: /readyz?allow=stale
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
            - name: backup
              mountPath: /etc/shortlink/backup
              readOnly: true
            - name: tls
              mountPath: /etc/shortlink/tls
              readOnly: true
            - name: countries
              mountPath: /etc/shortlink/countries
              readOnly: true
            - name: oidc
              mountPath: /etc/shortlink/oidc
              readOnly: true
            - name: oidc-ca
              mountPath: /etc/shortlink/oidc-ca
              readOnly: true
            - name: tmp
              mountPath: /tmp
          image: registry.example.com/shortlink/node:1.0.0
          imagePullPolicy: Always
          command:
            - shortlink
          args:
            - node
            - --config=/etc/shortlink/config/node.yaml
            - --node.name=$(POD_NAME)
            - --peer.advertise=$(POD_NAME).eu.example.com:8083
            - --data.dir=/data
          ports:
            - name: redirect
              containerPort: 8080
              protocol: TCP
            - name: peer
              containerPort: 8083
              protocol: TCP
            - name: ops
              containerPort: 9090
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
            - name: tls-resp
              containerPort: 6380
              protocol: TCP
        - name: sidecar
          image: registry.example.com/sidecar:1
          command:
            - sidecar
          args:
            - --port
            - '9000'
      runtimeClassName: gvisor
      dnsConfig:
        options:
          - name: ndots
            value: '2'
      initContainers:
        - name: wait
          image: registry.example.com/wait:1
          command:
            - wait
          args:
            - '10'
          env:
            - name: HOST
              value: db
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
                    - key: node-5025055a7277b547.yaml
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
            secretName: links-tokens
            defaultMode: 288
        - name: object-store
          secret:
            secretName: bucket
            defaultMode: 288
        - name: backup
          secret:
            secretName: backups
            defaultMode: 288
        - name: tls
          secret:
            secretName: links-nodes-tls
            defaultMode: 288
        - name: countries
          persistentVolumeClaim:
            claimName: geoip
        - name: oidc
          secret:
            secretName: oidc
            defaultMode: 288
            optional: true
        - name: oidc-ca
          secret:
            secretName: company-ca
            defaultMode: 288
            optional: true
        - name: tmp
          emptyDir:
            medium: Memory
            sizeLimit: 64Mi
      serviceAccountName: links-nodes
      automountServiceAccountToken: false
      enableServiceLinks: false
      restartPolicy: Always
      terminationGracePeriodSeconds: 40
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          team: web
          backup: skip
          shortlink.dev/cluster: links
          app.kubernetes.io/component: node
        annotations:
          owner: web
          tier: gold
          shortlink.dev/declared-metadata: '{"annotations":{"owner":"web","tier":"gold"},"labels":{"backup":"skip","team":"web"}}'
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 100Gi
        storageClassName: fast
