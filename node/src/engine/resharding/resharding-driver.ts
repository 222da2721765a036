// SPDX-License-Identifier: Apache-2.0
// Drives a split or merge (a resharding), on the meta group leader.
//
// The target shards are filled through their own logs while the source shards keep serving. When few changes remain,
// the sources close, the rest is copied, and one meta group entry completes the switch. The driver keeps no durable
// state of its own, so a new leader resumes where the previous one stopped, and two concurrent drivers are harmless.
// See docs/spec/splits.md.
import type { Clock } from '@shortlink/common/clock.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { clickLevel } from '@shortlink/common/levels.ts';
import { levelOf } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap, Resharding } from '../../core/cluster/cluster-map.ts';
import type { MetaCommand, MetaResult } from '../../core/cluster/meta-commands.ts';
import { describeResharding, validateSourcePlacement } from '../../core/cluster/resharding-steps.ts';
import type { EngineConfig } from '../contract/engine-config.ts';
import type { EngineObserver } from '../contract/engine-observer.ts';
import { cutObjection } from './cut-check.ts';
import { Filler } from './filler.ts';
import type { Round } from './filler.ts';
import { FoldWait } from './fold-wait.ts';
import type { ShardCalls } from './shard-calls.ts';
import { allAfterSettled, StepError } from './shard-calls.ts';

export interface ReshardingDriverOptions {
  readonly calls: ShardCalls;
  readonly map: () => ClusterMap | undefined;
  readonly isLeader: () => boolean;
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
/** During the scan, writes are throttled once a round has more changed rows than this. */
const backlogRows = 20_000;
const throttleMs = { least: 10, most: 250 };
/** A throttle expires on the source's leader unless it is renewed, and a round can take many seconds. */
const renewThrottleMs = 500;
/** How long clients may wait for closed shards before the resharding is abandoned. */
const closedMaxMs = 5000;
/**
 * The resharding is abandoned if it makes no progress for this long, or if it is still catching up this long after the
 * scan finished.
 */
const stalledMaxMs = 5 * 60_000;
/**
 * How long a replaced shard's replicas are kept. This exceeds any request's deadline, so that the shard can still
 * report whether it applied a write.
 */
const defaultRetiredKeepMs = 2 * 60_000;

/** This node's observations of one resharding. Times are monotonic. */
interface Run {
  readonly resharding: Resharding;
  readonly foldWait: FoldWait;
  advancedAtMs: number;
  scannedAtMs?: number | undefined;
  closedAtMs?: number | undefined;
  throttleMs: number;
  throttledAtMs?: number | undefined;
}

export class ReshardingDriver {
  readonly #options: ReshardingDriverOptions;
  #run: Run | undefined;
  #isBusy = false;

  constructor(options: ReshardingDriverOptions) {
    this.#options = options;
  }

  /** Drives the current resharding until it finishes or a step fails. Rejects only on a bug. */
  async attempt(): Promise<void> {
    const { calls, map, isLeader, clock } = this.#options;
    if (this.#isBusy) return;
    const resharding = isLeader() ? map()?.succession : undefined;
    if (this.#run?.resharding.id !== resharding?.id)
      this.#run = resharding && {
        resharding,
        foldWait: new FoldWait(calls, clock),
        advancedAtMs: clock.monotonicMs(),
        throttleMs: 0,
      };
    if (!isLeader()) return;
    this.#isBusy = true;
    try {
      await this.#cleanUp();
      if (this.#run !== undefined) await this.#drive(this.#run);
    } finally {
      this.#isBusy = false;
    }
  }

  async #drive(run: Run): Promise<void> {
    const { calls, clock, propose, observer } = this.#options;
    const { id, from, into } = run.resharding;
    const onProgress = async (): Promise<void> => {
      run.advancedAtMs = clock.monotonicMs();
      if (run.advancedAtMs - (run.throttledAtMs ?? Infinity) >= renewThrottleMs) await this.#throttle(run);
    };
    try {
      this.#checkViable(run);
      await allAfterSettled(from.map(async (shard) => this.#noteIfClosed(run, shard)));
      const mayHaveSegments = levelOf(this.#options.map()) >= clickLevel && run.closedAtMs === undefined;
      if (mayHaveSegments && !(await run.foldWait.isOver(run.resharding))) return await onProgress();
      const pairs = from.flatMap((source) => into.map((target) => ({ calls, onProgress, from: source, into: target })));
      const fillers = await allAfterSettled(pairs.map(async (pair) => Filler.open(pair)));
      while (this.#options.isLeader() && this.#options.map()?.succession?.id === id) {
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
    const { state } = await calls.read(shard, { type: 'copyState', after: undefined });
    if (state.closure?.id === run.resharding.id) run.closedAtMs ??= clock.monotonicMs();
  }

  /** @throws StepError if the resharding must be abandoned. */
  #checkViable(run: Run): void {
    const map = this.#options.map();
    const misplaced = map && run.resharding.into.map((shard) => validateSourcePlacement(map, shard)).find(Boolean);
    if (misplaced !== undefined) throw new StepError(misplaced, true);
    const { scannedAtMs = Infinity } = run;
    if (this.#options.clock.monotonicMs() - scannedAtMs > stalledMaxMs)
      throw new StepError('writes arrive faster than they can be copied', true);
  }

  /** @throws StepError if, during the copy, clients have written keys that the split must not separate. */
  async #checkCut({ from, into, keeps }: Resharding): Promise<void> {
    const shard = this.#options.map()?.shards.find(({ id }) => id === from[0]);
    if (keeps === undefined || shard === undefined || into[1] === undefined) return;
    const objection = await cutObjection(this.#options.calls, shard, into[1].start, keeps);
    if (objection !== undefined) throw new StepError(objection, true);
  }

  /** Describes the time limit that has been exceeded, if any. */
  #overdue({ closedAtMs = Infinity, advancedAtMs }: Run): string | undefined {
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs - closedAtMs > closedMaxMs) return `the switch took more than ${closedMaxMs / 1000} seconds`;
    return nowMs - advancedAtMs > stalledMaxMs ? `no progress for ${stalledMaxMs / 60_000} minutes` : undefined;
  }

  /** Closes the source shards if little is left to copy, and throttles them if too much is. */
  async #afterRound(run: Run, rounds: readonly Round[]): Promise<void> {
    const { calls, clock } = this.#options;
    const { id, from } = run.resharding;
    const isScanned = rounds.every((round) => round.isScanned);
    if (isScanned) run.scannedAtMs ??= clock.monotonicMs();
    const isShort = rounds.every(
      ({ changedRows, changedBytes }) => changedRows <= lastRound.rows && changedBytes <= lastRound.bytes,
    );
    if (isScanned && isShort) {
      await this.#checkCut(run.resharding);
      run.closedAtMs ??= clock.monotonicMs();
      await allAfterSettled(from.map(async (shard) => calls.write(shard, { type: 'close', resharding: id })));
      return;
    }
    const isBehind = isScanned || rounds.some(({ changedRows }) => changedRows > backlogRows);
    run.throttleMs = isBehind
      ? Math.min(throttleMs.most, Math.max(throttleMs.least, 2 * run.throttleMs))
      : Math.floor(run.throttleMs / 2);
    await this.#throttle(run);
  }

  async #throttle(run: Run): Promise<void> {
    if (run.throttleMs < throttleMs.least || run.closedAtMs !== undefined) return;
    run.throttledAtMs = this.#options.clock.monotonicMs();
    await allAfterSettled(run.resharding.from.map(async (shard) => this.#options.throttle(shard, run.throttleMs)));
  }

  async #complete(resharding: Resharding): Promise<void> {
    const { calls, propose, observer, readNowMs } = this.#options;
    await this.#checkCut(resharding);
    const result = await propose({ type: 'completeSuccession', id: resharding.id });
    if (result?.ok !== true) return;
    observer.log('info', `completed the ${describeResharding(resharding)}`, {});
    // Opening the target shards here is an optimization that shortens the write pause. Each target's leader also opens
    // its shard once it has the new map.
    await Promise.allSettled(
      resharding.into.map(async ({ id }) => calls.write(id, { type: 'open', nowMs: readNowMs() })),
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
