// SPDX-License-Identifier: Apache-2.0
// Checks that reads of a series are consistent with the additions made to it. Each process adds only to its own sums,
// so every sum has known bounds. The upper bound is the total that the process accepted. The lower bound is the total
// that the process reported as committed. An accepted but uncommitted addition may be lost only in a crash.
import type { Sums } from '../../src/core/statemachine/rows/series-row.ts';
import type { SeriesValues } from '../../src/services/data/series/series-reader.ts';
import type { Violations } from './violations.ts';

/** The additions of one process to one series. */
export interface Account {
  readonly process: number;
  /** The total of all submitted additions, including requests in progress. */
  offered: number;
  accepted: number;
  committed: number;
}

/** Lower bounds by process. */
type Floors = ReadonlyMap<number, number>;

export class CountLedger {
  readonly series: string;
  readonly #violations: Violations;
  readonly #accounts = new Map<number, Account>();
  #converged: string | undefined;

  constructor(series: string, violations: Violations) {
    this.series = series;
    this.#violations = violations;
  }

  accountOf(process: number): Account {
    const account = this.#accounts.get(process) ?? { process, offered: 0, accepted: 0, committed: 0 };
    this.#accounts.set(process, account);
    return account;
  }

  /**
   * Returns the lower bounds for a confirmed read that starts now. If `isComplete` is true for a process, the read must
   * include all additions that the process accepted. Otherwise, only the committed additions are required.
   */
  floors(isComplete: (process: number) => boolean): Floors {
    return new Map(
      [...this.#accounts].map(([process, { accepted, committed }]) => [
        process,
        isComplete(process) ? accepted : committed,
      ]),
    );
  }

  checkRead(node: string, { totals, partial }: SeriesValues, floors: Floors): void {
    const isConfirmed = partial === undefined || partial === 'nodeUnreachable';
    for (const { process, offered } of this.#accounts.values()) {
      const sum = totals.get(`up${process}`) ?? 0;
      const read = `${node} reads ${sum} for process ${process} in ${this.series}`;
      if (sum > offered) this.#violations.add('counts once', `${read}, but only ${offered} was added`);
      const floor = isConfirmed ? (floors.get(process) ?? 0) : 0;
      if (sum < floor) this.#violations.add('counts converge', `${read}, but at least ${floor} was added`);
      if (sum + (totals.get(`down${process}`) ?? 0) !== 0)
        this.#violations.add(
          'counts converge',
          `${read}, but the corresponding negative sum is not its exact opposite`,
        );
    }
  }

  /**
   * Checks that all reads return the same totals, and that the buckets add up to those totals. Call this after the
   * faults have healed.
   */
  checkConverged(node: string, { totals, buckets }: SeriesValues): void {
    const added = new Map<string, number>();
    for (const { sums } of buckets) for (const [name, sum] of sums) added.set(name, (added.get(name) ?? 0) + sum);
    this.#converged ??= textOf(totals);
    for (const text of [textOf(totals), textOf(added)])
      if (text !== this.#converged)
        this.#violations.add(
          'counts converge',
          `${node} reads ${text} in ${this.series} instead of ${this.#converged}`,
        );
  }
}

export function sumsOf({ process }: Account, amount: number): readonly (readonly [string, number])[] {
  return [
    [`up${process}`, amount],
    [`down${process}`, -amount],
  ];
}

function textOf(sums: Sums): string {
  return [...sums]
    .map(([name, sum]) => `${name}=${sum}`)
    .sort()
    .join(' ');
}
