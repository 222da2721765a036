// SPDX-License-Identifier: Apache-2.0
// Adds up series from the click index, together with their entries that are not folded yet.
import { headerOf } from '../../../../core/links/clicks/rows/click-cells.ts';
import { kindCounts } from '../../click-storage/click-series.ts';
import type { KindCounts } from '../../click-storage/click-series.ts';
import { quartersPerDay } from '../../click-storage/combinations.ts';
import { withVisits } from '../../click-storage/segment-entries.ts';
import { sumKinds } from '../query/link-totals.ts';
import type { PeriodSums } from '../query/period-sums.ts';
import { newSums, summedDays, summedOf } from '../query/sum-query.ts';
import type { Summed, SumQuery, Sums } from '../query/sum-query.ts';
import type { Share } from '../read/shares.ts';
import { clusterSeries } from './catalog.ts';
import type { IndexedSeries } from './catalog.ts';
import type { IndexView } from './index-updater.ts';
import { PartAdder } from './part-adder.ts';

interface PartSums {
  readonly sums: PeriodSums;
  readonly targetsOf: (indexed: IndexedSeries) => readonly Share[];
  readonly allTimeOf: (indexed: IndexedSeries) => KindCounts;
}

const noVisits: KindCounts = { clicks: 0, bots: 0, previews: 0 };

/** The series must be that of the cluster, or those of links. @throws Error if the index is damaged */
export async function sumSeries(view: IndexView, query: SumQuery): Promise<Summed> {
  const selected = query.series.flatMap((series) => view.catalog.series.get(series) ?? []);
  const { sums, allTimeOf } = await sumParts(view, query, selected);
  const allTime = new Map(query.series.map((series) => [series, noVisits]));
  for (const indexed of selected) {
    const { clicks, bots, previews } = allTimeOf(indexed);
    allTime.set(indexed.series, { clicks, bots, previews });
  }
  return summedOf(query, sums, allTime);
}

/** See `PartAdder` for `isPooled`. @throws Error if the index is damaged */
export async function sumParts(
  { catalog, recent, pace }: IndexView,
  query: Sums & { readonly isPooled?: boolean },
  selected: readonly IndexedSeries[],
): Promise<PartSums> {
  const sums = newSums(query);
  const adder = new PartAdder(catalog, sums, selected, query.isPooled === true);
  const days = summedDays(query);
  for (let day = days.first; day < days.end && selected.length > 0; day++)
    for (const page of catalog.store.parts(day, selected[0]?.series === clusterSeries ? 'cluster' : 'links')) {
      adder.add(day, page);
      await pace();
    }
  const withUnfolded = new Map<number, KindCounts>();
  for (const [series, entries] of recent.flatMap(({ bySeries }) => [...bySeries])) {
    const indexed = catalog.series.get(series);
    if (indexed?.head === undefined || !adder.has(indexed)) continue;
    const { id, head } = indexed;
    const unfolded = entries.filter(({ position }) => position > head.position);
    const blocks = unfolded.filter((entry) => headerOf(entry).quarter >= days.first * quartersPerDay);
    sums.add({ series, blocks, dailySums: [] });
    withUnfolded.set(id, sumKinds([head, kindCounts(withVisits(new Map(), unfolded))]));
    await pace();
  }
  return {
    sums,
    targetsOf: (indexed) => adder.targetsOf(indexed),
    allTimeOf: ({ id, head }) => withUnfolded.get(id) ?? head ?? noVisits,
  };
}
