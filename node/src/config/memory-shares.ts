// SPDX-License-Identifier: Apache-2.0
// Divides a node's memory limit among its heaps, caches, buffers and queues (ADR 0070).
//
// A fixed part of the limit is reserved for the program and the live objects of its threads, and each component gets a
// percentage of the rest. The percentages add up to more than 100, because queues are empty most of the time;
// `RequestMemory` rejects requests if too many of them fill at once. Without a limit, the components that always fill
// are sized as for 512 MiB, and those that grow only on demand get generous bounds.

const mib = 2 ** 20;
export const reservedBytes: number = 192 * mib;
const unbounded = Number.POSITIVE_INFINITY;

interface Share {
  readonly percent: number;
  readonly minMib: number;
  readonly maxMib: number;
  readonly withoutLimitMib: number;
}

/** The defaults of options. An explicit value takes precedence. */
export const optionShares = {
  'rocksdb.cacheBytes': { percent: 10, minMib: 4, maxMib: 4095, withoutLimitMib: 32 },
  'rocksdb.memtableBytes': { percent: 5, minMib: 4, maxMib: 32, withoutLimitMib: 16 },
  'redirect.cacheBytes': { percent: 10, minMib: 4, maxMib: 3072, withoutLimitMib: 32 },
  'chunks.blockCacheBytes': { percent: 5, minMib: 2, maxMib: 1024, withoutLimitMib: 16 },
  'chunks.tailCacheBytes': { percent: 25, minMib: 16, maxMib: 65_536, withoutLimitMib: 256 },
  'clicks.queueBytes': { percent: 1.25, minMib: 1, maxMib: 8, withoutLimitMib: 8 },
  'counters.maxBytes': { percent: 7.5, minMib: 4, maxMib: 64, withoutLimitMib: 64 },
  'raft.maxInflightBytes': { percent: 2.5, minMib: 4, maxMib: 16, withoutLimitMib: 16 },
  'raft.maxUncommittedBytes': { percent: 5, minMib: 8, maxMib: 64, withoutLimitMib: 64 },
} as const satisfies Record<string, Share>;

/** The sizes that have no option. */
export const internalShares = {
  /** V8's young generation on the main, engine and live threads, whose objects live for the duration of a write. */
  largeYoungBytes: { percent: 7.5, minMib: 6, maxMib: 96, withoutLimitMib: 24 },
  /** The young generation of each other thread. */
  smallYoungBytes: { percent: 3.75, minMib: 3, maxMib: 48, withoutLimitMib: 12 },
  /** The new buffers that a thread may allocate before it collects its young generation. */
  youngBufferBytes: { percent: 2.5, minMib: 4, maxMib: 64, withoutLimitMib: 16 },
  /** The garbage that the engine and live threads may each accumulate before a full collection. */
  headroomBytes: { percent: 15, minMib: 8, maxMib: 128, withoutLimitMib: 48 },
  /** The requests in progress on the API ports, and those on the live port. */
  requestBytes: { percent: 20, minMib: 8, maxMib: unbounded, withoutLimitMib: unbounded },
  /** The most that one request may need. The minimum is enough for any body that consists of few values. */
  largestRequestBytes: { percent: 75, minMib: 48, maxMib: unbounded, withoutLimitMib: unbounded },
  /** Each queue of messages: a shard's waiting writes, unacknowledged appends, and room events between threads. */
  queueBytes: { percent: 5, minMib: 8, maxMib: 32, withoutLimitMib: 32 },
  /** The output that a server holds for slow room subscribers or Redis clients. */
  outputBytes: { percent: 10, minMib: 8, maxMib: 128, withoutLimitMib: 128 },
  /** The newest log entries of each replica. */
  logCacheBytes: { percent: 0.625, minMib: 1, maxMib: 4, withoutLimitMib: 4 },
  /** The snapshots that are being received. */
  snapshotBytes: { percent: 5, minMib: 8, maxMib: 32, withoutLimitMib: 32 },
  /** The click statistics that are being computed. */
  clickQueryBytes: { percent: 20, minMib: 32, maxMib: 4096, withoutLimitMib: 4096 },
  /** The segments that a fold holds at a time. Once decoded, they can take ten times as much. */
  clickSliceBytes: { percent: 1.25, minMib: 2, maxMib: 16, withoutLimitMib: 16 },
  /** The counters by referrer of a report from the click index, and separately those by destination and rule. */
  clickIndexBytes: { percent: 10, minMib: 8, maxMib: 256, withoutLimitMib: 256 },
  /** The page cache of the search index while it scans a shard. */
  searchScanBytes: { percent: 5, minMib: 4, maxMib: 64, withoutLimitMib: 16 },
  /** The hosts of `links.blocklistFile`. The main thread and each redirect thread have a copy. */
  blocklistBytes: { percent: 5, minMib: 12, maxMib: 128, withoutLimitMib: 128 },
  /** The keys and values of all caches that the node owns. */
  cachesBytes: { percent: 40, minMib: 16, maxMib: unbounded, withoutLimitMib: unbounded },
  /** The watches of the live port, and its room subscribers. */
  watchesBytes: { percent: 40, minMib: 16, maxMib: unbounded, withoutLimitMib: unbounded },
} as const satisfies Record<string, Share>;

export type BudgetedOption = keyof typeof optionShares;

/** Describes an option's default for the reference page. */
export function describeShare(option: BudgetedOption): string {
  return `share of node.memoryBytes, otherwise ${optionShares[option].withoutLimitMib}MiB`;
}

/** `limitBytes` is 0 if there is no limit. */
export function sizesOf<Name extends string>(
  shares: Readonly<Record<Name, Share>>,
  limitBytes: number,
): Record<Name, number> {
  const sizeOf = ({ percent, minMib, maxMib, withoutLimitMib }: Share): number => {
    const shareMib = Math.floor(((limitBytes - reservedBytes) * percent) / 100 / mib);
    return (limitBytes === 0 ? withoutLimitMib : Math.min(maxMib, Math.max(minMib, shareMib))) * mib;
  };
  const sizes = Object.entries<Share>(shares).map(([name, share]) => [name, sizeOf(share)]);
  return Object.fromEntries(sizes) as Record<Name, number>;
}
