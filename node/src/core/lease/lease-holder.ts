// SPDX-License-Identifier: Apache-2.0
import type { LeaseGrant } from './lease-message.ts';
import { renewIntervalMs, driftMarginMs } from './lease-times.ts';

/** An active lease. */
export interface Lease {
  /** Incremented after every period without a lease. */
  readonly number: number;
  /** Expiry time on this node's monotonic clock. */
  readonly endMs: number;
}

interface Pending {
  readonly lastIndex: number;
  readonly endMs: number;
  readonly ask: number;
}

/**
 * The maximum number of unanswered requests, and also of grants that are waiting for their `lastIndex` to be applied
 * and released. Beyond this limit, the oldest are dropped.
 */
const maxOutstanding = 8;

/** The replica's side of the lease protocol: requests leases and tracks whether one is active. */
export class LeaseHolder {
  #nextRequestNumber: number;
  #lastRequestMs = Number.NEGATIVE_INFINITY;
  readonly #requestTimesMs = new Map<number, number>();
  #term = 0;
  /** The latest round received from the leader of `#term`. */
  #round = 0;
  #pending: Pending[] = [];
  #number = 0;
  #endMs = Number.NEGATIVE_INFINITY;
  /** The request number of the latest grant, or 0 if the leader has no lease on record for this replica. */
  #lastGranted = 0;

  /** @param salt keeps request numbers distinct across restarts. */
  constructor(salt: number) {
    this.#nextRequestNumber = salt * 0x10_0000 + 1;
  }

  /** True while a grant is waiting for its `lastIndex` to be applied and released. */
  get hasPendingGrant(): boolean {
    return this.#pending.length > 0;
  }

  /** Returns whether a renewal is due. It is due immediately after a leader change. */
  isDue(term: number, nowMs: number, intervalMs: number = renewIntervalMs): boolean {
    return term !== this.#term || nowMs - this.#lastRequestMs >= intervalMs;
  }

  /** Records a new lease request. Returns the request number, and the leader's round number that the request echoes. */
  ask(term: number, nowMs: number): { readonly ask: number; readonly round: number } {
    if (term !== this.#term) {
      this.#term = term;
      this.#round = 0;
    }
    this.#lastRequestMs = nowMs;
    const ask = this.#nextRequestNumber++;
    this.#requestTimesMs.set(ask, nowMs);
    for (const old of this.#requestTimesMs.keys()) {
      if (this.#requestTimesMs.size <= maxOutstanding) break;
      this.#requestTimesMs.delete(old);
    }
    return { ask, round: this.#round };
  }

  /** Handles a grant. Returns true if the leader needs another request to confirm its leadership. */
  granted({ term, ask, round, durationMs, lastIndex }: LeaseGrant): boolean {
    if (term !== this.#term) return false;
    const isFirst = this.#round === 0;
    this.#round = Math.max(this.#round, round);
    const requestedMs = this.#requestTimesMs.get(ask);
    if (requestedMs === undefined) return false;
    this.#requestTimesMs.delete(ask);
    if (durationMs === 0) return isFirst;
    this.#lastGranted = ask;
    this.#pending.push({ lastIndex, ask, endMs: requestedMs + durationMs - driftMarginMs });
    if (this.#pending.length > maxOutstanding) this.#pending.shift();
    return false;
  }

  /** Grants the leader its own lease, which lasts until `endMs`. */
  grantToSelf(endMs: number, lastIndex: number): void {
    if (this.#pending.at(-1)?.lastIndex === lastIndex) this.#pending.pop();
    this.#pending.push({ lastIndex, ask: 0, endMs });
    if (this.#pending.length > maxOutstanding) this.#pending.shift();
  }

  /**
   * Activates the grants whose log index has now been applied and released. Returns whether any grant was activated.
   */
  settled(index: number, nowMs: number): boolean {
    let endMs = this.#endMs;
    const waiting = this.#pending.filter((grant) => {
      if (grant.lastIndex > index) return true;
      endMs = Math.max(endMs, grant.endMs);
      return false;
    });
    if (waiting.length === this.#pending.length) return false;
    this.#pending = waiting;
    if (nowMs >= this.#endMs) this.#number++;
    this.#endMs = endMs;
    return true;
  }

  /** Returns the active lease, if any. */
  lease(nowMs: number): Lease | undefined {
    return nowMs < this.#endMs ? { number: this.#number, endMs: this.#endMs } : undefined;
  }

  /**
   * Gives up the lease. Returns the request number of the latest grant, or 0 if there is no grant. The leader needs
   * that number to drop the lease.
   */
  end(): number {
    const ask = this.#lastGranted;
    this.#lastGranted = 0;
    this.#pending = [];
    this.#requestTimesMs.clear();
    this.#endMs = Number.NEGATIVE_INFINITY;
    return ask;
  }
}
