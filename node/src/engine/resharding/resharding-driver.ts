// SPDX-License-Identifier: Apache-2.0
// Drives a split or merge (a resharding), on the meta group leader.
//
// The target shards are filled while the source shards keep serving: with chunks, if a split can divide them, and then
// through their own logs. When few changes remain, the sources close, the rest is copied, and one meta group entry
// completes the switch. All progress is stored in the shards, so a new leader resumes where the previous one stopped,
// and two concurrent drivers are harmless. See docs/spec/splits.md.
// Read `filler.ts` next for the copy through the logs, and `chunk-division.ts` for the chunks.
import type { Clock } from '@shortlink/common/clock.ts';
import { minuteMs } from '@shortlink/common/durations.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { minimumLevel } from '@shortlink/common/levels.ts';
import { awaitedNodes } from '../../core/cluster/awaited-nodes.ts';
import type { NodeState } from '../../core/cluster/awaited-nodes.ts';
import { levelOf } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap, Resharding } from '../../core/cluster/cluster-map.ts';
import type { MetaCommand, MetaResult, ReshardingTimes } from '../../core/cluster/meta-commands.ts';
import { describeResharding, validateSourcePlacement } from '../../core/cluster/resharding-steps.ts';
import { retentionHeldAtMs, timeOffsetMs } from '../../core/cluster/retention-hold.ts';
import type { EngineConfig } from '../contract/engine-config.ts';
import type { EngineObserver } from '../contract/engine-observer.ts';
import { ChunkDivision } from './chunk-division.ts';
import { cutObjection } from './cut-check.ts';
import { Filler } from './filler.ts';
import type { Round } from './filler.ts';
import { allAfterSettled, StepError } from './shard-calls.ts';
import type { ShardCalls } from './shard-calls.ts';
import { stalledMaxMs, TimeLimits } from './time-limits.ts';

export interface ReshardingDriverOptions {
  readonly calls: ShardCalls;
  readonly map: () => ClusterMap | undefined;
  readonly isLeader: () => boolean;
  readonly nodeStates: () => readonly NodeState[];
  readonly storedTimes: () => ReshardingTimes | undefined;
  readonly propose: (command: MetaCommand) => Promise<MetaResult | undefined>;
  /** Tells a shard's leader to leave `intervalMs` between proposals. The throttling is temporary. */
  readonly throttle: (shard: ShardId, intervalMs: number) => Promise<unknown>;
  readonly clock: Clock;
  /** Returns the wall clock time, or 0 while the clock is untrusted. */
  readonly readNowMs: () => number;
  readonly observer: EngineObserver;
  readonly config: Pick<EngineConfig, 'maxHotBytes' | 'retiredKeepMs'>;
}

/** The source shards close only after a round that copied at most this much, which bounds the write pause. */
const lastRound = { rows: 2000, bytes: 2 * 1024 * 1024 };
/** During the scan, writes are throttled once a round has more changes than this. Clicks fill few but large rows. */
const backlog = { rows: 20_000, bytes: 8 * 1024 * 1024 };
const throttleMs = { least: 10, most: 250 };
/** A throttle is halved at most this often, so that it outlasts the quiet rounds between two batches of clicks. */
const easeThrottleMs = 10_000;
/** How long clients may wait for closed shards before the resharding is abandoned. */
const closedMaxMs = 5000;
/**
 * How long a replaced shard's replicas are kept. This exceeds any request's deadline, so that the shard can still
 * report whether it applied a write.
 */
const defaultRetiredKeepMs = 2 * minuteMs;

/** This node's observations of one resharding. Times are monotonic. */
interface Run {
  readonly resharding: Resharding;
  readonly division: ChunkDivision | undefined;
  readonly limits: TimeLimits;
  closedAtMs?: number | undefined;
  throttleMs: number;
  throttleChangedAtMs: number;
  isStoringTimes: boolean;
}

export class ReshardingDriver {
  readonly #options: ReshardingDriverOptions;
  #run: Run | undefined;
  #isBusy = false;

  constructor(options: ReshardingDriverOptions) {
    this.#options = options;
  }

  /**
   * Drives the current resharding until it finishes or a step fails. Rejects only on a bug. Each call also renews the
   * throttle, which would otherwise expire while an earlier call waits for a long step.
   */
  async attempt(): Promise<void> {
    const { map, isLeader } = this.#options;
    // A split or merge that was already running resumes once the cluster has raised its level.
    if (levelOf(map()) < minimumLevel) return;
    const resharding = isLeader() ? map()?.succession : undefined;
    if (this.#run?.resharding.id !== resharding?.id) this.#run = resharding && this.#newRun(resharding);
    const run = this.#run;
    run?.limits.setPaused(this.#awaitsNode(run));
    await Promise.all([this.#work(run), ...(run === undefined ? [] : [this.#throttle(run), this.#storeTimes(run)])]);
  }

  #newRun(resharding: Resharding): Run {
    const { clock, storedTimes } = this.#options;
    const limits = new TimeLimits(resharding.id, clock, storedTimes());
    return {
      resharding,
      division:
        resharding.dividesChunks === true
          ? new ChunkDivision({ ...this.#options, resharding, limits, retentionMs: this.#retentionMs })
          : undefined,
      limits,
      throttleMs: 0,
      throttleChangedAtMs: 0,
      isStoringTimes: false,
    };
  }

  #awaitsNode({ limits }: Run): boolean {
    const map = this.#options.map();
    return map !== undefined && awaitedNodes(map, this.#options.nodeStates(), limits.stalledMs).length > 0;
  }

  async #storeTimes(run: Run): Promise<void> {
    const { storedTimes, propose } = this.#options;
    const times = run.limits.update(storedTimes());
    if (times === undefined || run.isStoringTimes) return;
    run.isStoringTimes = true;
    await propose({ type: 'noteSuccession', ...times });
    run.isStoringTimes = false;
  }

  async #work(run: Run | undefined): Promise<void> {
    if (this.#isBusy || !this.#options.isLeader()) return;
    this.#isBusy = true;
    try {
      await this.#cleanUp();
      if (run !== undefined) await this.#drive(run);
    } finally {
      this.#isBusy = false;
    }
  }

  async #drive(run: Run): Promise<void> {
    const { calls, propose, observer } = this.#options;
    const { id, from, into, dividesChunks = false } = run.resharding;
    const filling = {
      calls,
      dividesChunks,
      retentionMs: this.#retentionMs,
      onProgress: (): void => run.limits.advanced(),
    };
    try {
      this.#checkViable(run);
      await allAfterSettled(from.map(async (shard) => this.#noteIfClosed(run, shard)));
      if ((await run.division?.isDone()) === false) throw new StepError('the chunks are still being divided');
      const pairs = from.flatMap((source) => into.map((target) => ({ ...filling, from: source, into: target })));
      const fillers = await allAfterSettled(pairs.map(async (pair) => Filler.open(pair)));
      while (this.#run === run && this.#options.isLeader() && this.#options.map()?.succession?.id === id) {
        const rounds = await allAfterSettled(fillers.map(async (filler) => filler.round()));
        if (rounds.every(({ finalFor }) => finalFor === id)) return await this.#complete(run.resharding);
        this.#checkViable(run);
        await this.#afterRound(run, rounds);
        // A copy can take hours, so keep freeing the disk space of previously retired shards.
        if (run.closedAtMs === undefined) await this.#cleanUp();
      }
    } catch (error) {
      if (!(error instanceof StepError)) throw error;
      const overdue = this.#overdue(run);
      if (!error.isFinal && overdue === undefined) return;
      const reason = error.isFinal ? error.message : `${overdue}: ${error.message}`;
      observer.log('warn', 'abandoning a split or merge', { succession: id, reason });
      await propose({ type: 'abandonSuccession', id, reason });
    }
  }

  /**
   * Starts the `closedMaxMs` timeout if an earlier leader already closed the shard, so that clients do not wait
   * indefinitely for an unavailable target.
   */
  async #noteIfClosed(run: Run, shard: ShardId): Promise<void> {
    const { calls, clock } = this.#options;
    const state = await calls.stateOf(shard);
    if (state.closure?.id === run.resharding.id) run.closedAtMs ??= clock.monotonicMs();
  }

  /** @throws StepError if the resharding must be abandoned. */
  #checkViable(run: Run): void {
    const map = this.#options.map();
    const misplaced = map && run.resharding.into.map((shard) => validateSourcePlacement(map, shard)).find(Boolean);
    if (misplaced !== undefined) throw new StepError(misplaced, true);
    if (run.limits.cannotCatchUp) throw new StepError('writes arrive faster than they can be copied', true);
  }

  /** @throws StepError if, during the copy, clients have written keys that the split must not separate. */
  async #checkCut({ from, into, keeps }: Resharding): Promise<void> {
    const shard = this.#options.map()?.shards.find(({ id }) => id === from[0]);
    if (keeps === undefined || shard === undefined || into[1] === undefined) return;
    const objection = await cutObjection(this.#options.calls, shard, into[1].start, keeps);
    if (objection !== undefined) throw new StepError(objection, true);
  }

  /** Describes the time limit that has been exceeded, if any. */
  #overdue({ closedAtMs = Infinity, limits }: Run): string | undefined {
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs - closedAtMs > closedMaxMs) return `the switch took more than ${closedMaxMs / 1000} seconds`;
    return limits.isStalled ? `no progress for ${stalledMaxMs / minuteMs} minutes` : undefined;
  }

  /** Closes the source shards if little is left to copy, and throttles them if too much is. */
  async #afterRound(run: Run, rounds: readonly Round[]): Promise<void> {
    const { calls, clock } = this.#options;
    const { id, from } = run.resharding;
    const isScanned = rounds.every((round) => round.isScanned);
    if (isScanned) run.limits.scanned();
    const isShort = rounds.every(
      ({ changedRows, changedBytes }) => changedRows <= lastRound.rows && changedBytes <= lastRound.bytes,
    );
    if (isScanned && isShort) {
      await this.#checkCut(run.resharding);
      run.closedAtMs ??= clock.monotonicMs();
      await allAfterSettled(from.map(async (shard) => calls.write(shard, { type: 'close', resharding: id })));
      return;
    }
    const isBehind =
      isScanned ||
      rounds.some(({ changedRows, changedBytes }) => changedRows > backlog.rows || changedBytes > backlog.bytes);
    if (!isBehind && clock.monotonicMs() - run.throttleChangedAtMs < easeThrottleMs) return;
    run.throttleChangedAtMs = clock.monotonicMs();
    run.throttleMs = isBehind
      ? Math.min(throttleMs.most, Math.max(throttleMs.least, 2 * run.throttleMs))
      : Math.floor(run.throttleMs / 2);
    await this.#throttle(run);
  }

  async #throttle(run: Run): Promise<void> {
    if (run.throttleMs < throttleMs.least || run.closedAtMs !== undefined || run.limits.isPaused) return;
    await allAfterSettled(run.resharding.from.map(async (shard) => this.#options.throttle(shard, run.throttleMs)));
  }

  readonly #retentionMs = (shardTimeMs: number): number => {
    const { map, readNowMs } = this.#options;
    return Math.min(shardTimeMs, retentionHeldAtMs(map(), readNowMs(), shardTimeMs) ?? Infinity);
  };

  async #complete(resharding: Resharding): Promise<void> {
    const { calls, propose, observer, readNowMs } = this.#options;
    await this.#checkCut(resharding);
    const result = await propose({ type: 'completeSuccession', id: resharding.id });
    if (result?.ok !== true) return;
    observer.log('info', `completed the ${describeResharding(resharding)}`, {});
    // Opening the target shards here is an optimization that shortens the write pause. Each target's leader also opens
    // its shard once it has the new map.
    const offsetMs = timeOffsetMs(this.#options.map());
    await Promise.allSettled(
      resharding.into.map(async ({ id }) => {
        if (offsetMs > 0) await calls.write(id, { type: 'correctTime', offsetMs });
        await calls.write(id, { type: 'open', nowMs: readNowMs() });
      }),
    );
  }

  /** Drops the replicas of retired shards. If there is an object store, `RetiredObjects` deletes their objects. */
  async #cleanUp(): Promise<void> {
    const { map, propose, readNowMs, config } = this.#options;
    const { maxHotBytes, retiredKeepMs = defaultRetiredKeepMs } = config;
    for (const { id: shard, replicas, retiredAtMs } of map()?.retired ?? []) {
      if (replicas.length > 0 && readNowMs() < retiredAtMs + retiredKeepMs) continue;
      if (maxHotBytes === undefined) await propose({ type: 'cleanUpShard', shard, step: 'forget' });
      else if (replicas.length > 0) await propose({ type: 'cleanUpShard', shard, step: 'dropReplicas' });
    }
  }
}
