// SPDX-License-Identifier: Apache-2.0

/**
 * The table of the fields of a ShortLinkCluster that set an option of the nodes. Defaults and bounds are the same on
 * both sides. Options for the identity of a node and for mounted files are set elsewhere.
 */
export const nodeOptions = {
  'spec.objectStore.url': 'objectStore.url',
  'spec.objectStore.endpoint': 'objectStore.endpoint',
  'spec.objectStore.region': 'objectStore.region',
  'spec.objectStore.pathStyle': 'objectStore.pathStyle',
  'spec.shards.initial': 'shards.initial',
  'spec.shards.streams': 'shards.streams',
  'spec.shards.replicas': 'shards.replicas',
  'spec.chunks.sealAfterSize': 'chunks.sealAfterBytes',
  'spec.chunks.sealAfter': 'chunks.sealAfterMs',
  'spec.chunks.drainUploadTimeout': 'chunks.drainUploadMs',
  'spec.chunks.maxHotSize': 'chunks.maxHotBytes',
  'spec.chunks.checkpointInterval': 'chunks.checkpointEveryMs',
  'spec.chunks.redundancy': 'chunks.redundancy',
  'spec.chunks.maxCandidates': 'chunks.maxCandidates',
  'spec.chunks.mergeTargetSize': 'chunks.mergeTargetBytes',
  'spec.chunks.gcMinAge': 'chunks.gcMinAgeMs',
  'spec.chunks.eraseWithin': 'streams.eraseWithinMs',
  'spec.chunks.orphanMinAge': 'chunks.orphanMinAgeMs',
  'spec.chunks.bandwidth': 'chunks.bytesPerSecond',
  'spec.chunks.tailCacheSize': 'chunks.tailCacheBytes',
  'spec.chunks.blockCacheSize': 'chunks.blockCacheBytes',
  'spec.chunks.diskCacheSize': 'chunks.diskCacheBytes',
  'spec.ring.suspectAfter': 'ring.suspectAfterMs',
  'spec.ring.downAfter': 'ring.downAfterMs',
  'spec.ring.outAfter': 'ring.outAfterMs',
  'spec.ring.brakePercent': 'ring.brakePercent',
  'spec.links.publicUrl': 'links.publicUrl',
  'spec.links.ownHosts': 'links.ownHosts',
  'spec.links.codeLength': 'links.codeLength',
  'spec.links.reuseDeadCodes': 'links.reuseDeadCodes',
  'spec.links.schemes': 'links.schemes',
  'spec.links.idempotencyWindow': 'idempotency.windowMs',
  'spec.links.expiryInterval': 'expiry.collectIntervalMs',
  'spec.redirect.status': 'redirect.status',
  'spec.redirect.maxAgeSeconds': 'redirect.maxAgeSeconds',
  'spec.redirect.threads': 'redirect.threads',
  'spec.redirect.cacheSize': 'redirect.cacheBytes',
  'spec.redirect.leases': 'redirect.leases',
  'spec.redirect.maxConnections': 'redirect.maxConnections',
  'spec.limits.requestTimeout': 'request.timeoutMs',
  'spec.limits.idleTimeout': 'connections.idleTimeoutMs',
  'spec.limits.maxMessageSize': 'streams.maxMessageBytes',
  'spec.limits.maxStreamSize': 'streams.maxBytes',
  'spec.limits.streamsMinFreeSize': 'streams.minFreeBytes',
  'spec.limits.minFreeSize': 'data.minFreeBytes',
  'spec.limits.clockMaxJump': 'clock.maxJumpMs',
  'spec.limits.maxInflightSize': 'raft.maxInflightBytes',
  'spec.limits.maxUncommittedSize': 'raft.maxUncommittedBytes',
  'spec.limits.logEntries': 'raft.compactEntries',
  'spec.limits.logSize': 'raft.compactBytes',
  'spec.limits.snapshotBandwidth': 'snapshot.bytesPerSecond',
  'spec.limits.storeCacheSize': 'rocksdb.cacheBytes',
  'spec.limits.memtableSize': 'rocksdb.memtableBytes',
  'spec.shutdown.lameDuck': 'shutdown.lameDuckMs',
  'spec.shutdown.timeout': 'shutdown.timeoutMs',
  'spec.logLevel': 'log.level',
} as const;

/**
 * The options that release 0.1 lacks, with the first release that has them. Pods may run an older release than the operator, and a
 * node does not start on a file with an option that it does not know. So these options reach pods as environment
 * variables, which older releases ignore.
 */
export const optionReleases: Readonly<Partial<Record<string, string>>> = {
  'connections.idleTimeoutMs': '0.2',
  'links.publicUrl': '0.3',
  'redirect.leases': '0.2',
  'shards.streams': '0.2',
  'streams.eraseWithinMs': '0.2',
  'streams.maxMessageBytes': '0.2',
  'streams.maxBytes': '0.2',
  'streams.minFreeBytes': '0.2',
  'data.minFreeBytes': '0.2',
};
