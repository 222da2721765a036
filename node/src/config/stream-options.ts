// SPDX-License-Identifier: Apache-2.0
import type { OptionTable } from '@shortlink/common/options.ts';

const mib = 2 ** 20;
const gib = 2 ** 30;
const tib = 2 ** 40;
const dayMs = 24 * 60 * 60_000;

/** Options of streams, and of the room on disks that is kept for links and keys. */
export const streamOptions = {
  'streams.maxBytes': {
    kind: 'bytes',
    default: tib,
    min: mib,
    max: 1024 * tib,
    help: 'What one stream may hold. An append that would pass it is refused. What was deleted or cut off does not count.',
  },
  'streams.maxMessageBytes': {
    kind: 'bytes',
    default: 256 * mib,
    min: mib,
    max: 16 * gib,
    help: 'Largest message that this node takes for a stream. Every byte of it goes through the log of its shard. Messages of JSON streams have at most 1MiB.',
  },
  'streams.minFreeBytes': {
    kind: 'bytes',
    default: 0,
    min: 0,
    max: 1024 * tib,
    help: 'When less space is free on the disk of a node, its shards take no more messages of streams, so that links and keys have the rest. 0: a tenth of the disk, at most 5 GiB.',
  },
  'data.minFreeBytes': {
    kind: 'bytes',
    default: 0,
    min: 0,
    max: 1024 * tib,
    help: 'When less space is free on the disks of so many nodes of a shard that the others are no majority, it takes no more links and keys either. Whatever deletes goes on. New replicas go to other nodes, if they can. 0: 3 % of the disk, at most 1 GiB.',
  },
  'streams.eraseWithinMs': {
    kind: 'durationMs',
    derived: '30 days, or twice the sum of chunks.sealAfterMs and chunks.gcMinAgeMs if that is longer',
    min: 4000,
    max: 10 * 365 * dayMs,
    help: 'Time in which messages that were deleted from a stream, cut off, or passed one of its limits are erased from all objects of the bucket. Chunks that have some are merged for it, if no merge was due.',
  },
} as const satisfies OptionTable;
