// SPDX-License-Identifier: Apache-2.0
import { problemIf } from '@shortlink/common/health-states.ts';
import type { HealthProblem } from '@shortlink/common/health-states.ts';
import type { ChunkRecord } from '../../../core/lifecycle/types.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { damageOfBytes } from '../../recovery/backup/damage.ts';
import type { ChunkContext } from '../base/chunk-context.ts';
import type { WatchedShard } from '../base/shard-watch.ts';
import { copySource } from '../copies/nearest-source.ts';
import { checkObjectBytes, passes } from '../object-store/verify-object.ts';

const recheckMs = 60_000;

/**
 * Reports the chunks of which neither a reachable node nor the object store has an intact copy. Reads, downloads and
 * scrubs name the chunks in which they have found damage. Each is checked until it is readable or has been replaced, so
 * a repair on any node clears the problem.
 */
export class UnreadableChunks {
  readonly #context: ChunkContext;
  readonly #suspects = new Map<string, { dueAtMs: number; isUnreadable: boolean }>();
  #isChecking = false;

  constructor(context: ChunkContext) {
    this.#context = context;
  }

  get problems(): readonly HealthProblem[] {
    const [first, ...others] = [...this.#suspects].filter(([, one]) => one.isUnreadable).map(([name]) => name);
    const more = others.length === 0 ? '' : ` and ${others.length} more`;
    return problemIf(
      'ChunkUnreadable',
      first && `no intact copy of chunk ${first}${more} is available; run "shortlink chunk scrub --repair"`,
    );
  }

  suspect(name: string): void {
    if (!this.#suspects.has(name)) this.#suspects.set(name, { dueAtMs: -Infinity, isUnreadable: false });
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
    for (const [name, suspect] of this.#suspects) {
      const chunk = chunks.get(name);
      if (chunk === undefined && isComplete === true) this.clear(name);
      if (chunk === undefined || clock.monotonicMs() < suspect.dueAtMs) continue;
      try {
        suspect.isUnreadable = !(await this.#isReadable(chunk));
        if (!suspect.isUnreadable) this.clear(name);
      } catch (error) {
        // An outage of the store has its own health state, and proves nothing about the object.
        if (!(error instanceof ObjectStoreError)) this.#context.observer.failed(`checking ${name}`, error);
      }
      suspect.dueAtMs = clock.monotonicMs() + recheckMs;
    }
    this.#isChecking = false;
  }

  async #isReadable({ object, holders }: ChunkRecord): Promise<boolean> {
    const context = this.#context;
    for (const node of holders)
      if (await passes(checkObjectBytes(context, object, copySource(context, object, node)))) return true;
    return (await damageOfBytes(context, object)) === undefined;
  }
}
