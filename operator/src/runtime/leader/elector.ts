// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import type { CancelTimer, Clock, Timers } from '@shortlink/common/clock.ts';
import { randomFraction } from '@shortlink/common/random.ts';
import type { Random } from '@shortlink/common/random.ts';
import { abortReason, sleep } from '../../ports/abort.ts';
import type { KubeApi, ObjectKey } from '../../ports/kube-api.ts';
import type { Logger } from '../../ports/logger.ts';
import type { RuntimeMetrics } from '../metrics.ts';
import { watchEventLoop } from './event-loop-watchdog.ts';
import { LeaseClient } from './lease-client.ts';
import { defaultLeaseTimes } from './lease-times.ts';
import type { LeaseTimes } from './lease-times.ts';

export interface ElectorOptions {
  /** It needs its own connections and no rate limit. */
  readonly api: KubeApi;
  readonly lease: ObjectKey;
  /** Unique for this process: see `electionIdentity`. */
  readonly identity: string;
  readonly times?: LeaseTimes | undefined;
  readonly clock: Clock & Timers;
  readonly random: Random;
  readonly metrics: RuntimeMetrics;
  readonly logger: Logger;
  readonly onElected: (leadership: Leadership) => void;
  /** Leadership was lost for good. The process must end, because others may act now. Not called after a release. */
  readonly onLost: (reason: string) => void;
}

/** Tells those who act as the leader whether they still may. */
export interface Leadership {
  /** Aborted when leadership ends. */
  readonly signal: AbortSignal;
  /**
   * Whether it is certain that no other process leads. It compares the clock, so it is right even after a blocked event
   * loop.
   */
  holds(): boolean;
  /** How often the lease changed hands before. */
  readonly transitions: number;
  readonly leaseUid: string | undefined;
}

/** Returns a name that no other process ever has. */
export function electionIdentity(podName: string, random: Random): string {
  return `${podName}_${[...random.bytes(8)].map((byte) => byte.toString(16).padStart(2, '0')).join('')}`;
}

/** Takes part in leader election, and leads while it holds the lease. One instance is elected at most once. */
export class Elector {
  readonly #options: ElectorOptions;
  readonly #times: LeaseTimes;
  readonly #lease: LeaseClient;
  readonly #ended = new AbortController();
  /** Monotonic time until which leadership is certain; undefined when this process does not lead. */
  #heldUntilMs: number | undefined;
  #state: 'waiting' | 'leading' | 'ended' = 'waiting';
  #cancelDeadline: CancelTimer = () => {};

  constructor(options: ElectorOptions) {
    this.#options = options;
    this.#times = options.times ?? defaultLeaseTimes;
    const { leaseDurationMs, renewDeadlineMs, retryPeriodMs } = this.#times;
    const ordered = leaseDurationMs > renewDeadlineMs && renewDeadlineMs > 2 * retryPeriodMs && retryPeriodMs > 0;
    assert(ordered, 'lease duration > renew deadline > 2 × retry period > 0 must hold');
    const { api, clock, identity, lease: key } = options;
    // Half of the deadline, as in controller-runtime: after a request that hangs, there is time for another one.
    const requestTimeoutMs = renewDeadlineMs / 2;
    this.#lease = new LeaseClient({ api, key, identity, leaseDurationMs, requestTimeoutMs, clock });
    options.metrics.set('leader_election_master_status', 0, { name: key.name });
  }

  /** Returns whether this process leads. It compares the clock and does not rely on timers that may be late. */
  isLeader(): boolean {
    return this.#state === 'leading' && this.#options.clock.monotonicMs() < (this.#heldUntilMs ?? 0);
  }

  /**
   * Waits for the lease, then renews it until leadership is lost or `signal` is aborted. On abort it releases the
   * lease, so abort it only after everything that acts as the leader has ended.
   */
  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    const stopping = AbortSignal.any([signal, this.#ended.signal]);
    const stopWatchdog = watchEventLoop(clock, this.#times.renewDeadlineMs, (blockedMs) => {
      if (this.#state === 'leading') this.#lose(`the event loop was blocked for ${Math.round(blockedMs)} ms`);
    });
    try {
      while (!stopping.aborted) {
        const waitMs = await this.#attempt(stopping);
        if (!stopping.aborted) await sleep(clock, waitMs, stopping).catch(() => {});
      }
      if (signal.aborted) await this.#release();
    } finally {
      stopWatchdog();
      this.#cancelDeadline();
    }
  }

  /** @returns milliseconds until the next attempt. */
  async #attempt(signal: AbortSignal): Promise<number> {
    const { logger, lease, random } = this.#options;
    try {
      const result = await this.#lease.acquireOrRenew(signal);
      if (result.outcome === 'held') this.#held(result.sinceMs);
      else if (this.#state === 'leading' && result.holder !== '')
        this.#lose(`the lease is now held by ${result.holder}`);
    } catch (error) {
      if (!signal.aborted) logger.warn('lease request failed; retrying', { lease: lease.name, error });
    }
    // Candidates spread out like those of client-go (JitterFactor 1.2). A holder deviates only a little, since its
    // deadline is near.
    const jitter = this.#state === 'leading' ? 0.2 * (randomFraction(random) - 0.5) : 1.2 * randomFraction(random);
    return this.#times.retryPeriodMs * (1 + jitter);
  }

  #held(sinceMs: number): void {
    const { clock, lease, logger, metrics, onElected } = this.#options;
    const untilMs = sinceMs + this.#times.renewDeadlineMs;
    // The answer came too late: the former deadline stands, or leadership does not begin.
    if (clock.monotonicMs() >= untilMs || (this.#state === 'leading' && !this.isLeader())) return;
    this.#heldUntilMs = untilMs;
    this.#watchDeadline(untilMs);
    if (this.#state !== 'waiting') return;
    this.#state = 'leading';
    metrics.set('leader_election_master_status', 1, { name: lease.name });
    logger.info('acquired leadership', { lease: lease.name, transitions: this.#lease.transitions });
    onElected({
      signal: this.#ended.signal,
      holds: () => this.isLeader(),
      transitions: this.#lease.transitions,
      leaseUid: this.#lease.uid,
    });
  }

  #watchDeadline(untilMs: number): void {
    const { clock } = this.#options;
    this.#cancelDeadline();
    this.#cancelDeadline = clock.after(untilMs - clock.monotonicMs(), () => {
      if (this.#state !== 'leading') return;
      // Timers of Node.js may fire a millisecond early. In that case the deadline is checked again.
      if (this.isLeader()) this.#watchDeadline(untilMs);
      else this.#lose('the lease could not be renewed in time');
    });
  }

  #lose(reason: string): void {
    if (this.#state === 'ended') return;
    const { lease, logger, onLost } = this.#options;
    logger.error('lost leadership', { lease: lease.name, reason });
    this.#end(new Error(`lost leadership: ${reason}`));
    onLost(reason);
  }

  #end(reason: Error): void {
    const { lease, metrics } = this.#options;
    this.#state = 'ended';
    this.#cancelDeadline();
    metrics.set('leader_election_master_status', 0, { name: lease.name });
    this.#ended.abort(reason);
  }

  async #release(): Promise<void> {
    const { lease, logger } = this.#options;
    const wasLeading = this.isLeader();
    if (this.#state !== 'ended') this.#end(new Error('the operator is shutting down'));
    if (!wasLeading) return;
    try {
      await this.#lease.release(new AbortController().signal);
    } catch (error) {
      logger.warn('failed to release the lease; other replicas must wait for it to expire', {
        lease: lease.name,
        error,
      });
    }
  }
}

/** Call it before every act of the leader. @throws when leadership is not certain any more. */
export function assertLeads(leadership: Leadership): void {
  if (leadership.holds()) return;
  throw leadership.signal.aborted
    ? abortReason(leadership.signal)
    : new Error('lost leadership: the lease has expired');
}
