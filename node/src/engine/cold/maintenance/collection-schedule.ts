// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import { BackgroundWork } from '../base/background-work.ts';
import type { ChunkContext } from '../base/chunk-context.ts';
import type { NodeRole } from '../base/node-role.ts';
import type { WatchedShard } from '../base/shard-watch.ts';
import type { UnreadableChunks } from '../copies/unreadable-chunks.ts';
import type { GarbageCollector } from './garbage-collector.ts';

/** How long to skip a shard after a failure. */
const retryAfterMs = 60_000;

/**
 * Periodically runs garbage collection for the shards that this node leads. It is safe for two nodes to do so
 * concurrently.
 */
export class CollectionSchedule {
  readonly #context: ChunkContext;
  readonly #collector: GarbageCollector;
  readonly #unreadable: UnreadableChunks;
  readonly #orphansEveryMs: number;
  readonly #work: BackgroundWork;
  /** The time until which each shard is skipped after a failure, on the monotonic clock. */
  readonly #pausedUntilMs = new Map<ShardId, number>();
  readonly #orphansDueMs = new Map<ShardId, number>();

  constructor(
    context: ChunkContext,
    collector: GarbageCollector,
    unreadable: UnreadableChunks,
    orphansEveryMs: number,
  ) {
    this.#context = context;
    this.#collector = collector;
    this.#unreadable = unreadable;
    this.#orphansEveryMs = orphansEveryMs;
    this.#work = new BackgroundWork(context.observer);
  }

  stop(): void {
    this.#work.stop();
  }

  round(shards: readonly WatchedShard[], { clusterId, leads }: NodeRole): void {
    const nowMs = this.#context.clock.monotonicMs();
    for (const { shard, view, records } of shards) {
      // Also track the shards that other nodes lead, so that this node already knows the age of their garbage if it
      // becomes the leader.
      const findings = this.#collector.findings(shard, view, records);
      if (!leads.has(shard) || (this.#pausedUntilMs.get(shard) ?? 0) > nowMs) continue;
      const due = findings.filter(({ wait }) => wait === undefined).map(({ record }) => record.name);
      if (due.length > 0) this.#start(shard, 'garbage', async () => this.#collector.collect(clusterId, shard, due));
      if (!this.#areOrphansDue(shard, nowMs)) continue;
      this.#start(shard, 'orphans', async () => {
        if (findings.length > 0) await this.#collector.learnAges(clusterId, shard);
        await this.#collector.abortUploads(clusterId, shard);
        const found = await this.#collector.findOrphans(clusterId, shard);
        for (const name of found.unlisted) this.#unreadable.suspect(name);
        await this.#collector.deleteOrphans(clusterId, found);
      });
    }
    this.#context.observer.garbageOverdue(Math.max(0, ...shards.map(({ shard }) => this.#collector.overdueMs(shard))));
  }

  #areOrphansDue(shard: ShardId, nowMs: number): boolean {
    const dueMs = this.#orphansDueMs.get(shard);
    if (dueMs !== undefined && dueMs > nowMs) return false;
    this.#orphansDueMs.set(shard, nowMs + this.#orphansEveryMs);
    return true;
  }

  #start(shard: ShardId, what: string, work: () => Promise<unknown>): void {
    this.#work.start(`collecting ${what} of shard ${shard}`, async () => {
      try {
        await work();
      } catch (error) {
        this.#pausedUntilMs.set(shard, this.#context.clock.monotonicMs() + retryAfterMs);
        throw error;
      }
    });
  }
}
