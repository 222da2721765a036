// SPDX-License-Identifier: Apache-2.0
// Counts the clicks of a report by the numbers of their referrers. There can be millions, so their names are read from the
// file in batches, and only those that the report can list reach `PeriodSums`.
import { defined } from '@shortlink/common/assert.ts';
import { omitted } from '../../click-storage/combinations.ts';
import { sourceOf } from '../../visitors/sources.ts';
import type { CellTerms, PeriodSums } from '../query/period-sums.ts';
import { matches } from '../read/click-filter.ts';
import { byClicks } from '../read/shares.ts';
import type { Share } from '../read/shares.ts';
import { TopList } from '../read/top-list.ts';
import type { IndexView } from './index-updater.ts';
import { directReferrer } from './part-format.ts';

const namesPerRead = 512;

export class ReferrerCounts {
  readonly #view: IndexView;
  readonly #sums: PeriodSums;
  readonly #direct: CellTerms['referrer'];
  /** All referrers with the same match share a term. */
  readonly #termsByMatch = [matches.no, matches.undecided, matches.yes].map((match) => ({ match, clicks: 0 }));
  readonly #matches: Uint8Array;
  readonly #clicks: Float64Array;

  constructor(view: IndexView, sums: PeriodSums) {
    const { count } = view.catalog.referrers;
    this.#view = view;
    this.#sums = sums;
    this.#direct = sums.referrer('');
    this.#matches = new Uint8Array(count).fill(matches.yes);
    this.#clicks = new Float64Array(count);
  }

  async applyFilter(): Promise<void> {
    const { matcher } = this.#sums;
    if (!matcher.has('referrer') && !matcher.has('source')) return;
    await this.#readNames(
      () => true,
      (name, number) => {
        this.#matches[number] = matcher.referrer(name);
      },
    );
  }

  term(number: number): CellTerms['referrer'] {
    if (number === directReferrer) return this.#direct;
    return defined(this.#termsByMatch[this.#matches[number] ?? -1], 'the referrer of a cell');
  }

  add(number: number, clicks: number): void {
    if (number !== directReferrer) this.#clicks[number] = (this.#clicks[number] ?? 0) + clicks;
  }

  /** The hosts of services are ranked apart, because each other host is also a source. */
  async finish(namesMax: number): Promise<void> {
    const sums = this.#sums;
    const hosts = new TopList<Share>(namesMax, byClicks, ({ clicks }) => sums.addUnlisted('other', clicks));
    const ofServices = new TopList<Share>(namesMax, byClicks, (one) =>
      sums.addUnlisted(sourceOf(one.name), one.clicks),
    );
    const unranked = new Set([omitted, 'other', ...sums.dailyReferrers()]);
    await this.#readNames(
      (first, end) => this.#clicks.subarray(first, end).some((clicks) => clicks > 0),
      (name, number) => {
        const clicks = this.#clicks[number] ?? 0;
        if (clicks === 0) return;
        if (unranked.has(name)) sums.referrer(name).clicks += clicks;
        else (sourceOf(name) === name ? hosts : ofServices).add({ name, clicks });
      },
    );
    for (const { name, clicks } of [...hosts.sorted(), ...ofServices.sorted()]) sums.referrer(name).clicks += clicks;
  }

  async #readNames(
    isNeeded: (first: number, end: number) => boolean,
    visit: (name: string, number: number) => void,
  ): Promise<void> {
    const { catalog, pace } = this.#view;
    for (let first = 0; first < this.#clicks.length; first += namesPerRead) {
      const end = Math.min(first + namesPerRead, this.#clicks.length);
      if (!isNeeded(first, end)) continue;
      for (const [i, name] of catalog.referrers.range(first, end).entries()) visit(name, first + i);
      await pace();
    }
  }
}
