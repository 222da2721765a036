// SPDX-License-Identifier: Apache-2.0
import { problemIf } from '@shortlink/common/admin/health-states.ts';
import type { HealthProblem } from '@shortlink/common/admin/health-states.ts';
import type { ChunkRecord } from '../../../core/lifecycle/types.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { damageOfBytes } from '../../recovery/backup/damage.ts';
import type { ChunkContext } from '../base/chunk-context.ts';
import type { WatchedShard } from '../base/shard-watch.ts';
import { checkObjectBytes, passes } from '../object-store/verify-object.ts';
import { copySource } from './nearest-source.ts';

interface Suspect {
  reason?: 'ChunkUnreadable' | 'ChunkObjectDamaged' | undefined;
  /** The monotonic time of the last check. */
  checkedAtMs: number;
  intervalMs: number;
}

/** A check reads the whole chunk, so one that is still served is checked rarely. */
const recheckMs = { urgent: 60_000, served: 3_600_000 };

/**
 * Reports the chunks whose objects are missing or corrupt, and whether a reachable node still has an intact copy. Reads,
 * downloads, listings and scrubs name the chunks that appear damaged. Each is checked until its object is intact or has
 * been replaced, so a repair on any node clears the problem.
 */
export class UnreadableChunks {
  readonly #context: ChunkContext;
  readonly #suspects = new Map<string, Suspect>();
  #isChecking = false;

  constructor(context: ChunkContext) {
    this.#context = context;
  }

  get problems(): readonly HealthProblem[] {
    const problem = (reason: NonNullable<Suspect['reason']>, text: string): readonly HealthProblem[] => {
      const [first, ...others] = [...this.#suspects].filter(([, one]) => one.reason === reason).map(([name]) => name);
      const more = others.length === 0 ? '' : ` and ${others.length} more`;
      return problemIf(reason, first && `${text} ${first}${more}; run "shortlink chunk scrub --repair"`);
    };
    return [
      ...problem('ChunkUnreadable', 'neither a node nor the object store has an intact copy of chunk'),
      ...problem('ChunkObjectDamaged', 'the object store has no intact copy of chunk'),
    ];
  }

  suspect(name: string): void {
    const known = this.#suspects.get(name);
    if (known === undefined) this.#suspects.set(name, { checkedAtMs: -Infinity, intervalMs: recheckMs.urgent });
    else known.intervalMs = recheckMs.urgent;
  }

  /** Checks a suspected chunk again in the next round, because it may have become readable. */
  recheck(name: string): void {
    const known = this.#suspects.get(name);
    if (known !== undefined) known.checkedAtMs = -Infinity;
  }

  clear(name: string): void {
    this.#suspects.delete(name);
  }

  /** Starts the checks that are due, without waiting for them. */
  round(shards: readonly WatchedShard[]): void {
    if (this.#suspects.size > 0 && !this.#isChecking) void this.#checkAll(shards).catch(this.#context.onFatal);
  }

  async #checkAll(shards: readonly WatchedShard[]): Promise<void> {
    const { clock } = this.#context;
    this.#isChecking = true;
    const chunks = new Map(shards.flatMap(({ records }) => records.chunks).map((one) => [one.object.name, one]));
    const isComplete = this.#context.shards.map()?.shards.every(({ id }) => shards.some(({ shard }) => shard === id));
    for (const [name, suspect] of new Map(this.#suspects)) {
      const chunk = chunks.get(name);
      if (chunk === undefined && isComplete === true) this.clear(name);
      if (chunk === undefined || clock.monotonicMs() - suspect.checkedAtMs < suspect.intervalMs) continue;
      try {
        suspect.reason = await this.#check(chunk);
        suspect.intervalMs = suspect.reason === 'ChunkObjectDamaged' ? recheckMs.served : recheckMs.urgent;
        if (suspect.reason === undefined) this.clear(name);
      } catch (error) {
        // An outage of the store has its own health state, and proves nothing about the object.
        if (!(error instanceof ObjectStoreError)) this.#context.observer.failed(`checking ${name}`, error);
      }
      suspect.checkedAtMs = clock.monotonicMs();
    }
    this.#isChecking = false;
  }

  async #check({ object, holders }: ChunkRecord): Promise<Suspect['reason']> {
    const context = this.#context;
    if ((await damageOfBytes(context, object)) === undefined) return undefined;
    for (const node of holders)
      if (await passes(checkObjectBytes(context, object, copySource(context, object, node))))
        return 'ChunkObjectDamaged';
    return 'ChunkUnreadable';
  }
}
