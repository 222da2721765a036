# SPDX-License-Identifier: Apache-2.0
# The full fixture of release 0.11.0, with the defaults of its CRD. Do not edit.
apiVersion: shortlink.dev/v1alpha1
kind: ShortLinkCluster
metadata:
  name: links
spec:
  replicas: 5
  image: registry.example.com/shortlink/node:1.0.0
  imagePullPolicy: Always
  imagePullSecrets:
    - name: registry
  storage:
    size: 100Gi
    storageClassName: fast
    labels:
      backup: skip
    annotations:
      tier: gold
  inheritedMetadata:
    labels:
      team: web
    annotations:
      owner: web
  objectStore:
    url: s3://bucket/prefix
    endpoint: https://s3.example.com
    region: eu-central-1
    pathStyle: Never
    credentialsSecretRef:
      name: bucket
  backup:
    window: 48h
    url: s3://backups/links
    endpoint: https://backups.example.com
    region: eu-west-1
    pathStyle: Always
    allowOtherClusters: true
    credentialsSecretRef:
      name: backups
    interval: 6h
    schedule: 30 3 * * *
    timeZone: Europe/Berlin
    keep: 2160h
    verifyInterval: 24h
    verifyRows: true
  bootstrap:
    fromObjectStore:
      url: s3://bucket/old
      clusterID: 96d2f0a4-5a92-4c1e-9d3b-0123456789ab
      at: 2026-12-01T10:00:00Z
      copy: true
      takeOver: false
      exact: false
      mode: Copy
      skipDamaged: true
      again: true
      discard:
        - 0c6e1b7d-5a92-4c1e-9d3b-0123456789ab
  shards:
    initial: 4
    streams: 2
    replicas: 5
  chunks:
    sealAfterSize: 128Mi
    sealAfter: 12h
    uploadSchedule: 0 3 * * *
    uploadTimeZone: Europe/Berlin
    drainUploadTimeout: 10m
    maxHotSize: 4Gi
    checkpointInterval: 30s
    redundancy: 3
    maxCandidates: 6
    mergeTargetSize: 512Mi
    gcMinAge: 2h
    eraseWithin: 240h
    orphanMinAge: 48h
    bandwidth: 64Mi
    tailCacheSize: 512Mi
    blockCacheSize: 128Mi
    diskCacheSize: 10Gi
  api:
    publicUrl: https://links.example.com
    compatibility:
      - yourls
      - shlink
  signIn:
    invitations: false
    invitedSessionDays: 14
    sessionHours: 8
  oidc:
    issuer: https://id.example.com/realms/company
    clientAuthentication: client_secret_basic
    clientId: shortlink
    clientSecretRef:
      name: oidc
      key: secret
    caSecretRef:
      name: company-ca
      key: ca.pem
    displayName: Keycloak
    scopes:
      - openid
      - profile
      - email
      - groups
    groupsClaim: roles
    roles:
      - link-admins=admin
      - staff=contributor
    defaultRole: viewer
    emailDomains:
      - example.com
    trustEmail: true
    scimClaim: oid
    keyGraceDays: 14
  ring:
    suspectAfter: 3s
    downAfter: 10s
    outAfter: 30m
    brakePercent: 40
  links:
    publicUrl: https://go.example.com
    ownHosts:
      - go.example.com
      - links.example.com:8443
    codeLength: 7
    unambiguousCodes: true
    historyDays: 7
    keepExpiredDays: 365
    rejectOwnPath: false
    fetchTitles: true
    titleNetworks:
      - 10.1.0.0/16
    reuseDeadCodes: true
    schemes:
      - https
    allowedDestinations:
      - example.com
      - '*.example.com'
    blockedDestinations:
      - uploads.example.com
    idempotencyWindow: 1h
    expiryInterval: 1m
  webhooks:
    allowedNetworks:
      - 10.96.0.0/12
  search:
    enabled: false
    nodes:
      - links-0
      - links-1
    maxLinks: 500000
  clicks:
    enabled: true
    foldInterval: 30m
    ignoreNetworks:
      - 192.0.2.0/24
    ignoreParameter: nocount
    keepDays: 730
    maxFlushInterval: 10s
    queueSize: 16Mi
  events:
    keepDays: 365
  caches:
    - name: sessions
      size: 128Mi
      database: 0
  balancing:
    splits: Auto
    splitSize: 1Gi
    splitWrites: 2000
    splitKeys: true
    maxShards: 32
    window: 10m
    mergeAfter: 72h
  redirect:
    goLinkDomains:
      - default
      - go.example.com
    organization: Example Inc.
    contactUrl: mailto:help@example.com
    logo: data:image/png;base64,AAAA
    accentColor: '#1d5fd1'
    texts: de.continue=Los
    hideScheduledLinks: true
    statusWithQuery: false
    missesPerMinute: 60
    noindex: false
    corsOrigin: https://app.example.com
    countryHeader: CF-IPCountry
    trustedProxies:
      - 10.0.0.0/8
      - fd00::/8
    countryDatabase:
      volume:
        persistentVolumeClaim:
          claimName: geoip
      file: GeoLite2-Country.mmdb
    status: 307
    maxAgeSeconds: 0
    threads: 2
    cacheSize: 128Mi
    leases: false
    serveWithoutQuorum: true
    maxConnections: 20000
  limits:
    requestTimeout: 3s
    idleTimeout: 75s
    maxMessageSize: 1Gi
    maxStreamSize: 100Gi
    streamsMinFreeSize: 10Gi
    minFreeSize: 2Gi
    clockMaxJump: 5s
    maxInflightSize: 32Mi
    maxUncommittedSize: 128Mi
    logEntries: 200000
    logSize: 128Mi
    snapshotBandwidth: 128Mi
    storeCacheSize: 512Mi
    memtableSize: 64Mi
  shutdown:
    lameDuck: 5s
    timeout: 30s
  level: 2
  progressDeadline: 15m
  logLevel: debug
  logLevelFormat: name
  logSlowRequestsAfter: 500ms
  resources:
    requests:
      cpu: 1
      memory: 2Gi
    limits:
      cpu: 2
      memory: 4Gi
  userIDs: Namespace
  serviceAccount:
    annotations:
      eks.amazonaws.com/role-arn: arn:aws:iam::111122223333:role/links
  scheduling:
    zoneSpread: Required
    zoneLabel: example.com/rack
    hostSpread: Required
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
  podTemplate:
    metadata:
      labels:
        team: links
      annotations:
        example.com/owner: links
    spec:
      runtimeClassName: gvisor
      dnsConfig:
        options:
          - name: ndots
            value: '2'
      containers:
        - name: node
          env:
            - name: NODE_OPTIONS
              value: --max-old-space-size=512
        - name: sidecar
          image: registry.example.com/sidecar:1
          command:
            - sidecar
          args:
            - --port
            - '9000'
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
  services:
    publishPlainText: true
    publishLivePort: false
    redirect:
      type: LoadBalancer
      labels:
        tier: edge
      annotations:
        example.com/dns: go.example.com
      loadBalancerClass: example.com/lb
      loadBalancerSourceRanges:
        - 10.0.0.0/8
      externalTrafficPolicy: Local
      ipFamilyPolicy: PreferDualStack
      tlsOffload: true
    api:
      type: LoadBalancer
      labels:
        tier: inner
      annotations:
        example.com/internal: 'true'
      loadBalancerClass: example.com/lb
      loadBalancerSourceRanges:
        - 10.0.0.0/8
        - fd00::/8
      externalTrafficPolicy: Cluster
      ipFamilyPolicy: RequireDualStack
      resp: true
  linkResources:
    namespaces:
      - web
      - docs
  keyResources:
    namespaces:
      - name: web
        roles:
          - viewer
          - member
  domains:
    - name: brand.example
      primaryHost: new-brand.example
      aliases:
        - www.brand.example
      rootUrl: https://example.com/
      notFoundUrl: https://example.com/not-found
      creators:
        - k8s-key:web/*
      reservedCodes:
        - login
      caseInsensitive: true
      previewPage: true
      site:
        organization: Brand
        logo: data:image/png;base64,iVBORw0KGgo=
        accentColor: '#7a1fa2'
        contactUrl: help@brand.example
        texts: 'it.continue: Continua'
        appleAppSiteAssociation: '{"applinks":{"details":[]}}'
        assetLinks: '[]'
  disruptionBudget:
    mode: Adaptive
  networkPolicy:
    enabled: false
  tls:
    api: Required
    mode: CertManager
    certManager:
      issuerRef:
        name: links-ca
        kind: ClusterIssuer
        group: cert-manager.io
    duration: 720h
    renewBefore: 240h
  region:
    name: eu
    peerHost: '{pod}.eu.example.com'
    peerNames:
      - '*.us.example.com'
    peerCIDRs:
      - 10.20.0.0/16
      - fd00:20::/64
    leave: false
  regions:
    homes:
      - eu
      - us
    readers: 1
  apiTokens:
    secretRef:
      name: links-tokens
  monitoring:
    podMonitor:
      enabled: true
      labels:
        release: prometheus
      interval: 15s
  paused: true
  suspend: true
  fencedNodes:
    - links-1
  drainedNodes:
    - links-2
  deletionPolicy: DeleteVolumes
status:
  observedGeneration: -1
