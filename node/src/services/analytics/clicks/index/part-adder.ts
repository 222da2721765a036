// SPDX-License-Identifier: Apache-2.0
// Adds up the parts of some series, one block at a time. `PeriodSums` filters and counts their cells, as it does those of
// rows. Referrers and rules can be as numerous as visits, so they are counted by number, and only the top ones are named.
import { dayMs } from '@shortlink/common/durations.ts';
import { seriesPerBlock } from '../../../../ports/click-store.ts';
import type { Days } from '../../click-storage/click-series.ts';
import { omitted, quartersPerDay, ruleName } from '../../click-storage/combinations.ts';
import { namesMax } from '../query/period-sums.ts';
import type { CellTerms, PeriodSums } from '../query/period-sums.ts';
import { summedDays } from '../query/sum-query.ts';
import type { Sums } from '../query/sum-query.ts';
import { assumedTarget } from '../read/attribution.ts';
import { matches } from '../read/click-filter.ts';
import { IdCounts } from './id-counts.ts';
import type { IndexView } from './index-updater.ts';
import { cellBits, hasRuleWords, largeCount, longAt, PartCursor, partKinds } from './part-format.ts';
import { partTarget } from './part-target.ts';
import type { PartTarget } from './part-target.ts';
import { ReferrerCounts } from './referrer-counts.ts';

const { country: countryBits, quarter: quarterBits, count: countBits } = cellBits;
const dailyTarget = partTarget(assumedTarget(omitted), '');

export type AllTime = Record<'clicks' | 'bots' | 'previews', number>;

/** Receives the figures of each series. A target is valid only during the call. */
export interface SeriesCounters<Series> {
  termOf(series: Series, target: PartTarget): CellTerms['target'];
  /** Receives the matching clicks in the period, in addition to the term. */
  addClicks?(series: Series, target: PartTarget, clicks: number): void;
  allTimeOf(series: Series): AllTime;
}

export interface AdderTools<Series> {
  readonly query: Sums;
  readonly sums: PeriodSums;
  readonly rules: IdCounts;
  readonly counters: SeriesCounters<Series>;
}

/** Each of a report's two tables may take half of the memory. */
export function newIdCounts({ memoryBytes }: IndexView, topMax = namesMax): IdCounts {
  return new IdCounts(topMax, memoryBytes / 2);
}

export class PartAdder<Series extends { readonly id: number }> {
  readonly #view: IndexView;
  readonly #tools: AdderTools<Series>;
  readonly #days: Days;
  readonly #referrers: ReferrerCounts;
  /** By the series' position in its block. */
  readonly #selected: (Series | undefined)[] = Array.from({ length: seriesPerBlock });
  /** By position in the catalog. The filters are evaluated for a term when a cell first uses it. */
  readonly #profiles: (CellTerms['profile'] | undefined)[];
  readonly #countries: (CellTerms['country'] | undefined)[];
  readonly #target: PartTarget = { ...dailyTarget };
  #totalsRead = 0;

  constructor(view: IndexView, tools: AdderTools<Series>) {
    this.#view = view;
    this.#tools = tools;
    this.#days = summedDays(tools.query);
    this.#referrers = new ReferrerCounts(view, tools.sums);
    this.#profiles = Array.from({ length: view.catalog.profiles.count });
    this.#countries = Array.from({ length: view.catalog.countries.count });
  }

  async start(): Promise<void> {
    await this.#referrers.applyFilter();
  }

  /** The series must be distinct, and in this block. @throws Error if the index is damaged */
  async addBlock(block: number, selected: readonly Series[]): Promise<void> {
    const { catalog, pace } = this.#view;
    const ids = { first: Infinity, last: 0 };
    this.#selected.fill(undefined);
    for (const one of selected) {
      this.#selected[one.id % seriesPerBlock] = one;
      ids.first = Math.min(ids.first, one.id);
      ids.last = Math.max(ids.last, one.id);
    }
    this.#totalsRead = 0;
    this.#add(0, catalog.store.totals(ids));
    if (this.#totalsRead !== selected.length) throw new Error('a series of the index is missing');
    for (const pages of [catalog.store.parts(block, this.#days), catalog.store.unfoldedParts(ids)])
      for (const [day, page] of pages) {
        this.#add(day, page);
        await pace();
      }
  }

  /** Completes the sums. The last pass of the rules must have ended. */
  async finish(): Promise<void> {
    const { query, sums, rules } = this.#tools;
    const { catalog } = this.#view;
    await this.#referrers.finish(query.maxNames ?? namesMax);
    for (const { id, clicks, seriesId } of rules.top())
      sums.listRule({ name: ruleName(id), clicks, series: catalog.seriesOf(seriesId) });
  }

  #add(day: number, page: Uint8Array): void {
    const { sums, counters } = this.#tools;
    const part = new PartCursor(day, page);
    while (part.next()) {
      const { kind, words, start } = part;
      const series = this.#selected[part.seriesId % seriesPerBlock];
      if (series === undefined) continue;
      if (kind === partKinds.totals) {
        const allTime = counters.allTimeOf(series);
        allTime.clicks += longAt(words, start + 1);
        allTime.bots += longAt(words, start + 3);
        allTime.previews += longAt(words, start + 5);
        this.#totalsRead++;
      } else if (kind === partKinds.dailySums) {
        const value = page.subarray(4 * (start + 1)).subarray(0, words[start]);
        const term = counters.termOf(series, dailyTarget);
        const before = term.clicks;
        sums.addDailySums({ startMs: day * dayMs, value }, term);
        this.#addClicks(series, dailyTarget, term.clicks - before);
      } else if (part.day >= this.#days.first) {
        for (let at = start; at < part.end;) at = this.#addRun(part, series, this.#readTarget(words, at));
      }
    }
  }

  /** Returns the position after the target. */
  #readTarget(words: Int32Array, at: number): number {
    const target = this.#target;
    const first = wordAt(words, at);
    const isLong = (first & hasRuleWords) !== 0;
    target.form = first >>> (countBits + 1);
    target.id = wordAt(words, at + 1);
    target.linkUrlId = isLong ? wordAt(words, at + 2) : 0;
    target.ruleId = isLong ? wordAt(words, at + 3) : 0;
    return at + (isLong ? 4 : 2);
  }

  /** Adds the cells up to the next target, and returns its position. A report runs this loop millions of times. */
  #addRun({ day, words, end }: PartCursor, series: Series, start: number): number {
    const { sums, counters } = this.#tools;
    const referrers = this.#referrers;
    const midnight = day * quartersPerDay;
    const hasRule = this.#matchesRule(this.#target.ruleId);
    let target: CellTerms['target'] | undefined;
    let clicks = 0;
    let at = start;
    while (at < end) {
      const first = wordAt(words, at);
      const second = wordAt(words, at + 1);
      let count = lowBits(first, countBits);
      if (count === 0) break;
      at += 2;
      if (count === largeCount) {
        count = longAt(words, at);
        at += 2;
      }
      const quarter = midnight + lowBits(first >>> countBits, quarterBits);
      if (!sums.covers(quarter)) continue;
      target ??= counters.termOf(series, this.#target);
      if (!hasRule) continue;
      const profile = first >>> (quarterBits + countBits);
      const country = lowBits(second, countryBits);
      const referrer = second >>> countryBits;
      const isClick = sums.addCell(quarter, count, {
        profile: this.#profiles[profile] ?? this.#newProfile(profile),
        country: this.#countries[country] ?? this.#newCountry(country),
        referrer: referrers.term(referrer),
        target,
      });
      if (!isClick) continue;
      referrers.add(referrer, count);
      clicks += count;
    }
    this.#addClicks(series, this.#target, clicks);
    return at;
  }

  /** The profile decides on a visit without a known rule. */
  #matchesRule(ruleId: number): boolean {
    const { matcher } = this.#tools.sums;
    return ruleId === 0 || !matcher.has('rule') || matcher.rule(ruleName(ruleId)) === matches.yes;
  }

  #addClicks(series: Series, target: PartTarget, clicks: number): void {
    if (clicks === 0) return;
    if (target.ruleId !== 0) this.#tools.rules.add(target.ruleId, clicks, series.id);
    this.#tools.counters.addClicks?.(series, target, clicks);
  }

  #newProfile(number: number): CellTerms['profile'] {
    return (this.#profiles[number] = this.#tools.sums.profile(this.#view.catalog.profiles.at(number)));
  }

  #newCountry(number: number): CellTerms['country'] {
    return (this.#countries[number] = this.#tools.sums.country(this.#view.catalog.countries.at(number)));
  }
}

function wordAt(words: Int32Array, position: number): number {
  return words[position] ?? 0;
}

function lowBits(word: number, bits: number): number {
  return word & ((1 << bits) - 1);
}
