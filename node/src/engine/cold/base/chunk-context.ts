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
import type { Pacing } from '../object-store/paced-source.ts';
import type { StoreClock } from '../object-store/store-clock.ts';
import type { Supersession } from '../object-store/supersession.ts';
import type { WorkObserver } from './background-work.ts';
import type { WatchedShard } from './shard-watch.ts';

/** Kinds of finished work, as the metrics count them. */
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
  /** Ages of the newest checkpoints of the shards that this node leads. */
  checkpointAges(agesMs: ReadonlyMap<ShardId, number>): void;
  /** Ages of the chunks in which deleted messages wait for a merge, of the shards that this node leads; 0: there are none. */
  deadMessageAges(agesMs: ReadonlyMap<ShardId, number>): void;
  /** For how long the oldest garbage of all shards has been old enough to be deleted; 0: none is. */
  garbageOverdue(overdueMs: number): void;
  /** A scrub has read every object again. */
  scrubbed(shards: readonly ShardScrub[]): void;
  /** The state of all shards that a round has read. */
  round(seen: { readonly shards: readonly WatchedShard[]; readonly ring: Ring; readonly placement: Placement }): void;
}

/** Declares what the background work on chunks can use, such as shards, RocksDB, the object store and metrics. */
export interface ChunkContext extends Pacing {
  readonly shards: Shards;
  /** RocksDB of this node: rows of sealed generations, and the directory of replicas. */
  readonly reader: KvReader;
  readonly objects: ObjectStore;
  readonly files: ChunkFiles;
  readonly peers: ChunkPeers;
  readonly self: NodeId;
  readonly codec: ChunkCodec;
  /** Must be asked before each step that writes to the object store or deletes there. */
  readonly supersession: Supersession;
  /** The time of the object store, against which the ages of its objects are measured. */
  readonly storeClock: StoreClock;
  readonly window: RetentionWindow;
  /** Returns whether the object store has passed its check. Until then nothing is written or deleted there. */
  readonly mayWrite: () => boolean;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly observer: ChunkObserver;
  /** Removes the copy of a chunk and everything that was cached of it. */
  readonly dropCopy: (name: string) => Promise<void>;
  /** Called when a new copy was stored and checked. */
  readonly copied: (name: string) => void;
  readonly onFatal: (error: unknown) => void;
}
