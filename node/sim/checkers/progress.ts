// SPDX-License-Identifier: Apache-2.0
// Checks that long work ends, without limiting its duration, which depends on the amount of data and the bandwidth.
//
// The work must keep advancing, and may advance only in ways that cannot continue forever: a division moves forward
// through a bounded number of passes, and an erasure removes a purged link within a bounded number of merges.
import { compareBytes } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { Division } from '../../src/core/lifecycle/division.ts';
import { verifiedSteps } from '../../src/core/lifecycle/merge-rules.ts';
import type { LifecycleRecords } from '../../src/core/lifecycle/view.ts';

const second = 1_000_000;

/** A split may wait ten minutes for a lost node to become OUT, and is abandoned after five more without progress. */
const divisionStallUs = 900 * second;
/** A further pass needs more than 8 MiB of new chunks, which no run writes, so only a first and a last one remain. */
const passesMax = 2;

/** Covers a failed step and the turns of two verifiers. */
const erasureStallUs = 300 * second;
/** Besides one rewrite of each chunk: the merge that was already running, and those that are due for other reasons. */
const otherMergesMax = 8;

/** Follows the targets of one split that divides chunks. */
export class DivisionProgress {
  readonly #targets = new Map<ShardId, { readonly division: Division; readonly passes: number }>();
  #advancedAtUs: number;

  constructor(nowUs: number) {
    this.#advancedAtUs = nowUs;
  }

  /** Returns why the split will not end, if that has become evident. */
  problem(nowUs: number, divisions: ReadonlyMap<ShardId, Division>): string | undefined {
    for (const [shard, division] of divisions) {
      const before = this.#targets.get(shard);
      if (before !== undefined && !isBeyond(division, before.division)) continue;
      const isNewPass = division.pass.lastGeneration !== before?.division.pass.lastGeneration;
      const passes = (before?.passes ?? 0) + Number(isNewPass);
      if (passes > passesMax) return `shard ${shard} has begun more than ${passesMax} passes`;
      this.#targets.set(shard, { division, passes });
      this.#advancedAtUs = nowUs;
    }
    if (nowUs - this.#advancedAtUs <= divisionStallUs) return undefined;
    return `no target has advanced for ${divisionStallUs / second} simulated seconds`;
  }
}

function isBeyond({ pass, place }: Division, before: Division): boolean {
  if (pass.lastGeneration !== before.pass.lastGeneration) return pass.lastGeneration > before.pass.lastGeneration;
  return before.place !== undefined && (place === undefined || compareBytes(place, before.place) > 0);
}

export interface ErasureState {
  /** The number of purged links that are still in chunks. */
  readonly remaining: number;
  readonly shards: ReadonlyMap<ShardId, Pick<LifecycleRecords, 'merge' | 'chunks'>>;
  /** The names of the chunk objects in the bucket, which include the outputs that a merge has written so far. */
  readonly objects: readonly string[];
}

/** Follows the merges that erase purged links, after all writes have ended. */
export class ErasureProgress {
  readonly #seenSteps = new Set<string>();
  /** The IDs of each shard's merges since a purged link was last erased, and their limit for its chunks at that time. */
  readonly #merges = new Map<ShardId, { readonly ids: Set<number>; readonly max: number }>();
  #leastRemaining = Infinity;
  #advancedAtUs = 0;

  /** Returns why the erasure will not end, if that has become evident. */
  problem(nowUs: number, { remaining, shards, objects }: ErasureState): string | undefined {
    if (remaining < this.#leastRemaining) {
      this.#leastRemaining = remaining;
      this.#merges.clear();
    }
    const steps = [`${this.#leastRemaining} remain`, ...objects];
    for (const [shard, { merge, chunks }] of shards) {
      if (merge === undefined) continue;
      const { ids, max } = this.#merges.get(shard) ?? { ids: new Set<number>(), max: chunks.length + otherMergesMax };
      this.#merges.set(shard, { ids: ids.add(merge.id), max });
      if (ids.size > max) return `shard ${shard} has begun ${ids.size} merges without erasing a link`;
      const copies = merge.result?.outputs.flatMap(({ holders }) => holders).length;
      steps.push(`merge ${merge.id} of ${shard}: ${copies} copies, ${verifiedSteps(merge)} verified`);
    }
    if (steps.some((step) => !this.#seenSteps.has(step))) this.#advancedAtUs = nowUs;
    for (const step of steps) this.#seenSteps.add(step);
    if (nowUs - this.#advancedAtUs <= erasureStallUs) return undefined;
    return `no merge has advanced for ${erasureStallUs / second} simulated seconds`;
  }
}
