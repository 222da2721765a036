// SPDX-License-Identifier: Apache-2.0
// Checks that click statistics count each visit exactly once, before, during and after folds. Each process uses its own
// referrer, so every referrer has known bounds: the visits that were recorded, and those that are known to be committed.
import type { Summed } from '../../src/services/analytics/clicks/query/sum-query.ts';
import type { Violations } from './violations.ts';

interface Account {
  recorded: number;
  committed: number;
  /** Whether the process has committed all of its visits. */
  readonly isCommitted: () => boolean;
}

export class ClickLedger {
  readonly series: string;
  readonly #violations: Violations;
  readonly #accounts = new Map<string, Account>();

  constructor(series: string, violations: Violations) {
    this.series = series;
    this.#violations = violations;
  }

  add(referrer: string, isCommitted: () => boolean): void {
    const account = this.#accounts.get(referrer) ?? { recorded: 0, committed: 0, isCommitted };
    this.#accounts.set(referrer, account);
    account.recorded++;
  }

  /** Returns the check for a linearizable read that starts now. */
  beginRead(): (result: Summed) => void {
    const floors = new Map<string, number>();
    for (const [referrer, { recorded, committed, isCommitted }] of this.#accounts)
      floors.set(referrer, isCommitted() ? recorded : committed);
    return ({ stats, bySeries }) => {
      const total = bySeries.get(this.series)?.allTime.clicks ?? 0;
      const name = JSON.stringify(this.series);
      for (const [referrer, account] of this.#accounts) {
        const clicks = stats.referrers.find((share) => share.name === referrer)?.clicks ?? 0;
        const read = `${name} has ${clicks} clicks from ${referrer}`;
        const floor = floors.get(referrer) ?? 0;
        if (clicks > account.recorded)
          this.#violations.add('clicks once', `${read}, but ${account.recorded} were recorded`);
        if (clicks < floor) this.#violations.add('clicks kept', `${read}, but ${floor} were committed`);
        account.committed = Math.max(account.committed, floor, clicks);
      }
      // The all-time total is read before the rows.
      const least = [...floors.values()].reduce((sum, floor) => sum + floor, 0);
      if (total > stats.clicks)
        this.#violations.add('clicks once', `${name} has a total of ${total}, but ${stats.clicks} clicks`);
      if (total < least)
        this.#violations.add('clicks kept', `${name} has a total of ${total}, but ${least} were committed`);
    };
  }
}
