# SPDX-License-Identifier: Apache-2.0
# The minimal fixture of release 0.11.0, with the defaults of its CRD. Do not edit.
apiVersion: shortlink.dev/v1alpha1
kind: ShortLinkCluster
metadata:
  name: links
spec:
  replicas: 3
  storage:
    size: 1Gi
  objectStore:
    url: s3://bucket/prefix
    endpoint: http://s3.example.com:7070
    region: eu-central-1
    credentialsSecretRef:
      name: bucket
    pathStyle: Auto
  shards:
    initial: 1
    streams: 0
    replicas: 3
  balancing:
    splits: Manual
    splitSize: 2Gi
    splitWrites: 3000
    splitKeys: false
    maxShards: 64
    window: 5m
    mergeAfter: 168h
  chunks:
    sealAfterSize: 256Mi
    sealAfter: 24h
    uploadTimeZone: Etc/UTC
    drainUploadTimeout: 5m
    checkpointInterval: 1m
    redundancy: 2
    maxCandidates: 4
    mergeTargetSize: 256Mi
    gcMinAge: 1h
    orphanMinAge: 25h
    bandwidth: 32Mi
    tailCacheSize: 256Mi
    blockCacheSize: 64Mi
    diskCacheSize: 1Gi
  ring:
    suspectAfter: 5s
    downAfter: 15s
    outAfter: 10m
    brakePercent: 34
  links:
    ownHosts: []
    historyDays: 30
    rejectOwnPath: true
    fetchTitles: false
    titleNetworks: []
    codeLength: 8
    unambiguousCodes: false
    reuseDeadCodes: false
    schemes:
      - http
      - https
    allowedDestinations: []
    blockedDestinations: []
    idempotencyWindow: 10m
    expiryInterval: 10s
  webhooks:
    allowedNetworks: []
  search:
    enabled: true
    nodes: []
    maxLinks: 2000000
  events:
    keepDays: 90
  clicks:
    foldInterval: 1h
    ignoreNetworks: []
    ignoreParameter: ''
    keepDays: 0
    maxFlushInterval: 20s
    queueSize: 8Mi
  redirect:
    trustedProxies: []
    goLinkDomains: []
    statusWithQuery: true
    hideScheduledLinks: false
    missesPerMinute: 0
    noindex: true
    status: 302
    maxAgeSeconds: 30
    threads: 1
    cacheSize: 64Mi
    leases: true
    maxConnections: 10000
  limits:
    maxInflightSize: 16Mi
    maxUncommittedSize: 64Mi
    requestTimeout: 5s
    idleTimeout: 60s
    maxMessageSize: 256Mi
    maxStreamSize: 1Ti
    streamsMinFreeSize: '0'
    minFreeSize: '0'
    clockMaxJump: 10s
    logEntries: 100000
    logSize: 64Mi
    snapshotBandwidth: 64Mi
    storeCacheSize: 128Mi
    memtableSize: 32Mi
  shutdown:
    lameDuck: 10s
    timeout: 20s
  level: Auto
  logLevel: info
  logLevelFormat: number
  logSlowRequestsAfter: 1s
  resources:
    requests:
      cpu: 250m
      memory: 1Gi
  userIDs: Image
  scheduling:
    zoneSpread: Preferred
    zoneLabel: topology.kubernetes.io/zone
    hostSpread: Preferred
  services:
    redirect:
      type: ClusterIP
    api:
      type: ClusterIP
  disruptionBudget:
    mode: Adaptive
  networkPolicy:
    enabled: true
  tls:
    mode: Managed
    duration: 2160h
    renewBefore: 720h
    api: Offered
  apiTokens: {}
  monitoring:
    podMonitor:
      enabled: false
      interval: 30s
  paused: false
  suspend: false
  fencedNodes: []
  drainedNodes: []
  deletionPolicy: Retain
status:
  observedGeneration: -1
