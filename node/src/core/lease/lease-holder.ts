// SPDX-License-Identifier: Apache-2.0
import type { LeaseGrant } from './lease-message.ts';
import { renewIntervalMs, earlyMs } from './lease-times.ts';

/** A lease that counts. */
export interface Lease {
  /** Another number means that there was a time without a lease in between. */
  readonly number: number;
  /** On the monotonic clock of this node. */
  readonly endMs: number;
}

interface Pending {
  readonly lastIndex: number;
  readonly endMs: number;
  readonly ask: number;
}

/** Asks that may still be answered, and grants that wait for their index. Older ones are dropped. */
const remembered = 8;

/** The side of a replica that asks its leader for read leases, and knows when it has one. */
export class LeaseHolder {
  #nextAsk: number;
  #askedMs = Number.NEGATIVE_INFINITY;
  readonly #asks = new Map<number, number>();
  #term = 0;
  /** The newest round of the leader of `#term`. */
  #round = 0;
  #pending: Pending[] = [];
  #number = 0;
  #endMs = Number.NEGATIVE_INFINITY;
  /** The ask of the latest grant; 0 when the leader knows of none. */
  #lastGranted = 0;

  /** @param salt makes the numbers of asks differ from those before a restart. */
  constructor(salt: number) {
    this.#nextAsk = salt * 0x10_0000 + 1;
  }

  /** True when it is time to ask again, at once after a change of leader. */
  isDue(term: number, nowMs: number): boolean {
    return term !== this.#term || nowMs - this.#askedMs >= renewIntervalMs;
  }

  /** Takes note of an ask, and returns its number and the round that it confirms. */
  ask(term: number, nowMs: number): { readonly ask: number; readonly round: number } {
    if (term !== this.#term) {
      this.#term = term;
      this.#round = 0;
    }
    this.#askedMs = nowMs;
    const ask = this.#nextAsk++;
    this.#asks.set(ask, nowMs);
    for (const old of this.#asks.keys()) {
      if (this.#asks.size <= remembered) break;
      this.#asks.delete(old);
    }
    return { ask, round: this.#round };
  }

  /** Takes the leader's answer. Returns true when the leader needs another ask to know that it still leads. */
  granted({ term, ask, round, durationMs, lastIndex }: LeaseGrant): boolean {
    if (term !== this.#term) return false;
    const isFirst = this.#round === 0;
    this.#round = Math.max(this.#round, round);
    const askedMs = this.#asks.get(ask);
    if (askedMs === undefined) return false;
    this.#asks.delete(ask);
    if (durationMs === 0) return isFirst;
    this.#lastGranted = ask;
    this.#pending.push({ lastIndex, ask, endMs: askedMs + durationMs - earlyMs });
    if (this.#pending.length > remembered) this.#pending.shift();
    return false;
  }

  /** A leader takes the lease that its quorum allows. */
  takeOwn(endMs: number, lastIndex: number): void {
    if (this.#pending.at(-1)?.lastIndex === lastIndex) this.#pending.pop();
    this.#pending.push({ lastIndex, ask: 0, endMs });
    if (this.#pending.length > remembered) this.#pending.shift();
  }

  /** Lets the grants count whose index is applied here and released. */
  settled(index: number, nowMs: number): void {
    let endMs = this.#endMs;
    const waiting = this.#pending.filter((grant) => {
      if (grant.lastIndex > index) return true;
      endMs = Math.max(endMs, grant.endMs);
      return false;
    });
    if (waiting.length === this.#pending.length) return;
    this.#pending = waiting;
    if (nowMs >= this.#endMs) this.#number++;
    this.#endMs = endMs;
  }

  /** Returns the lease that counts now; undefined when there is none. */
  lease(nowMs: number): Lease | undefined {
    return nowMs < this.#endMs ? { number: this.#number, endMs: this.#endMs } : undefined;
  }

  /** Ends the lease. Returns the ask of the latest grant, which the leader may forget; 0 when there is none. */
  end(): number {
    const ask = this.#lastGranted;
    this.#lastGranted = 0;
    this.#pending = [];
    this.#asks.clear();
    this.#endMs = Number.NEGATIVE_INFINITY;
    return ask;
  }
}
