// SPDX-License-Identifier: Apache-2.0
// Schedules periodic work on the shards that this node leads. Leadership may change at any time, so all such work must
// be harmless if two nodes do it at once. Work that fails is reported, and repeated in the next round.
import { ServiceError } from '@shortlink/common/errors.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { ReplicaStatus } from '../../ports/admin.ts';
import type { CancelTimer, Clock, Timers } from '../../ports/clock.ts';
import { callWithin } from '../../ports/deadline.ts';
import type { CallOptions, Shards } from '../../ports/shards.ts';
import type { JobName } from '../../telemetry/health-metrics.ts';
import type { ServiceDependencies } from './dependencies.ts';

export interface JobTools {
  readonly clock: Clock;
  readonly timers: Timers;
  /** Called with unexpected errors. */
  readonly onError: (error: unknown) => void;
  /** Called after each round, with the message of its last failure if there was one. */
  readonly onRound?: ((job: JobName, failure: string | undefined) => void) | undefined;
}

const statusTimeoutMs = 30_000;

export class JobScheduler {
  readonly #tools: JobTools;
  readonly #timers = new Set<CancelTimer>();
  /** The last failure in the current round of each job. */
  readonly #failures = new Map<JobName, string>();
  #isStopped = false;

  constructor(tools: JobTools) {
    this.#tools = tools;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** Starts `round` at every interval, but not before the previous round has ended. */
  repeat(job: JobName, round: () => Promise<void>, intervalMs: number, firstDelayMs: number = intervalMs): void {
    const { clock, onRound } = this.#tools;
    this.#after(firstDelayMs, () => {
      const nextMs = clock.monotonicMs() + intervalMs;
      this.#failures.delete(job);
      void this.attempt(job, round).then(() => {
        if (!this.#isStopped) onRound?.(job, this.#failures.get(job));
        this.repeat(job, round, intervalMs, nextMs - clock.monotonicMs());
      });
    });
  }

  /** Runs a part of a round, whose failure must not prevent the other parts. */
  async attempt(job: JobName, work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.#failures.set(job, error instanceof ServiceError ? error.message : 'internal error; see the node’s log');
      // After `stop`, the resources that the work uses may have been closed.
      if (!(error instanceof ServiceError) && !this.#isStopped) this.#tools.onError(error);
    }
  }

  /** Never resolves after `stop`, which ends a round in progress. */
  async pause(delayMs: number): Promise<void> {
    await new Promise<void>((resolve) => this.#after(delayMs, resolve));
  }

  stop(): void {
    this.#isStopped = true;
    for (const cancel of this.#timers) cancel();
  }

  #after(delayMs: number, run: () => void): void {
    if (this.#isStopped) return;
    const cancel = this.#tools.timers.after(Math.max(0, delayMs), () => {
      this.#timers.delete(cancel);
      run();
    });
    this.#timers.add(cancel);
  }
}

/** Returns the data shards that this node leads. @throws ServiceError */
export async function ledShards({
  shards,
  clock,
}: Pick<ServiceDependencies, 'shards' | 'clock'>): Promise<readonly ShardId[]> {
  const map = shards.map();
  if (map === undefined) return [];
  const led = ledGroups(await localReplicas(shards, callWithin(clock, statusTimeoutMs)));
  return map.shards.map(({ id }) => id).filter((id) => led.includes(id));
}

/** Whether this node leads the meta group, and so runs the jobs that a cluster needs only once. @throws ServiceError */
export async function isMetaLeader(shards: Pick<Shards, 'admin'>, options: CallOptions): Promise<boolean> {
  return ledGroups(await localReplicas(shards, options)).includes(metaShardId);
}

/** @throws ServiceError */
export async function localReplicas(
  shards: Pick<Shards, 'admin'>,
  options: CallOptions,
): Promise<readonly ReplicaStatus[]> {
  const response = await shards.admin({ type: 'status' }, options);
  return response.type === 'status' ? response.status.replicas : [];
}

export function ledGroups(replicas: readonly ReplicaStatus[]): readonly ShardId[] {
  return replicas.flatMap(({ shard, role }) => (role === 'leader' ? [shard] : []));
}
