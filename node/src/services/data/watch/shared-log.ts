// SPDX-License-Identifier: Apache-2.0
import type { ChangedPoint, Changes } from '../../../core/statemachine/reads/base/change-log.ts';
import type { PointRow } from '../../../core/statemachine/rows/keys.ts';
import { pointId } from '../../../core/statemachine/rows/point-id.ts';
import type { InterestTable } from './interest-table.ts';

/** The changes that one watch has missed. */
export interface Missed {
  /** The log index up to which this result is complete. */
  readonly index: number;
  /** The items that may have changed, by point ID; undefined if the log cannot provide them. */
  readonly points: ReadonlyMap<string, PointRow> | undefined;
}

interface Waiter<Member> {
  readonly member: Member;
  readonly from: number;
  readonly outcome: PromiseWithResolvers<Missed>;
}

/** Shares log reads among watches that resume from nearby indexes, as when clients reconnect after a node failure. */
export class SharedLog<Member> {
  readonly #members: InterestTable<Member>;
  readonly #readAfter: (index: number) => Promise<Changes>;
  #waiting: Waiter<Member>[] = [];
  #isReading = false;

  constructor(members: InterestTable<Member>, readAfter: (index: number) => Promise<Changes>) {
    this.#members = members;
    this.#readAfter = readAfter;
  }

  /** Resolves with the next batch of changes that a member missed after an index. */
  async missedBy(member: Member, from: number): Promise<Missed> {
    const outcome = Promise.withResolvers<Missed>();
    this.#waiting.push({ member, from, outcome });
    if (!this.#isReading) void this.#run();
    return outcome.promise;
  }

  async #run(): Promise<void> {
    this.#isReading = true;
    for (let first = this.#waiting[0]; first !== undefined; first = this.#waiting[0]) {
      const { from } = first;
      try {
        this.#serveWaiters(from, await this.#readAfter(from));
      } catch (error) {
        // Each watch retries with its own backoff.
        for (const { outcome } of this.#waiting.splice(0)) outcome.reject(error);
      }
    }
    this.#isReading = false;
  }

  /**
   * Serves every waiter whose index is in the range that was read. Waiters that arrived during the read can be served
   * too, because log entries never change.
   */
  #serveWaiters(from: number, { index, isWhole, points }: Changes): void {
    const isServed = (one: Waiter<Member>): boolean =>
      one.from === from || (points !== undefined && one.from > from && (one.from < index || isWhole));
    const served = this.#waiting.filter(isServed);
    this.#waiting = this.#waiting.filter((one) => !isServed(one));
    const missed = points && this.#divide(new Set(served.map(({ member }) => member)), points);
    const inDoubt = this.#members.possiblyAffected(points ?? []);
    for (const { member, outcome } of served) {
      const isKnown = missed !== undefined && !inDoubt.has(member);
      outcome.resolve({ index, points: isKnown ? (missed.get(member) ?? new Map<string, PointRow>()) : undefined });
    }
  }

  #divide(members: ReadonlySet<Member>, points: readonly ChangedPoint[]): Map<Member, Map<string, PointRow>> {
    const missed = new Map<Member, Map<string, PointRow>>();
    for (const point of points) {
      const id = pointId(point);
      this.#members.each(point, id, (member) => {
        if (!members.has(member)) return;
        const own = missed.get(member) ?? new Map<string, PointRow>();
        missed.set(member, own.set(id, point));
      });
    }
    return missed;
  }
}
