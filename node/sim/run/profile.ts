// SPDX-License-Identifier: Apache-2.0
// Chooses the random settings of a simulation, such as the number of nodes and shards, and the faults that may occur.
import { options } from '../../src/config/options.ts';
import type { RingSettings } from '../../src/core/cluster/liveness.ts';
import type { SimRandom } from '../world/sim-random.ts';
import { chunkFaultNames } from './chunk-faults.ts';
import type { ChunkFaultName } from './chunk-faults.ts';
import { chunkProfileOf } from './chunk-profile.ts';
import type { ChunkProfile } from './chunk-profile.ts';
import type { Popularity } from './visitors.ts';

const nodeFaultNames = [
  'crash',
  'crash in a turn',
  'crash all',
  'graceful restart',
  'long stop',
  'disk failure',
  'disk full',
  'pause',
  'pause a thread',
  'isolate',
  'cut one way',
  'split',
  'bridge',
  'slow link',
  'lossy link',
  'break streams',
  'clock jump',
  'clock drift',
  'transfer leadership',
  'wipe',
  'add node',
  'remove node',
] as const;
export type FaultName =
  | (typeof nodeFaultNames)[number]
  | 'disconnect'
  | 'transfer without a gateway'
  | 'quick restarts'
  | 'wrong date'
  | 'correct the time'
  | RegionFaultName
  | ChunkFaultName;

export const regionFaultNames = ['cut regions', 'leader keeps only readers', 'move a shard'] as const;
export type RegionFaultName = (typeof regionFaultNames)[number];

export interface RegionProfile {
  readonly roundTripUs: number;
  /** True if the second region is also a home region. */
  readonly hasTwoHomes: boolean;
  readonly staleMaxMs?: number;
}

export interface Profile {
  /** If set, the initial nodes are in region eu. The spare nodes are in region us, and run from the start. */
  readonly regions?: RegionProfile | undefined;
  readonly founders: number;
  /** Number of additional nodes, which may join later. */
  readonly spares: number;
  readonly initialShards: number;
  readonly compactEntries: number;
  readonly compactBytes: number;
  readonly delayUs: { readonly least: number; readonly most: number };
  readonly snapshotCutChance: number;
  /** The faults that may occur in this run. Each run concentrates on a subset of all faults. */
  readonly faults: readonly FaultName[];
  /** The faults of the object store and of chunk copies. */
  readonly chunkFaults: readonly FaultName[];
  /** True if object store calls also fail occasionally between injected faults. */
  readonly hasFlakyStore: boolean;
  /** The mean time between two faults. */
  readonly faultEveryUs: number;
  /** True if faults begin immediately, so that they also affect cluster formation. */
  readonly faultsFromStart: boolean;
  readonly clients: number;
  readonly thinkMs: number;
  /** Clients switch to new keys after this many operations, so that each key's history stays short enough to check. */
  readonly operationsPerKeySet: number;
  readonly popularity: Popularity;
  readonly hasLargeCaches: boolean;
  /** True if clients also create expiring links. */
  readonly hasExpiringLinks: boolean;
  /** True if there are clients that write several keys in one request. */
  readonly hasKeyWriters: boolean;
  /** True if there are clients that add to series and read them. */
  readonly hasCounters: boolean;
  /** True if the audit log is on, with writers and a consumer. */
  readonly hasEvents: boolean;
  /** True if there are streams, with writers and readers. */
  readonly hasStreams: boolean;
  /** True if clients publish and subscribe to rooms. */
  readonly hasRooms: boolean;
  /** True if links are transferred and blocked. */
  readonly hasLinkOwners: boolean;
  /**
   * True if some clients accept stale reads. The reported age of a stale read is correct only if clocks do not jump.
   */
  readonly hasStaleReaders: boolean;
  /** True if there is a cache with clients. */
  readonly hasCacheUsers: boolean;
  /** The failure detection timeouts. Some runs shorten them, so that nodes are marked OUT and then rejoin. */
  readonly ring: RingSettings;
  /** True if an administrator splits and merges shards. */
  readonly hasSplits: boolean;
  /** Number of clients that watch links and keys. */
  readonly watchers: number;
  /**
   * True if an older release forms the cluster. Each initial node then needs a restart to support the newest feature
   * level.
   */
  readonly isUpgraded: boolean;
  /** If false, a quorum confirms every redirect. */
  readonly hasLeases: boolean;
  /** True if housekeeping runs at production intervals. Brief runs need shorter intervals. */
  readonly hasProductionTicks: boolean;
  /** The time limit of clients' requests. */
  readonly callTimeoutMs: number;
  /** True if an object is corrupted at the end of the run, and a scrub must repair it. */
  readonly isScrubbed: boolean;
  /** True if all machines are lost at the end, and the cluster is restored from the object store. */
  readonly isRebuilt: boolean;
  /** True if all volumes return to an earlier state before they are lost. Applies only to runs with `isRebuilt`. */
  readonly isRolledBack: boolean;
  /** True if one of three machines survives and its data is salvaged. Applies only to runs with `isRebuilt`. */
  readonly isSalvaged: boolean;
  /** True if a run with `isRebuilt` restores from a backup instead of the cluster's object store. */
  readonly isBackedUp: boolean;
  /** Undefined if there is no object store. */
  readonly chunks: ChunkProfile | undefined;
}

const usualRing: RingSettings = {
  suspectAfterMs: 5_000,
  downAfterMs: 15_000,
  outAfterMs: 600_000,
  brakePercent: 34,
};
const fastRing: RingSettings = { suspectAfterMs: 1_000, downAfterMs: 2_500, outAfterMs: 7_000, brakePercent: 34 };

export function profileOf(random: SimRandom): Profile {
  const founders = random.pick([3, 3, 3, 4, 5]);
  const all = random.chance(0.4);
  const hasStreams = random.split('streams').chance(0.3);
  const chunks = random.chance(0.85) ? chunkProfileOf(random) : undefined;
  const some = <T>(names: readonly T[], least: number, most: number): readonly T[] =>
    all ? names : random.shuffle(names).slice(0, random.between(least, most));
  return {
    founders,
    spares: founders === 5 ? 1 : 2,
    initialShards: random.between(1, 4),
    compactEntries: random.pick([10, 30, 200]),
    compactBytes: random.split('log bytes').pick([8 * 1024, 64 * 1024, 1024 * 1024]),
    delayUs: random.pick([
      { least: 50, most: 500 },
      { least: 100, most: 5_000 },
      { least: 1_000, most: 60_000 },
    ]),
    snapshotCutChance: random.pick([0, 0.1, 0.3]),
    faults: [
      'crash in a turn',
      ...some(nodeFaultNames, 3, 8),
      ...(random.split('cut off').chance(0.3) ? (['disconnect'] as const) : []),
      ...(random.split('quick restarts').chance(0.3) ? (['quick restarts'] as const) : []),
    ],
    chunkFaults: chunks === undefined ? [] : some(chunkFaultNames, 2, chunkFaultNames.length),
    hasFlakyStore: true,
    faultEveryUs: random.pick([800_000, 2_000_000, 4_000_000]),
    faultsFromStart: random.chance(0.4),
    clients: random.between(3, 8),
    thinkMs: random.pick([150, 300, 600]),
    operationsPerKeySet: 150,
    popularity: random.split('popularity').pick([
      { links: 3, editEveryUs: 250_000, visitEveryUs: 40_000 },
      { links: 12, editEveryUs: 2_000_000, visitEveryUs: 40_000 },
    ]),
    hasLargeCaches: random.split('caches').chance(0.3),
    hasExpiringLinks: random.split('expiry').chance(0.2),
    watchers: random.split('watchers').pick([0, 0, 2]),
    hasKeyWriters: random.split('key writers').chance(0.3),
    hasCounters: random.split('counters').chance(0.4),
    hasEvents: random.split('events').chance(0.4),
    hasStreams,
    hasRooms: random.split('rooms').chance(0.3),
    hasLinkOwners: random.split('link owners').chance(0.4),
    hasSplits: false,
    hasStaleReaders: random.split('stale readers').chance(0.5),
    hasCacheUsers: random.split('cache users').chance(0.25),
    ring: random.pick([usualRing, fastRing, fastRing]),
    isUpgraded: random.split('upgrade').chance(0.3),
    hasLeases: random.split('leases').chance(0.8),
    hasProductionTicks: false,
    callTimeoutMs: 3_000,
    isScrubbed: random.split('scrub').chance(0.4),
    isRebuilt: random.split('rebuild').chance(0.25),
    isRolledBack: random.split('rollback').chance(0.5),
    isSalvaged: random.split('salvage').chance(0.7),
    isBackedUp: random.split('backup').chance(0.3),
    chunks,
  };
}

/**
 * Enables what most coverage marks depend on: every fault, streams, chunks, snapshots and changes of the ring. The load
 * is light, so that a few short runs reach most marks.
 */
export function withBroadCoverage(profile: Profile, random: SimRandom): Profile {
  const chunks = profile.chunks ?? chunkProfileOf(random.split('broad coverage'));
  return {
    ...profile,
    founders: 3,
    spares: 2,
    initialShards: 2,
    hasLeases: true,
    compactEntries: 10,
    faults: [...new Set([...nodeFaultNames, ...profile.faults])],
    chunkFaults: chunkFaultNames,
    // At a low bandwidth, a single split can take longer than all other seeds together.
    chunks: { ...chunks, settings: { ...chunks.settings, bytesPerSecond: 1_000_000 } },
    faultEveryUs: 2_000_000,
    faultsFromStart: false,
    ring: fastRing,
    hasStreams: true,
    clients: 3,
    thinkMs: 600,
    popularity: { links: 3, editEveryUs: 1_000_000, visitEveryUs: 150_000 },
  };
}

/** Spreads a cluster over two regions. Such runs neither add nor remove nodes, and skip the restore. */
export function withRegions(profile: Profile, random: SimRandom): Profile {
  const own = random.split('regions');
  const hasTwoHomes = own.chance(0.5);
  const faults = profile.faults.filter((name) => name !== 'add node' && name !== 'remove node');
  return {
    ...profile,
    founders: 3,
    spares: hasTwoHomes ? 3 : own.between(1, 3),
    regions: { roundTripUs: own.pick([80_000, 250_000, 300_000]), hasTwoHomes },
    faults: [...faults, ...regionFaultNames],
    faultsFromStart: false,
    hasLeases: true,
    isRebuilt: false,
  };
}

/**
 * Returns true if a run tolerates these clock offsets. Unless a majority of clocks are correct, links and messages can
 * expire at the wrong time (docs/guarantees.md). The checkers would report that as a violation.
 */
export function allowsClocks(
  { hasExpiringLinks, hasStreams, founders }: Profile,
  offsetsMs: readonly number[],
): boolean {
  const wrong = offsetsMs.filter((offsetMs) => Math.abs(offsetMs) > options['clock.maxJumpMs'].default);
  return !(hasExpiringLinks || hasStreams) || 2 * wrong.length < founders;
}
