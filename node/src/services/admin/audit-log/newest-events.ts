// SPDX-License-Identifier: Apache-2.0
// Tracks the position of each shard's newest event, so that any number of polling consumers read only the shards that
// have new events. A local replica is read only after it has applied an entry, and other shards are read without a
// quorum. An outdated position delays events but loses none, because a cursor does not advance in a skipped shard.
import { compareBytes } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { ReplicaStatus } from '../../../ports/admin.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { newestPosition } from './link-events.ts';

interface Newest {
  readonly position: Uint8Array;
  /** Undefined without a local replica. */
  readonly appliedIndex: number | undefined;
  readonly confirmedAtMs: number;
}

/** How often a quorum confirms each position. It bounds the delay that a disconnected replica can cause. */
const confirmEveryMs = 10_000;

export class NewestEvents {
  readonly #tools: Pick<ServiceDependencies, 'shards' | 'clock'>;
  #byShard: ReadonlyMap<ShardId, Newest | undefined> = new Map();

  constructor(tools: Pick<ServiceDependencies, 'shards' | 'clock'>) {
    this.#tools = tools;
  }

  /** Returns an empty position if the shard has no events, and undefined if it could not be read. */
  positionIn(shard: ShardId): Uint8Array | undefined {
    return this.#byShard.get(shard)?.position;
  }

  async refresh(replicas: readonly ReplicaStatus[], options: CallOptions): Promise<void> {
    const applied = new Map(replicas.map(({ shard, appliedIndex }) => [shard, appliedIndex]));
    const reads = currentMap(this.#tools.shards).shards.map(
      async ({ id }) => [id, await this.#read(id, applied.get(id), options)] as const,
    );
    this.#byShard = new Map(await Promise.all(reads));
  }

  async #read(shard: ShardId, appliedIndex: number | undefined, options: CallOptions): Promise<Newest | undefined> {
    const nowMs = this.#tools.clock.monotonicMs();
    const known = this.#byShard.get(shard);
    const isConfirmed = known !== undefined && nowMs - known.confirmedAtMs < confirmEveryMs;
    if (isConfirmed && appliedIndex !== undefined && appliedIndex === known.appliedIndex) return known;
    try {
      const read = await newestPosition(this.#tools.shards, shard, options, isConfirmed ? 'stale' : 'linearizable');
      // A replica that lags must not hide events that an earlier read has found.
      const position = isConfirmed && compareBytes(known.position, read) > 0 ? known.position : read;
      return { position, appliedIndex, confirmedAtMs: isConfirmed ? known.confirmedAtMs : nowMs };
    } catch (error) {
      if (error instanceof ServiceError) return undefined;
      throw error;
    }
  }
}
