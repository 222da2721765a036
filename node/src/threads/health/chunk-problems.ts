// SPDX-License-Identifier: Apache-2.0
// Derives health problems from the progress of the chunk thread's work, so that a stall is noticed whatever its cause.
import { behindGenerations, problemIf } from '@shortlink/common/admin/health-states.ts';
import type { HealthProblem } from '@shortlink/common/admin/health-states.ts';
import { minuteMs } from '@shortlink/common/durations.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { ChunkObserver } from '../../engine/cold/base/chunk-context.ts';
import type { Clock } from '../../ports/clock.ts';
import { ObjectStoreError } from '../../ports/object-store.ts';

interface ShardGenerations {
  readonly shard: ShardId;
  /** The first generation is the active one. */
  readonly view: { readonly generations: readonly { readonly id: number }[] };
}

interface TaskFailure {
  readonly cause: string;
  readonly count: number;
  readonly firstAtMs: number;
  readonly atMs: number;
}

const checkpointGraceMs = 5 * minuteMs;
/** An idle shard's stored checkpoint is old. A new leader needs a moment to confirm that nothing has changed since. */
const confirmMs = 15_000;
const uploadMaxMs = 60 * minuteMs;
const erasureMaxMs = 6 * 60 * minuteMs;
/** A task that still fails is retried within this time. */
const failureTtlMs = 3 * minuteMs;
/**
 * The minimum time between a failing task's first and last failure. During an election, a task can fail in every round,
 * and then pass to another node or become obsolete, so that no success ever clears its failures.
 */
const failingMinMs = 15_000;

export class ChunkProblems {
  readonly #clock: Clock;
  readonly #checkpointEveryMs: number;
  readonly #failures = new Map<string, TaskFailure>();
  /** The time at which each condition that `#lasting` tracks began. */
  readonly #sinceMs = new Map<string, ReadonlyMap<string, number>>();
  #checkpoints: readonly HealthProblem[] = [];
  #uploads: string | undefined;
  #erasure: string | undefined;
  #garbage: string | undefined;
  #roundAtMs = -Infinity;

  constructor(clock: Clock, checkpointEveryMs: number) {
    this.#clock = clock;
    this.#checkpointEveryMs = checkpointEveryMs;
  }

  /** Returns an observer that also passes every event to `next`. */
  observe(next: ChunkObserver): ChunkObserver {
    return {
      ...next,
      failed: (work, error) => {
        next.failed(work, error);
        if (error instanceof ObjectStoreError) return;
        const cause = error instanceof Error ? error.message : String(error);
        const atMs = this.#clock.monotonicMs();
        const { count, firstAtMs } = this.#failures.get(work) ?? { count: 0, firstAtMs: atMs };
        this.#failures.set(work, { cause, count: count + 1, firstAtMs, atMs });
      },
      done: (work) => {
        next.done(work);
        this.#failures.delete(work);
      },
      checkpointAges: (agesMs) => {
        next.checkpointAges(agesMs);
        this.#checkpoints = this.#checkpointProblems([...agesMs]);
      },
      deadMessageAges: (agesMs) => {
        next.deadMessageAges(agesMs);
        const due = [...agesMs].filter(([, ageMs]) => ageMs > 0);
        const messages = due.map(([shard]) => `a chunk of shard ${shard} with deleted data has not been rewritten`);
        this.#erasure = this.#lasting('erasure', messages, erasureMaxMs);
      },
      garbageOverdue: (overdueMs) => {
        next.garbageOverdue(overdueMs);
        this.#garbage = overdueMs > erasureMaxMs ? 'replaced chunks have not been deleted' : undefined;
      },
      round: (seen) => {
        next.round(seen);
        this.onRound(seen.shards);
      },
    };
  }

  onRound(shards: readonly ShardGenerations[]): void {
    this.#roundAtMs = this.#clock.monotonicMs();
    this.#uploads = this.#uploadProblem(shards);
  }

  get all(): readonly HealthProblem[] {
    const nowMs = this.#clock.monotonicMs();
    for (const [work, { atMs }] of this.#failures) if (nowMs - atMs > failureTtlMs) this.#failures.delete(work);
    const failing = [...this.#failures].find(
      ([, { count, firstAtMs, atMs }]) => count > 2 && atMs - firstAtMs >= failingMinMs,
    );
    const isStalled = nowMs - this.#roundAtMs > minuteMs;
    return [
      ...problemIf('ChunkTaskFailing', failing && `${failing[0]}: ${failing[1].cause}`),
      ...problemIf('UploadsBehind', this.#uploads),
      ...this.#checkpoints,
      ...problemIf('ErasureOverdue', this.#erasure ?? this.#garbage),
      ...problemIf('NodeUnknown', isStalled ? 'the chunk thread has not read the state of the shards' : undefined),
    ];
  }

  #checkpointProblems(ages: readonly (readonly [ShardId, number])[]): readonly HealthProblem[] {
    const old = ages.filter(([, ageMs]) => ageMs > this.#checkpointEveryMs + checkpointGraceMs);
    const late = old
      .filter(([, ageMs]) => ageMs < Infinity)
      .map(([shard]) => `the checkpoint of shard ${shard} is late`);
    const overdue = this.#lasting('checkpoint', late, confirmMs);
    if (overdue !== undefined) return problemIf('CheckpointOverdue', overdue);
    return old.map(([shard]) => ({
      reason: 'CheckpointUnknown',
      message: `the leader of shard ${shard} has not confirmed a current checkpoint`,
    }));
  }

  #uploadProblem(shards: readonly ShardGenerations[]): string | undefined {
    const sealed = shards.flatMap(({ shard, view }) =>
      view.generations.slice(1).map(({ id }) => `generation ${id} of shard ${shard} has been waiting for over an hour`),
    );
    const stalled = this.#lasting('upload', sealed, uploadMaxMs);
    const behind = shards.find(({ view }) => view.generations.length - 1 >= behindGenerations);
    return behind === undefined
      ? stalled
      : `shard ${behind.shard} has at least ${behindGenerations} generations waiting`;
  }

  /** Records which conditions of a kind hold now, and returns one that has held for `minMs` without interruption. */
  #lasting(kind: string, conditions: readonly string[], minMs: number): string | undefined {
    const nowMs = this.#clock.monotonicMs();
    const since = conditions.map((one) => [one, this.#sinceMs.get(kind)?.get(one) ?? nowMs] as const);
    this.#sinceMs.set(kind, new Map(since));
    return since.find(([, sinceMs]) => nowMs - sinceMs >= minMs)?.[0];
  }
}
