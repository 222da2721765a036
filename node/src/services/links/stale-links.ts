// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import { leaseLengthMs } from '../../core/lease/lease-times.ts';

/** How redirects go on while a shard has no quorum. */
export interface StalePolicy {
  /** Time without an answer of the shard after which links are followed as they were. */
  readonly afterMs: number;
  /** After this time without a lease redirects end; 0: links are never followed as they were. */
  readonly maxMs: number;
}

/** How often a shard that could not answer is asked again, while stale links are served. */
const probeEveryMs = 1000;
/** Least time in which a shard must confirm a read, although stale links may be served. */
const leastPatienceMs = 500;

export interface StaleLinksOptions extends StalePolicy {
  readonly monotonicMs: () => number;
  /** Returns how long this node has had no read lease for a shard; undefined when it has one, or never had one. */
  readonly lapsedMs: (shard: ShardId) => number | undefined;
}

/** What is known of a shard that was asked and has not answered. */
interface Silence {
  /** When the first question was asked that had no answer. */
  readonly sinceMs: number;
  lastAskedMs: number;
  /** The shard was found to have no majority, so it has been silent for as long as this node has heard nothing. */
  lacksMajority: boolean;
}

/**
 * Decides when redirects may show links as they were: only when their shard has not answered for a while, and never for longer
 * than the policy says.
 */
export class StaleLinks {
  readonly #options: StaleLinksOptions;
  readonly #silences = new Map<ShardId, Silence>();
  readonly #answeredMs = new Map<ShardId, number>();

  constructor(options: StaleLinksOptions) {
    this.#options = options;
  }

  /** Returns the least age of what this node has of a shard, if it may be shown now; undefined otherwise. */
  ageMs(shard: ShardId): number | undefined {
    const { afterMs, maxMs, monotonicMs } = this.#options;
    const silence = this.#silenceOf(shard);
    const ageMs = this.#withoutWordMs(shard);
    if (silence === undefined || ageMs === undefined || ageMs > maxMs) return undefined;
    const silentMs = silence.lacksMajority ? ageMs : monotonicMs() - silence.sinceMs;
    return silentMs >= afterMs ? ageMs : undefined;
  }

  /** Returns whether rows of this age may be shown. They may be older than the last answer, which another node can have given. */
  allows(ageMs: number): boolean {
    return ageMs <= this.#options.maxMs;
  }

  /** Returns whether to ask the shard before a stale link is shown: now and then. */
  isWorthAsking(shard: ShardId): boolean {
    const askedMs = this.#silences.get(shard)?.lastAskedMs;
    return askedMs === undefined || this.#options.monotonicMs() - askedMs >= probeEveryMs;
  }

  /** Takes note of a question. Returns how long to wait for the answer: not for long when a stale link can be shown instead. */
  ask(shard: ShardId, timeoutMs: number): number {
    const nowMs = this.#options.monotonicMs();
    const silence = this.#silenceOf(shard) ?? { sinceMs: nowMs, lastAskedMs: nowMs, lacksMajority: false };
    silence.lastAskedMs = nowMs;
    this.#silences.set(shard, silence);
    const { afterMs, maxMs } = this.#options;
    if (maxMs === 0 || this.#withoutWordMs(shard) === undefined) return timeoutMs;
    return Math.min(timeoutMs, Math.max(leastPatienceMs, afterMs - (nowMs - silence.sinceMs)));
  }

  /** Takes note that the shard refuses requests, because it has no majority. */
  lostMajority(shard: ShardId): void {
    const silence = this.#silences.get(shard);
    if (silence !== undefined) silence.lacksMajority = true;
  }

  answered(shard: ShardId): void {
    this.#silences.delete(shard);
    this.#answeredMs.set(shard, this.#options.monotonicMs());
  }

  /** A lease that was granted after the last question ends a silence, too. */
  #silenceOf(shard: ShardId): Silence | undefined {
    const silence = this.#silences.get(shard);
    const leaseEndMs = this.#options.monotonicMs() - (this.#options.lapsedMs(shard) ?? Infinity);
    return silence !== undefined && leaseEndMs - leaseLengthMs > silence.lastAskedMs ? undefined : silence;
  }

  /** Returns for how long there was neither a lease nor an answer; undefined when there was never a lease. */
  #withoutWordMs(shard: ShardId): number | undefined {
    const lapsedMs = this.#options.lapsedMs(shard);
    const answeredMs = this.#answeredMs.get(shard) ?? Number.NEGATIVE_INFINITY;
    return lapsedMs === undefined ? undefined : Math.min(lapsedMs, this.#options.monotonicMs() - answeredMs);
  }
}
