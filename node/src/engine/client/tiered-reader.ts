// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { ColdOverlay, coldRoundsMax } from '../../core/statemachine/reads/base/cold-overlay.ts';
import type { ReadOp, ReadResult } from '../../core/statemachine/reads/base/reads.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ColdTier } from '../../ports/cold-tier.ts';
import type { KvReader } from '../../ports/kv-engine.ts';
import type { ReadView } from '../contract/engine-api.ts';
import { readLocally } from './local-reads.ts';

export interface TieredReadOptions {
  readonly deadlineMs: number;
  /** Returns the result `cold` instead of performing a chunk lookup. */
  readonly isHot?: boolean | undefined;
}

/** Reads links and keys from the local RocksDB, and from chunks for the rows that RocksDB lacks. */
export class TieredReader {
  readonly #kv: KvReader;
  readonly #coldTier: ColdTier;
  readonly #clock: Clock;

  constructor(kv: KvReader, coldTier: ColdTier, clock: Clock) {
    this.#kv = kv;
    this.#coldTier = coldTier;
    this.#clock = clock;
  }

  /**
   * Executes reads under one view. Resolves with undefined if the view is stale.
   * @throws ServiceError of kind `unavailable` if a tier that may hold a key cannot be read. Such a key is never
   * reported as not found.
   */
  async read(
    shard: ShardId,
    view: ReadView,
    operations: readonly ReadOp[],
    { deadlineMs, isHot }: TieredReadOptions,
  ): Promise<readonly ReadResult[] | undefined> {
    const cold = view.chunkSetVersion === 0 ? undefined : new ColdOverlay();
    for (let round = 0; round <= coldRoundsMax; round++) {
      const read = readLocally(this.#kv, { shard, view, cold, isHot }, operations);
      if (read.kind === 'results') return read.results;
      if (read.kind === 'stale') return undefined;
      const query = { shard, slot: view.slot, version: view.chunkSetVersion, needs: read.needs };
      const response = await this.#coldTier.query(query, deadlineMs - this.#clock.monotonicMs());
      if (response.kind === 'stale') return undefined;
      if (response.kind === 'unavailable') throw new ServiceError('unavailable', response.message);
      cold?.add(read.needs, response.found);
    }
    throw new ServiceError('unavailable', 'the read exceeds the per-request limit on cold rows');
  }
}
