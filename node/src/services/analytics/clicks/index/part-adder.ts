// SPDX-License-Identifier: Apache-2.0
// Decodes parts of the click index. `PeriodSums` filters and counts their cells, as it does those of rows.
import { defined } from '@shortlink/common/assert.ts';
import { seriesPerBlock } from '../../../../ports/click-store.ts';
import { dayMs } from '../../click-storage/click-series.ts';
import { quartersPerDay } from '../../click-storage/combinations.ts';
import type { CellTerms, PeriodSums } from '../query/period-sums.ts';
import type { Share } from '../read/shares.ts';
import type { Catalog, SeriesTotals } from './catalog.ts';
import { cellBits, PartCursor, partKinds, wordValues } from './part-format.ts';

const { country: countryBits, quarter: quarterBits, count: countBits } = cellBits;

export interface SelectedSeries extends SeriesTotals {
  readonly series: string;
}

/** Adds the parts of one block at a time. Its arrays of series are indexed by `slotOf`. */
export class PartAdder {
  readonly #catalog: Catalog;
  readonly #sums: PeriodSums;
  readonly #selected: (SelectedSeries | undefined)[] = Array.from({ length: seriesPerBlock });
  readonly #firstTargets: (CellTerms['target'] | undefined)[] = Array.from({ length: seriesPerBlock });
  /** By position in the catalog. The filters are evaluated for a term when a cell first uses it. */
  readonly #profiles: (CellTerms['profile'] | undefined)[];
  readonly #countries: (CellTerms['country'] | undefined)[];
  readonly #referrers: (CellTerms['referrer'] | undefined)[];
  readonly #pooledClicks = new Float64Array(seriesPerBlock);
  #pool: CellTerms['target'] | undefined;

  constructor(catalog: Catalog, sums: PeriodSums) {
    this.#catalog = catalog;
    this.#sums = sums;
    this.#profiles = Array.from({ length: catalog.profiles.terms.length });
    this.#countries = Array.from({ length: catalog.countries.terms.length });
    this.#referrers = Array.from({ length: catalog.referrers.terms.length });
  }

  /**
   * Starts a block. With `isPooled`, the first targets of its series share one term, which is much faster than an object
   * for each. Targets then cannot be filtered, and only `targetsOf` has the figures of a series.
   */
  select(selected: readonly SelectedSeries[], isPooled: boolean): void {
    this.#selected.fill(undefined);
    this.#firstTargets.fill(undefined);
    this.#pooledClicks.fill(0);
    this.#pool = isPooled ? this.#sums.target('', '') : undefined;
    for (const one of selected) this.#selected[slotOf(one.id)] = one;
  }

  selected(seriesId: number): SelectedSeries | undefined {
    return this.#selected[slotOf(seriesId)];
  }

  /** Returns the clicks of a series by target. A target can be listed twice. */
  targetsOf({ id, series, targets }: SelectedSeries): readonly Share[] {
    const own = this.#sums.targetsOf(series);
    const clicks = this.#pooledClicks[slotOf(id)] ?? 0;
    return clicks === 0 ? own : [{ name: termAt(targets, 0), clicks }, ...own];
  }

  /** @throws DecodeError */
  add(day: number, page: Uint8Array): void {
    const part = new PartCursor(day, page);
    while (part.next()) {
      const indexed = this.selected(part.seriesId);
      if (indexed === undefined) continue;
      if (part.kind === partKinds.cells) this.#addCells(part, indexed);
      else {
        const value = page.subarray(4 * (part.start + 1)).subarray(0, part.words[part.start]);
        this.#sums.add({ series: indexed.series, blocks: [], dailySums: [{ startMs: day * dayMs, value }] });
      }
    }
  }

  /** A report runs this loop millions of times. Rare cases are in other methods, so that V8 inlines `addCell`. */
  #addCells({ day, words, seriesId, start, end }: PartCursor, indexed: SelectedSeries): void {
    const sums = this.#sums;
    const midnight = day * quartersPerDay;
    const pool = this.#pool;
    const pooledBefore = pool?.clicks ?? 0;
    let targetNumber = 0;
    let target = this.#firstTargets[slotOf(seriesId)];
    for (let at = start; at < end; at += 2) {
      const first = wordAt(words, at);
      const second = wordAt(words, at + 1);
      let count = lowBits(second, countBits);
      if (count === 0) {
        targetNumber = wordAt(words, at + 2);
        target = undefined;
        count = wordAt(words, at + 3) * wordValues + (wordAt(words, at + 4) >>> 0);
        at += 3;
      }
      const quarter = midnight + lowBits(second >>> countBits, quarterBits);
      if (!sums.covers(quarter)) continue;
      const profile = second >>> (quarterBits + countBits);
      const country = lowBits(first, countryBits);
      const referrer = first >>> countryBits;
      const visitor = this.#profiles[profile] ?? this.#newProfile(profile);
      // The name of a rule is found through the series of its target.
      const pooled = targetNumber === 0 && visitor.rule.length === 0 ? pool : undefined;
      sums.addCell(quarter, count, {
        profile: visitor,
        country: this.#countries[country] ?? this.#newCountry(country),
        referrer: this.#referrers[referrer] ?? this.#newReferrer(referrer),
        target: pooled ?? (target ??= this.#target(indexed, targetNumber)),
      });
    }
    if (pool !== undefined) this.#addPooled(slotOf(seriesId), pool.clicks - pooledBefore);
  }

  #addPooled(slot: number, clicks: number): void {
    this.#pooledClicks[slot] = (this.#pooledClicks[slot] ?? 0) + clicks;
  }

  #newProfile(number: number): CellTerms['profile'] {
    return (this.#profiles[number] = this.#sums.profile(termAt(this.#catalog.profiles.terms, number)));
  }

  #newCountry(number: number): CellTerms['country'] {
    return (this.#countries[number] = this.#sums.country(termAt(this.#catalog.countries.terms, number)));
  }

  #newReferrer(number: number): CellTerms['referrer'] {
    return (this.#referrers[number] = this.#sums.referrer(termAt(this.#catalog.referrers.terms, number)));
  }

  #target({ id, series, targets }: SelectedSeries, number: number): CellTerms['target'] {
    const name = termAt(targets, number);
    if (number > 0) return this.#sums.target(series, name);
    return (this.#firstTargets[slotOf(id)] ??= this.#sums.target(series, name));
  }
}

function slotOf(seriesId: number): number {
  return seriesId % seriesPerBlock;
}

function wordAt(words: Int32Array, position: number): number {
  return words[position] ?? 0;
}

function lowBits(word: number, bits: number): number {
  return word & ((1 << bits) - 1);
}

function termAt(terms: readonly string[], position: number): string {
  return defined(terms[position], 'a term of a cell');
}
