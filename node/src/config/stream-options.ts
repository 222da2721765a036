// SPDX-License-Identifier: Apache-2.0
import { dayMs } from '@shortlink/common/durations.ts';
import type { NodeOptionTable } from './node-option-spec.ts';

const mib = 2 ** 20;
const gib = 2 ** 30;
const tib = 2 ** 40;

/** Options for streams, and for the disk space reserved for links and keys. */
export const streamOptions = {
  'streams.maxBytes': {
    field: 'spec.limits.maxStreamSize',
    kind: 'bytes',
    default: tib,
    min: mib,
    max: 1024 * tib,
    help: 'Maximum size of a stream, excluding deleted and trimmed messages. Appends that would exceed it are rejected.',
  },
  'streams.maxMessageBytes': {
    field: 'spec.limits.maxMessageSize',
    kind: 'bytes',
    default: 256 * mib,
    min: mib,
    max: 16 * gib,
    help:
      'Maximum size of a stream message accepted by this node. The whole message is replicated through the shard’s ' +
      'Raft log. Messages in JSON streams are limited to 1MiB.',
  },
  'streams.minFreeBytes': {
    field: 'spec.limits.streamsMinFreeSize',
    kind: 'bytes',
    default: 0,
    min: 0,
    max: 1024 * tib,
    help:
      'When a node’s free disk space falls below this value, its shards reject stream appends to reserve space for ' +
      'links and keys. 0 means 10% of the disk, up to 5 GiB.',
  },
  'data.minFreeBytes': {
    field: 'spec.limits.minFreeSize',
    kind: 'bytes',
    default: 0,
    min: 0,
    max: 1024 * tib,
    help:
      'A shard rejects link and key writes unless a majority of its nodes have this much free disk space. Deletes ' +
      'are still accepted, and new replicas are placed on other nodes if possible. 0 means 3% of the disk, up to 1 ' +
      'GiB.',
  },
  'streams.eraseWithinMs': {
    field: 'spec.chunks.eraseWithin',
    kind: 'durationMs',
    derived:
      '30 days, or twice the sum of chunks.sealAfterMs, chunks.gcMinAgeMs and a configured backup.windowMs if that is longer',
    min: 4000,
    max: 10 * 365 * dayMs,
    help:
      'Deadline for erasing deleted, trimmed and expired stream messages, purged links and expired events from the object store. If necessary, the ' +
      'affected chunks are rewritten early.',
  },
} as const satisfies NodeOptionTable;
