// SPDX-License-Identifier: Apache-2.0
// Adds up series from the click index, together with their entries that are not folded yet.
import { defined } from '@shortlink/common/assert.ts';
import { blockOf } from '../../../../ports/click-store.ts';
import type { Days, KindCounts } from '../../click-storage/click-series.ts';
import { sumKinds } from '../query/link-totals.ts';
import { newSums, summedDays, summedOf } from '../query/sum-query.ts';
import type { Summed, SumQuery } from '../query/sum-query.ts';
import type { IndexView } from './index-updater.ts';
import { PartAdder } from './part-adder.ts';

const noVisits: KindCounts = { clicks: 0, bots: 0, previews: 0 };

/** The series must be that of the cluster, or those of links. @throws Error if the index is damaged */
export async function sumSeries(view: IndexView, query: SumQuery): Promise<Summed> {
  const { catalog } = view;
  const sums = newSums(query);
  const adder = new PartAdder(catalog, sums);
  const allTime = new Map(query.series.map((series) => [series, noVisits]));
  const found = [...allTime.keys()].flatMap((series) => catalog.find(series) ?? []);
  for (const [block, own] of Map.groupBy(found, ({ id }) => blockOf(id))) {
    const selected = catalog.withTotals(own);
    adder.select(selected, false);
    await addBlock(view, adder, block, summedDays(query));
    for (const one of selected) allTime.set(one.series, one.allTime);
  }
  return summedOf(query, sums, allTime);
}

/** Adds the series that the adder has selected, and completes their `allTime`. @throws Error if the index is damaged */
export async function addBlock(
  { catalog, pace }: IndexView,
  adder: PartAdder,
  block: number,
  days: Days,
): Promise<void> {
  const { store } = catalog;
  const unfolded = store.unfoldedCounts(block).filter(([id]) => adder.selected(id) !== undefined);
  for (const [id, clicks, bots, previews] of unfolded) {
    const selected = defined(adder.selected(id), 'a selected series');
    selected.allTime = sumKinds([selected.allTime, { clicks, bots, previews }]);
  }
  const unfoldedIds = unfolded.map(([id]) => id);
  for (const pages of [store.parts(block, days), store.unfoldedParts(unfoldedIds, days)])
    for (const [day, page] of pages) {
      adder.add(day, page);
      await pace();
    }
}
