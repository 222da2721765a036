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
  automountServiceAccountToken: false
  containers:
    - args: files/check.mjs
      command:
        - node
        - --input-type=module
        - -e
      env:
        - name: SHORTLINK_API
          value: https://links-0.links-nodes.shortlink-system.svc:8085
        - name: NODE_EXTRA_CA_CERTS
          value: /ca/ca.crt
        - name: SHORTLINK_TOKEN
          valueFrom:
            secretKeyRef:
              key: token
              name: links-tokens
        - name: REDIRECT
          value: http://links-redirect.shortlink-system.svc
        - name: TIMEOUT_SECONDS
          value: "300"
      image: registry.example.com/shortlink/node:1.0.0
      imagePullPolicy: Always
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
      volumeMounts:
        - mountPath: /ca
          name: ca
          readOnly: true
  enableServiceLinks: false
  imagePullSecrets:
    - name: registry
  restartPolicy: Never
  securityContext:
    runAsNonRoot: true
    seccompProfile:
      type: RuntimeDefault
  volumes:
    - name: ca
      secret:
        items:
          - key: ca.crt
            path: ca.crt
        secretName: links-nodes-tls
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
  api:
    compatibility:
      - yourls
      - shlink
    publicUrl: https://links.example.com
  apiTokens:
    secretRef:
      name: links-tokens
  backup:
    allowOtherClusters: true
    credentialsSecretRef:
      name: backups
    endpoint: https://backups.example.com
    interval: 6h
    keep: 2160h
    pathStyle: Always
    region: eu-west-1
    schedule: 30 3 * * *
    timeZone: Europe/Berlin
    url: s3://backups/links
    verifyInterval: 24h
    verifyRows: true
    window: 48h
  balancing:
    maxShards: 32
    mergeAfter: 72h
    splitKeys: true
    splitSize: 1Gi
    splitWrites: 2000
    splits: Auto
    window: 10m
  bootstrap:
    fromObjectStore:
      again: true
      at: 2026-12-01T10:00:00Z
      clusterID: 96d2f0a4-5a92-4c1e-9d3b-0123456789ab
      copy: true
      discard:
        - 0c6e1b7d-5a92-4c1e-9d3b-0123456789ab
      exact: false
      mode: Copy
      skipDamaged: true
      takeOver: false
      url: s3://bucket/old
  caches:
    - database: 0
      name: sessions
      size: 128Mi
  chunks:
    bandwidth: 64Mi
    blockCacheSize: 128Mi
    checkpointInterval: 30s
    diskCacheSize: 10Gi
    drainUploadTimeout: 10m
    eraseWithin: 240h
    gcMinAge: 2h
    maxCandidates: 6
    maxHotSize: 4Gi
    mergeTargetSize: 512Mi
    orphanMinAge: 48h
    redundancy: 3
    sealAfter: 12h
    sealAfterSize: 128Mi
    tailCacheSize: 512Mi
    uploadSchedule: 0 3 * * *
    uploadTimeZone: Europe/Berlin
  clicks:
    enabled: true
    foldInterval: 30m
    ignoreNetworks:
      - 192.0.2.0/24
    ignoreParameter: nocount
    keepDays: 730
    maxFlushInterval: 10s
    queueSize: 16Mi
  deletionPolicy: DeleteVolumes
  disruptionBudget:
    mode: Adaptive
  domains:
    - aliases:
        - www.brand.example
      caseInsensitive: true
      creators:
        - k8s-key:web/*
      name: brand.example
      notFoundUrl: https://example.com/not-found
      previewPage: true
      primaryHost: new-brand.example
      reservedCodes:
        - login
      rootUrl: https://example.com/
      site:
        accentColor: "#7a1fa2"
        appleAppSiteAssociation: '{"applinks":{"details":[]}}'
        assetLinks: "[]"
        contactUrl: help@brand.example
        logo: data:image/png;base64,iVBORw0KGgo=
        organization: Brand
        texts: "it.continue: Continua"
  drainedNodes:
    - links-2
  events:
    keepDays: 365
  fencedNodes:
    - links-1
  image: registry.example.com/shortlink/node:1.0.0
  imagePullPolicy: Always
  imagePullSecrets:
    - name: registry
  inheritedMetadata:
    annotations:
      owner: web
    labels:
      team: web
  keyResources:
    namespaces:
      - name: web
        roles:
          - viewer
          - member
  level: 2
  limits:
    clockMaxJump: 5s
    idleTimeout: 75s
    logEntries: 200000
    logSize: 128Mi
    maxInflightSize: 32Mi
    maxMessageSize: 1Gi
    maxStreamSize: 100Gi
    maxUncommittedSize: 128Mi
    memtableSize: 64Mi
    minFreeSize: 2Gi
    requestTimeout: 3s
    snapshotBandwidth: 128Mi
    storeCacheSize: 512Mi
    streamsMinFreeSize: 10Gi
  linkResources:
    namespaces:
      - web
      - docs
  links:
    allowedDestinations:
      - example.com
      - "*.example.com"
    blockedDestinations:
      - uploads.example.com
    blocklist:
      file: hosts.txt
      volume:
        persistentVolumeClaim:
          claimName: feeds
    blocklistExemptions:
      - files.example.com
    codeLength: 7
    expiryInterval: 1m
    fetchTitles: true
    historyDays: 7
    idempotencyWindow: 1h
    keepExpiredDays: 365
    ownHosts:
      - go.example.com
      - links.example.com:8443
    publicUrl: https://go.example.com
    rejectOwnPath: false
    reuseDeadCodes: true
    schemes:
      - https
    titleNetworks:
      - 10.1.0.0/16
    unambiguousCodes: true
  logLevel: debug
  logLevelFormat: name
  logSlowRequestsAfter: 500ms
  monitoring:
    podMonitor:
      enabled: true
      interval: 15s
      labels:
        release: prometheus
  networkPolicy:
    enabled: false
  objectStore:
    credentialsSecretRef:
      name: bucket
    endpoint: https://s3.example.com
    pathStyle: Never
    region: eu-central-1
    url: s3://bucket/prefix
  oidc:
    caSecretRef:
      key: ca.pem
      name: company-ca
    clientAuthentication: client_secret_basic
    clientId: shortlink
    clientSecretRef:
      key: secret
      name: oidc
    defaultRole: viewer
    displayName: Keycloak
    emailDomains:
      - example.com
    groupsClaim: roles
    issuer: https://id.example.com/realms/company
    keyGraceDays: 14
    roles:
      - link-admins=admin
      - staff=contributor
    scimClaim: oid
    scopes:
      - openid
      - profile
      - email
      - groups
    trustEmail: true
  paused: true
  podTemplate:
    metadata:
      annotations:
        example.com/owner: links
      labels:
        team: links
    spec:
      containers:
        - env:
            - name: NODE_OPTIONS
              value: --max-old-space-size=512
          name: node
        - args:
            - --port
            - "9000"
          command:
            - sidecar
          image: registry.example.com/sidecar:1
          name: sidecar
      dnsConfig:
        options:
          - name: ndots
            value: "2"
      initContainers:
        - args:
            - "10"
          command:
            - wait
          env:
            - name: HOST
              value: db
          image: registry.example.com/wait:1
          name: wait
      runtimeClassName: gvisor
      volumes:
        - emptyDir: {}
          name: scratch
  progressDeadline: 15m
  redirect:
    accentColor: "#1d5fd1"
    cacheSize: 128Mi
    contactUrl: mailto:help@example.com
    corsOrigin: https://app.example.com
    countryDatabase:
      file: GeoLite2-Country.mmdb
      volume:
        persistentVolumeClaim:
          claimName: geoip
    countryHeader: CF-IPCountry
    goLinkDomains:
      - default
      - go.example.com
    hideScheduledLinks: true
    leases: false
    logo: data:image/png;base64,AAAA
    maxAgeSeconds: 0
    maxConnections: 20000
    missesPerMinute: 60
    noindex: false
    organization: Example Inc.
    serveWithoutQuorum: true
    status: 307
    statusWithQuery: false
    texts: de.continue=Los
    threads: 2
    trustedProxies:
      - 10.0.0.0/8
      - fd00::/8
  region:
    leave: false
    name: eu
    peerCIDRs:
      - 10.20.0.0/16
      - fd00:20::/64
    peerHost: "{pod}.eu.example.com"
    peerNames:
      - "*.us.example.com"
  regions:
    homes:
      - eu
      - us
    readers: 1
  replicas: 5
  resources:
    limits:
      cpu: 2
      memory: 4Gi
    requests:
      cpu: 1
      memory: 2Gi
  ring:
    brakePercent: 40
    downAfter: 10s
    outAfter: 30m
    suspectAfter: 3s
  scheduling:
    affinity:
      nodeAffinity:
        preferredDuringSchedulingIgnoredDuringExecution:
          - preference:
              matchExpressions:
                - key: disk
                  operator: In
                  values:
                    - nvme
            weight: 1
    hostSpread: Required
    nodeSelector:
      disk: nvme
    priorityClassName: high
    tolerations:
      - effect: NoSchedule
        key: dedicated
        operator: Equal
        value: links
      - effect: NoExecute
        key: node.kubernetes.io/unreachable
        operator: Exists
        tolerationSeconds: 60
    zoneLabel: example.com/rack
    zoneSpread: Required
  search:
    enabled: false
    maxLinks: 500000
    nodes:
      - links-0
      - links-1
  serviceAccount:
    annotations:
      eks.amazonaws.com/role-arn: arn:aws:iam::111122223333:role/links
  services:
    api:
      annotations:
        example.com/internal: "true"
      externalTrafficPolicy: Cluster
      ipFamilyPolicy: RequireDualStack
      labels:
        tier: inner
      loadBalancerClass: example.com/lb
      loadBalancerSourceRanges:
        - 10.0.0.0/8
        - fd00::/8
      resp: true
      type: LoadBalancer
    publishLivePort: false
    publishPlainText: true
    redirect:
      annotations:
        example.com/dns: go.example.com
      externalTrafficPolicy: Local
      ipFamilyPolicy: PreferDualStack
      labels:
        tier: edge
      loadBalancerClass: example.com/lb
      loadBalancerSourceRanges:
        - 10.0.0.0/8
      tlsOffload: true
      type: LoadBalancer
  shards:
    initial: 4
    replicas: 5
    streams: 2
  shutdown:
    lameDuck: 5s
    timeout: 30s
  signIn:
    invitations: false
    invitedSessionDays: 14
    sessionHours: 8
  storage:
    annotations:
      tier: gold
    labels:
      backup: skip
    size: 100Gi
    storageClassName: fast
  suspend: true
  tls:
    api: Required
    certManager:
      issuerRef:
        group: cert-manager.io
        kind: ClusterIssuer
        name: links-ca
    duration: 720h
    mode: CertManager
    renewBefore: 240h
  userIDs: Namespace
  webhooks:
    allowedNetworks:
      - 10.96.0.0/12
