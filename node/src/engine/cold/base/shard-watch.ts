// SPDX-License-Identifier: Apache-2.0
// Caches every shard's lifecycle state: its generations, chunks and garbage. A round reads only the shards that are
// likely to have changed: those with work in progress, those whose local replica has applied an entry, and a few of the
// shards without a local replica, in turn. A shard's records are fetched only if they have changed. Until then they
// remain the same object, which lets planners cache their results.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { isBeingDivided, liveShards } from '../../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import type { LifecycleRecords, LifecycleView } from '../../../core/lifecycle/view.ts';
import type { Clock } from '../../../ports/clock.ts';
import { readWithin } from '../../../ports/deadline.ts';
import type { Shards } from '../../../ports/shards.ts';

export interface WatchedShard {
  readonly shard: ShardId;
  readonly view: LifecycleView;
  readonly records: LifecycleRecords;
}

interface WatchTools {
  readonly shards: Pick<Shards, 'map' | 'read'>;
  readonly clock: Clock;
}

/** The circumstances of the read that last found a shard idle. */
interface IdleRead {
  readonly atMs: number;
  readonly mapEpoch: number;
  /** Undefined without a local replica. */
  readonly appliedIndex: number | undefined;
}

const readTimeoutMs = 3000;
/** Every shard is read at least this often, because even a local replica may have stopped following its leader. */
const idleMaxMs = 5000;
const idleRemoteReadsPerRound = 4;
/** A shard is about to be sealed if this many times its growth since the last read would fill its generation. */
const growthMargin = 8;

export class ShardWatch {
  readonly #tools: WatchTools;
  readonly #sealAfterBytes: number;
  readonly #seenByShard = new Map<ShardId, WatchedShard>();
  /** The least recently read shard comes first. */
  readonly #idle = new Map<ShardId, IdleRead>();
  #shardCount = 0;

  constructor(tools: WatchTools, sealAfterBytes = Infinity) {
    this.#tools = tools;
    this.#sealAfterBytes = sealAfterBytes;
  }

  /**
   * Returns every shard's lifecycle, given the applied index of each local replica. Shards that do not respond are
   * omitted, so that no decision is based on a state of unknown age.
   */
  async refresh(appliedIndexes: ReadonlyMap<ShardId, number> = new Map()): Promise<readonly WatchedShard[]> {
    const map = this.#tools.shards.map();
    if (map === undefined) return [];
    const ids = new Set(liveShards(map).map(({ id }) => id));
    this.#shardCount = ids.size;
    for (const shard of this.#seenByShard.keys()) if (!ids.has(shard)) this.#seenByShard.delete(shard);
    this.#expireDue(map, appliedIndexes);
    const atMs = this.#tools.clock.monotonicMs();
    const seen = await Promise.all(
      [...ids].map(async (shard) =>
        this.#idle.has(shard)
          ? this.#seenByShard.get(shard)
          : this.#refreshShard(shard, { atMs, mapEpoch: map.epoch, appliedIndex: appliedIndexes.get(shard) }),
      ),
    );
    return seen.filter((one) => one !== undefined);
  }

  /** Makes the next round read a shard, because this node has changed it. */
  expire(shard: ShardId): void {
    this.#idle.delete(shard);
  }

  /** True if no shard's records have just changed, and no upload, merge or split is imminent or in progress. */
  get isIdle(): boolean {
    return this.#shardCount > 0 && this.#idle.size === this.#shardCount;
  }

  /** The most recently read lifecycles, regardless of their age. */
  get latest(): readonly WatchedShard[] {
    return [...this.#seenByShard.values()];
  }

  #expireDue(map: ClusterMap, appliedIndexes: ReadonlyMap<ShardId, number>): void {
    const nowMs = this.#tools.clock.monotonicMs();
    let remoteShards = 0;
    for (const [shard, { atMs, mapEpoch, appliedIndex }] of this.#idle) {
      const hasTurn = appliedIndex === undefined && ++remoteShards <= idleRemoteReadsPerRound;
      const hasChanged = mapEpoch !== map.epoch || appliedIndex !== appliedIndexes.get(shard);
      if (hasTurn || hasChanged || isBeingDivided(map, shard) || nowMs - atMs >= idleMaxMs) this.expire(shard);
    }
  }

  async #refreshShard(shard: ShardId, read: IdleRead): Promise<WatchedShard | undefined> {
    const before = this.#seenByShard.get(shard);
    // A stale read from any replica is enough, because every step is validated again when it is applied.
    const knownVersion = before?.view.lifecycleVersion ?? 0;
    const view = await this.#read(shard, knownVersion);
    if (view === undefined) return undefined;
    const records = view.records ?? (knownVersion === view.lifecycleVersion ? (before?.records ?? empty) : undefined);
    if (records === undefined) return undefined;
    const seen = { shard, view, records };
    this.#seenByShard.set(shard, seen);
    if (before !== undefined && isIdle(seen, before.view, this.#sealAfterBytes)) this.#idle.set(shard, read);
    return seen;
  }

  async #read(shard: ShardId, knownVersion: number): Promise<LifecycleView | undefined> {
    try {
      const options = readWithin(this.#tools.clock, readTimeoutMs, 'stale');
      const [result] = await this.#tools.shards.read(shard, [{ type: 'lifecycle', knownVersion }], options);
      return result?.kind === 'lifecycle' ? result.view : undefined;
    } catch (error) {
      if (error instanceof ServiceError) return undefined;
      throw error;
    }
  }
}

function isIdle({ view, records }: WatchedShard, before: LifecycleView, sealAfterBytes: number): boolean {
  const [active, ...sealed] = view.generations;
  const bytes = active?.bytes ?? 0;
  const growthBytes = bytes - (before.generations[0]?.bytes ?? 0);
  return (
    view.lifecycleVersion === before.lifecycleVersion &&
    bytes + growthMargin * growthBytes < sealAfterBytes &&
    sealed.length === 0 &&
    records.merge === undefined &&
    view.division === undefined
  );
}

const empty: LifecycleRecords = { generations: [], chunks: [], garbage: [] };
