// SPDX-License-Identifier: Apache-2.0
import { onePerState, problemIf } from '@shortlink/common/admin/health-states.ts';
import type { HealthProblem } from '@shortlink/common/admin/health-states.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { Clock } from '../../ports/clock.ts';
import type { QuorumLossDetector } from '../host/quorum-loss-detector.ts';
import type { Machine } from '../machines/machine.ts';
import type { DiskSpaceGuard } from './disk-space-guard.ts';

export interface NodeProblemsOptions {
  readonly clock: Clock;
  readonly time: { readonly problems: readonly HealthProblem[] };
  readonly map: () => { readonly shards: readonly { readonly id: ShardId }[] } | undefined;
  readonly replicas: { readonly byShard: ReadonlyMap<ShardId, { readonly machine: Pick<Machine, 'status'> }> };
  readonly diskSpace: Pick<DiskSpaceGuard, 'of'>;
  readonly quorumLoss: Pick<QuorumLossDetector, 'has'>;
  readonly awaitsHistoryCheck?: boolean | undefined;
}

/** Threads repeat their reports several times within this period. */
const reportTtlMs = 60_000;

/** Collects the health problems of this node's threads. */
export class NodeProblems {
  readonly #options: NodeProblemsOptions;
  readonly #reports = new Map<string, { readonly problems: readonly HealthProblem[]; readonly atMs: number }>();
  #hasCheckedHistory = false;

  constructor(options: NodeProblemsOptions) {
    this.#options = options;
  }

  /** Replaces the previous report of a thread. */
  report(thread: string, problems: readonly HealthProblem[], hasCheckedHistory = false): void {
    this.#hasCheckedHistory ||= hasCheckedHistory;
    this.#reports.set(thread, { problems, atMs: this.#options.clock.monotonicMs() });
  }

  /** The reason for rejecting clients' writes if the chunk thread has found that the cluster was superseded. */
  get supersession(): string | undefined {
    return this.#reports.get('chunk')?.problems.find(({ reason }) => reason === 'Superseded')?.message;
  }

  /** The reason for rejecting new links, whose codes another history may have issued (M-I26). */
  get divergence(): string | undefined {
    return this.#reports.get('chunk')?.problems.find(({ reason }) => reason === 'HistoryDiverged')?.message;
  }

  /** True until the chunk thread reports the result of its first look at the object store. */
  get isHistoryUnchecked(): boolean {
    return this.#options.awaitsHistoryCheck === true && !this.#hasCheckedHistory;
  }

  get all(): readonly HealthProblem[] {
    const { clock, map, replicas, quorumLoss } = this.#options;
    // The detector follows the meta group only while this node has a replica of it.
    const meta = replicas.byShard.has(metaShardId) ? [{ id: metaShardId }] : [];
    const lost = [...(map()?.shards ?? []), ...meta].find(({ id }) => quorumLoss.has(id));
    const stalled = [...this.#reports].find(([, { atMs }]) => clock.monotonicMs() - atMs > reportTtlMs);
    return onePerState([
      ...[...this.#reports.values()].flatMap(({ problems }) => problems),
      ...this.#options.time.problems,
      ...problemIf('WritesRejected', this.#whyWritesAreRejected()),
      ...problemIf('ShardWithoutLeader', lost && `shard ${lost.id} has no reachable leader`),
      ...problemIf('NodeUnknown', stalled && `the ${stalled[0]} thread has stopped reporting`),
    ]);
  }

  #whyWritesAreRejected(): string | undefined {
    const causes = new Set<string>();
    for (const { id } of this.#options.map()?.shards ?? []) {
      const cause = this.#causeOfRejections(id);
      if (cause === undefined) return undefined;
      causes.add(cause);
    }
    return causes.size === 0 ? undefined : `every shard rejects writes, because ${[...causes].join(' or ')}`;
  }

  #causeOfRejections(shard: ShardId): string | undefined {
    const { replicas, quorumLoss, diskSpace } = this.#options;
    if (quorumLoss.has(shard)) return 'it has no reachable leader';
    if (diskSpace.of(shard) === 'rows') return 'its disks are full (data.minFreeBytes)';
    const isHotFull = replicas.byShard.get(shard)?.machine.status().isHotFull === true;
    return isHotFull ? 'its uploads are too far behind (chunks.maxHotBytes)' : undefined;
  }
}
