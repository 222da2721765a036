// SPDX-License-Identifier: Apache-2.0
// Delays the copy of a split or merge while the leaders of its sources fold their click segments. Otherwise, every target
// would decode all segments on the engine thread. Waiting is only an optimization, because the copy divides whatever
// remains, so it ends as soon as the folds stop making progress.
import type { Clock } from '@shortlink/common/clock.ts';
import type { Revision, ShardId } from '@shortlink/common/ids.ts';
import type { Resharding } from '../../core/cluster/cluster-map.ts';
import { oldestSegments } from '../../core/statemachine/reads/oldest-segments.ts';
import type { ShardCalls } from './shard-calls.ts';

const stalledMaxMs = 10_000;

export class FoldWait {
  readonly #calls: ShardCalls;
  readonly #clock: Clock;
  /** Segments with a later revision arrived during the wait, and do not prolong it. */
  readonly #revisions = new Map<ShardId, Revision>();
  #partitions = Infinity;
  #advancedAtMs = 0;
  #isOver = false;

  constructor(calls: ShardCalls, clock: Clock) {
    this.#calls = calls;
    this.#clock = clock;
  }

  /** @throws StepError */
  async isOver({ from, into }: Resharding): Promise<boolean> {
    if (this.#isOver) return true;
    // An earlier leader may have begun the copy.
    for (const { id } of into) if ((await this.#calls.stateOf(id)).fill?.length !== 0) return (this.#isOver = true);
    let partitions = 0;
    for (const shard of from) {
      const revision = this.#revisions.get(shard) ?? (await this.#calls.stateOf(shard)).revision;
      this.#revisions.set(shard, revision);
      const oldest = await oldestSegments(async (operation) => this.#calls.read(shard, operation));
      partitions += [...oldest.values()].filter((segment) => segment.revision <= revision).length;
    }
    if (partitions < this.#partitions) [this.#partitions, this.#advancedAtMs] = [partitions, this.#clock.monotonicMs()];
    return (this.#isOver = partitions === 0 || this.#clock.monotonicMs() - this.#advancedAtMs > stalledMaxMs);
  }
}
