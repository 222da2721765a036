// SPDX-License-Identifier: Apache-2.0
import { dayMs, hourMs, minuteMs } from '@shortlink/common/durations.ts';
import { describeShare } from './memory-shares.ts';
import type { NodeOptionTable } from './node-option-spec.ts';

const kib = 2 ** 10;
const mib = 2 ** 20;
const gib = 2 ** 30;

/**
 * Options that control when rows are uploaded as chunks, and how much chunk data nodes keep locally. They require
 * `objectStore.url`.
 */
export const chunkOptions = {
  'chunks.sealAfterBytes': {
    field: 'spec.chunks.sealAfterSize',
    kind: 'bytes',
    default: 256 * mib,
    min: 4 * kib,
    max: 8 * gib,
    help: 'Seal and upload a shard’s active generation when it reaches this size.',
  },
  'chunks.sealAfterMs': {
    field: 'spec.chunks.sealAfter',
    kind: 'durationMs',
    default: dayMs,
    min: 1000,
    max: 365 * dayMs,
    help: 'Seal and upload a shard’s active generation when its oldest row reaches this age.',
  },
  'chunks.drainUploadMs': {
    field: 'spec.chunks.drainUploadTimeout',
    kind: 'durationMs',
    default: 5 * minuteMs,
    min: 0,
    max: dayMs,
    help:
      'Maximum time to wait for a departing node’s shards to upload their hot data before moving its replicas, so ' +
      'that there is less to move. 0 disables the wait.',
  },
  'chunks.maxHotBytes': {
    field: 'spec.chunks.maxHotSize',
    kind: 'bytes',
    derived: '24 times chunks.sealAfterBytes',
    min: 4 * kib,
    max: 1024 * gib,
    help:
      'Reject writes as overloaded when a shard’s hot tier reaches this size and 16 of its generations are waiting ' +
      'for the object store.',
  },
  'chunks.checkpointEveryMs': {
    field: 'spec.chunks.checkpointInterval',
    kind: 'durationMs',
    default: 60_000,
    min: 100,
    max: dayMs,
    help:
      'Interval between checkpoints of a shard. A checkpoint copies rows that are not yet in chunks to the object ' +
      'store. If all nodes are lost, only writes since the last checkpoint are lost.',
  },
  'chunks.redundancy': {
    field: 'spec.chunks.redundancy',
    kind: 'int',
    default: 2,
    min: 1,
    max: 16,
    unit: 'nodes',
    help:
      'Number of nodes that keep a local copy of each chunk, in different zones if possible. Local copies speed up ' +
      'reads and keep them available during an object store outage.',
  },
  'chunks.maxCandidates': {
    field: 'spec.chunks.maxCandidates',
    kind: 'int',
    default: 6,
    min: 2,
    max: 64,
    unit: 'chunks',
    help:
      'Maximum number of chunks that one key lookup may read. A lower value makes lookups of missing keys cheaper ' +
      'but increases write amplification.',
  },
  'chunks.mergeTargetBytes': {
    field: 'spec.chunks.mergeTargetSize',
    kind: 'bytes',
    default: 256 * mib,
    min: 64 * kib,
    max: 8 * gib,
    help: 'Target size of the chunks that a merge produces.',
  },
  'chunks.gcMinAgeMs': {
    field: 'spec.chunks.gcMinAge',
    kind: 'durationMs',
    default: hourMs,
    min: 1000,
    max: 365 * dayMs,
    help: 'How long an unused object is kept in the object store, so that reads and backups in progress can finish.',
  },
  'chunks.orphanMinAgeMs': {
    field: 'spec.chunks.orphanMinAge',
    kind: 'durationMs',
    default: 25 * hourMs,
    min: 1000,
    max: 365 * dayMs,
    help:
      'Minimum age, by the object store’s clock, before an object that was never recorded as a chunk is deleted or ' +
      'an incomplete upload is aborted. Must exceed the longest upload plus a margin for clock skew.',
  },
  'chunks.bytesPerSecond': {
    field: 'spec.chunks.bandwidth',
    kind: 'bytes',
    default: 32 * mib,
    min: 64 * kib,
    max: 16 * gib,
    unit: 'bytes/s',
    help: 'Rate limit for copying and verifying chunks on each node. Reserves disk and network bandwidth for Raft.',
  },
  'chunks.tailCacheBytes': {
    field: 'spec.chunks.tailCacheSize',
    kind: 'bytes',
    derived: describeShare('chunks.tailCacheBytes'),
    min: mib,
    max: 64 * gib,
    help: 'Memory for the indexes and filters of chunks. Only the top level of each index must fit; the rest saves reads.',
  },
  'chunks.blockCacheBytes': {
    field: 'spec.chunks.blockCacheSize',
    kind: 'bytes',
    derived: describeShare('chunks.blockCacheBytes'),
    min: mib,
    max: 64 * gib,
    help:
      'Memory for caching recently read chunk blocks. Blocks for lists and custom codes are further limited to half ' +
      'of the thread’s Node.js heap or 3GiB, whichever is less.',
  },
  'chunks.diskCacheBytes': {
    field: 'spec.chunks.diskCacheSize',
    kind: 'bytes',
    default: gib,
    min: 0,
    max: 64 * gib,
    help:
      'Disk space for caching chunks that have no local copy. The cache is cleared at startup, and when free space ' +
      'approaches 1 GiB or streams.minFreeBytes. 0 disables the cache.',
  },
} as const satisfies NodeOptionTable;
