// SPDX-License-Identifier: Apache-2.0
// Adds up given series from the click index, and keeps the figures of each.
import { blockOf } from '../../../../ports/click-store.ts';
import { newSums, summedOf } from '../query/sum-query.ts';
import type { Summed, SumQuery } from '../query/sum-query.ts';
import type { IndexView } from './index-updater.ts';
import { newIdCounts, PartAdder } from './part-adder.ts';
import type { AllTime, SeriesCounters } from './part-adder.ts';
import { targetName } from './part-target.ts';

interface SummedSeries {
  readonly id: number;
  readonly series: string;
  readonly allTime: AllTime;
}

/** The series must be that of the cluster, or those of links. @throws Error if the index is damaged */
export async function sumSeries(view: IndexView, query: SumQuery): Promise<Summed> {
  const rules = newIdCounts(view, query.maxNames);
  for (;;) {
    const sums = newSums(query);
    const counters: SeriesCounters<SummedSeries> = {
      termOf: ({ series }, target) => sums.target(series, targetName(target)),
      allTimeOf: ({ allTime }) => allTime,
    };
    const adder = new PartAdder(view, { query, sums, rules, counters });
    const totals = new Map(query.series.map((series) => [series, { clicks: 0, bots: 0, previews: 0 }]));
    const found = [...totals].flatMap(([series, allTime]) => {
      const id = view.catalog.find(series)?.id;
      return id === undefined ? [] : [{ id, series, allTime }];
    });
    await adder.start();
    for (const [block, own] of Map.groupBy(found, ({ id }) => blockOf(id))) await adder.addBlock(block, own);
    if (!rules.endPass()) continue;
    await adder.finish();
    return summedOf(query, sums, totals);
  }
}
