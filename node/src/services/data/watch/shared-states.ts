// SPDX-License-Identifier: Apache-2.0
import type { ChangedPoint } from '../../../core/statemachine/reads/base/change-log.ts';
import { pointId } from '../../../core/statemachine/rows/point-id.ts';
import type { Change } from './changes.ts';
import type { InterestTable } from './interest-table.ts';

/** The changes that make a client's state exact at `index`. */
export interface ExactState {
  readonly index: number;
  readonly changes: readonly Change[];
}

/** A snapshot, at `index`, of every changed row in a shard. */
export interface ShardChanges {
  readonly index: number;
  /** `change` is undefined if the row requires a cold read. */
  readonly rows: readonly { readonly point: ChangedPoint; readonly change: Change | undefined }[];
}

/** Resolves with undefined if too many rows have changed. */
type ReadAfter = (index: number) => Promise<ShardChanges | undefined>;

interface Waiting<Member> {
  readonly member: Member;
  readonly from: number;
  readonly outcome: PromiseWithResolvers<ExactState | undefined>;
}

/**
 * Shares one snapshot read among all watches whose bookmarks are overdue. Requests that arrive during a read share the
 * next read.
 */
export class SharedStates<Member> {
  readonly #members: InterestTable<Member>;
  readonly #readAfter: ReadAfter;
  #waiting: Waiting<Member>[] = [];
  #isReading = false;

  constructor(members: InterestTable<Member>, readAfter: ReadAfter) {
    this.#members = members;
    this.#readAfter = readAfter;
  }

  /**
   * Reads a fresh snapshot of the changes that affect `member` after log index `from`. Resolves with undefined if the
   * changes do not fit in one event.
   */
  async stateFor(member: Member, from: number): Promise<ExactState | undefined> {
    const outcome = Promise.withResolvers<ExactState | undefined>();
    this.#waiting.push({ member, from, outcome });
    if (!this.#isReading) void this.#run();
    return outcome.promise;
  }

  async #run(): Promise<void> {
    this.#isReading = true;
    while (this.#waiting.length > 0) {
      const served = this.#waiting.splice(0);
      try {
        const read = await this.#readAfter(served.reduce((least, { from }) => Math.min(least, from), Infinity));
        const states = read && this.#divide(served, read);
        for (const { member, outcome } of served) outcome.resolve(states?.get(member));
      } catch (error) {
        for (const { outcome } of served) outcome.reject(error);
      }
    }
    this.#isReading = false;
  }

  #divide(served: readonly Waiting<Member>[], { index, rows }: ShardChanges): ReadonlyMap<Member, ExactState> {
    const changesByMember = new Map(served.map(({ member }) => [member, new Set<Change>()]));
    for (const member of this.#members.possiblyAffected(rows.map(({ point }) => point))) changesByMember.delete(member);
    for (const { point, change } of rows) {
      this.#members.each(point, pointId(point), (member) => {
        if (change === undefined) changesByMember.delete(member);
        else changesByMember.get(member)?.add(change);
      });
    }
    return new Map([...changesByMember].map(([member, changes]) => [member, { index, changes: [...changes] }]));
  }
}
