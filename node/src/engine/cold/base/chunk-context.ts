// SPDX-License-Identifier: Apache-2.0
import type { ShardId, NodeId } from '@shortlink/common/ids.ts';
import type { RetentionWindow } from '../../../core/backup/retention-window.ts';
import type { ChunkCodec } from '../../../core/chunk/format/chunk-codec.ts';
import type { Placement } from '../../../core/lifecycle/types.ts';
import type { Ring } from '../../../core/placement/ring.ts';
import type { ChunkFiles } from '../../../ports/chunk-files.ts';
import type { ShardScrub } from '../../../ports/chunk-maintenance.ts';
import type { ChunkPeers } from '../../../ports/chunk-peers.ts';
import type { Clock, Timers } from '../../../ports/clock.ts';
import type { KvReader } from '../../../ports/kv-engine.ts';
import type { ObjectStore } from '../../../ports/object-store.ts';
import type { Random } from '../../../ports/random.ts';
import type { Shards } from '../../../ports/shards.ts';
import type { HistoryGuard } from '../object-store/history-guard.ts';
import type { Pacing } from '../object-store/paced-source.ts';
import type { StoreClock } from '../object-store/store-clock.ts';
import type { Supersession } from '../object-store/supersession.ts';
import type { WorkObserver } from './background-work.ts';
import type { WatchedShard } from './shard-watch.ts';

/** The events that the chunk metrics count. */
export type ChunkEvent =
  | 'digested'
  | 'exported'
  | 'exportLost'
  | 'readBack'
  | 'corrupt'
  | 'fetched'
  | 'merged'
  | 'mergeVerified'
  | 'mergeAbandoned'
  | 'collected'
  | 'orphanDeleted'
  | 'repaired'
  | 'diskFull'
  | 'dropped'
  | 'manifestPublished'
  | 'checkpointTaken'
  | 'garbageDeleted';

export interface ChunkObserver extends WorkObserver {
  count(event: ChunkEvent, bytes?: number): void;
  /** Reports the age of the newest checkpoint of each shard that this node leads. */
  checkpointAges(agesMs: ReadonlyMap<ShardId, number>): void;
  /**
   * For each shard that this node leads, reports the age of the oldest chunk with deleted messages awaiting erasure (0
   * if there is none).
   */
  deadMessageAges(agesMs: ReadonlyMap<ShardId, number>): void;
  /**
   * Reports how long the oldest garbage in any shard has been eligible for deletion, or 0 if no garbage is eligible.
   */
  garbageOverdue(overdueMs: number): void;
  /** Reports the results of a completed scrub. */
  scrubbed(shards: readonly ShardScrub[]): void;
  /** Reports the state of all shards that a round has read. */
  round(seen: { readonly shards: readonly WatchedShard[]; readonly ring: Ring; readonly placement: Placement }): void;
}

/** The dependencies of background chunk tasks, such as shards, RocksDB, the object store and metrics. */
export interface ChunkContext extends Pacing {
  /** Like `yieldThread`, but never pauses for other threads. A split must not slow down when its shard is busiest. */
  readonly yieldBriefly?: (() => Promise<void>) | undefined;
  readonly shards: Shards;
  /** This node's RocksDB, for the rows of sealed generations and the replica directory. */
  readonly reader: KvReader;
  readonly objects: ObjectStore;
  /** Undefined without a backup store. @throws ObjectStoreError */
  readonly openBackupStore?: (() => Promise<ObjectStore>) | undefined;
  readonly files: ChunkFiles;
  readonly peers: ChunkPeers;
  readonly self: NodeId;
  readonly codec: ChunkCodec;
  /** Must be checked before each upload of rows, whose random name cannot affect another history. */
  readonly supersession: Supersession;
  /** Must be checked before each step that stores a document or deletes an object. It includes `supersession`. */
  readonly history: HistoryGuard;
  /** The object store's clock, which is used to measure the age of objects. */
  readonly storeClock: StoreClock;
  readonly window: RetentionWindow;
  /** Returns whether the object store has passed its startup checks. Nothing may be written or deleted until it has. */
  readonly mayWrite: () => boolean;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly observer: ChunkObserver;
  /** Deletes the local copy of a chunk, and evicts the chunk from all caches. */
  readonly dropCopy: (name: string) => Promise<void>;
  /** Called after a new copy has been stored and verified. */
  readonly copied: (name: string) => void;
  readonly onFatal: (error: unknown) => void;
}
