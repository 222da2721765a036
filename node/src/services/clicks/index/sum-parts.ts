// SPDX-License-Identifier: Apache-2.0
// Adds up series from the click index. `PeriodSums` filters and counts the cells, as it does those of rows.
import { defined } from '@shortlink/common/assert.ts';
import { headerOf } from '../../../core/statemachine/rows/click-cells.ts';
import { kindCounts } from '../../click-storage/click-series.ts';
import type { KindCounts } from '../../click-storage/click-series.ts';
import { quartersPerDay } from '../../click-storage/combinations.ts';
import { withVisits } from '../../click-storage/segment-entries.ts';
import type { DailySums } from '../daily/daily-buckets.ts';
import { sumKinds } from '../query/link-totals.ts';
import type { CellTerms, PeriodSums } from '../query/period-sums.ts';
import { newSums, summedDays, summedOf } from '../query/sum-query.ts';
import type { Summed, SumQuery } from '../query/sum-query.ts';
import { clusterSeries } from './catalog.ts';
import type { Catalog, IndexedSeries } from './catalog.ts';
import type { IndexView } from './index-updater.ts';
import { scanParts } from './parts.ts';
import type { IndexedCell, PartVisitor } from './parts.ts';

interface Wanted {
  readonly indexed: IndexedSeries;
  readonly targets: (CellTerms['target'] | undefined)[];
}

const noVisits: KindCounts = { clicks: 0, bots: 0, previews: 0 };

/** The series must be that of the cluster, or those of links. @throws Error if the index is damaged */
export async function sumParts({ catalog, recent, pace }: IndexView, query: SumQuery): Promise<Summed> {
  const sums = newSums(query);
  const adder = new PartAdder(catalog, sums, query.series);
  const days = summedDays(query);
  for (let day = days.first; day < days.end; day++)
    for (const page of catalog.store.parts(day, query.series[0] === clusterSeries ? 'cluster' : 'links')) {
      scanParts(day, page, adder);
      await pace();
    }
  const allTime = new Map<string, KindCounts>();
  for (const series of query.series) {
    const { clicks, bots, previews } = catalog.series.get(series)?.head ?? noVisits;
    allTime.set(series, { clicks, bots, previews });
  }
  for (const [series, entries] of recent.flatMap(({ bySeries }) => [...bySeries])) {
    const head = catalog.series.get(series)?.head;
    if (head === undefined || !allTime.has(series)) continue;
    const unfolded = entries.filter(({ position }) => position > head.position);
    const blocks = unfolded.filter((entry) => headerOf(entry).quarter >= days.first * quartersPerDay);
    sums.add({ series, blocks, dailySums: [] });
    allTime.set(series, sumKinds([head, kindCounts(withVisits(new Map(), unfolded))]));
    await pace();
  }
  return summedOf(query, sums, allTime);
}

/** Evaluates the filters for each term when a cell first uses it. */
class PartAdder implements PartVisitor<Wanted> {
  readonly wanted: (Wanted | undefined)[];
  readonly #catalog: Catalog;
  readonly #sums: PeriodSums;
  readonly #profiles: (CellTerms['profile'] | undefined)[];
  readonly #countries: (CellTerms['country'] | undefined)[];
  readonly #referrers: (CellTerms['referrer'] | undefined)[];

  constructor(catalog: Catalog, sums: PeriodSums, series: readonly string[]) {
    this.#catalog = catalog;
    this.#sums = sums;
    this.#profiles = catalog.profiles.terms.map(() => undefined);
    this.#countries = catalog.countries.terms.map(() => undefined);
    this.#referrers = catalog.referrers.terms.map(() => undefined);
    this.wanted = Array.from({ length: catalog.lastId + 1 });
    for (const one of series) {
      const indexed = catalog.series.get(one);
      if (indexed !== undefined)
        this.wanted[indexed.id] = { indexed, targets: indexed.copy.targets.map(() => undefined) };
    }
  }

  addCell({ indexed, targets }: Wanted, cell: Readonly<IndexedCell>): void {
    const sums = this.#sums;
    const catalog = this.#catalog;
    const { quarter, profile, country, referrer, target, count } = cell;
    if (!sums.covers(quarter)) return;
    sums.addCell(quarter, count, {
      profile: (this.#profiles[profile] ??= sums.profile(termAt(catalog.profiles.terms, profile))),
      country: (this.#countries[country] ??= sums.country(termAt(catalog.countries.terms, country))),
      referrer: (this.#referrers[referrer] ??= sums.referrer(termAt(catalog.referrers.terms, referrer))),
      target: (targets[target] ??= sums.target(indexed.series, termAt(indexed.copy.targets, target))),
    });
  }

  addDailySums({ indexed }: Wanted, sums: DailySums): void {
    this.#sums.add({ series: indexed.series, blocks: [], dailySums: [sums] });
  }
}

function termAt(terms: readonly string[], position: number): string {
  return defined(terms[position], 'a term of a cell');
}
