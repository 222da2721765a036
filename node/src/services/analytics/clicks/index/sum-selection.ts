// SPDX-License-Identifier: Apache-2.0
// Selects links from the click index, and adds up their visits, one block at a time. Read shape-counters.ts next.
import { blockOf } from '../../../../ports/click-store.ts';
import type { ReadOptions } from '../../../../ports/shards.ts';
import { hexId, omitted } from '../../click-storage/combinations.ts';
import type { SelectionQuery, VisitedTotals } from '../query/click-reader.ts';
import { namesMax } from '../query/period-sums.ts';
import { newSums, periodFigures } from '../query/sum-query.ts';
import { withRemainder } from '../read/shares.ts';
import { TopList } from '../read/top-list.ts';
import type { IdCounts } from './id-counts.ts';
import type { IndexView } from './index-updater.ts';
import { newIdCounts, PartAdder } from './part-adder.ts';
import { byRank, namedLinks } from './ranking.ts';
import { ShapeCounters, shapeTest } from './shape-counters.ts';
import type { CountedLink } from './shape-counters.ts';

/** The totals lack the links that have never had a visit. */
export async function sumSelection(
  view: IndexView,
  query: SelectionQuery,
  options: ReadOptions,
): Promise<VisitedTotals> {
  const tables = { destinations: newIdCounts(view), rules: newIdCounts(view) };
  let pass = await addSelected(view, query, tables);
  while ([tables.destinations.endPass(), tables.rules.endPass()].includes(false))
    pass = await addSelected(view, query, tables);
  const { sums, adder, counters, top, codes, blocks, counts } = pass;
  await adder.finish();
  const figures = periodFigures(query.sums, sums);
  const tallied = { ...counters.tally.totals(), ...counts, allTime: counters.allTime };
  const listed = tables.destinations.top().map(({ id, clicks }) => ({ name: hexId(id), clicks }));
  const destinations = withRemainder(listed, omitted, figures.stats.clicks);
  const rankings = { links: top.sorted(), destinations: tables.destinations.top(), rules: tables.rules.top() };
  function* again(): Generator<readonly CountedLink[]> {
    for (const block of blocks) {
      counters.endBlock();
      yield view.catalog.links.read(block, counters.select);
    }
  }
  const ranked = await namedLinks(view, rankings, { isSelected: shapeTest(query), blocks: again() }, options);
  return { totals: { ...figures, ...tallied, ranked, destinations, isComplete: true }, codes };
}

async function addSelected(view: IndexView, query: SelectionQuery, tables: Record<'destinations' | 'rules', IdCounts>) {
  const { catalog, pace } = view;
  const sums = newSums(query.sums);
  const counters = new ShapeCounters(query, sums, tables.destinations);
  const adder = new PartAdder(view, { query: query.sums, sums, rules: tables.rules, counters });
  const top = new TopList<CountedLink>(namesMax, byRank);
  const codes = new Set<string>();
  const counts = { linkCount: 0, imported: 0 };
  /** The blocks that have selected links. */
  const blocks: number[] = [];
  await adder.start();
  // Later blocks have newer links, which win a tie, so this order leaves few candidates for the ranking to sort.
  for (let block = blockOf(catalog.store.lastSeriesId); block >= 1; block--) {
    await pace();
    const links = catalog.links.read(block, counters.select);
    if (links.length > 0) {
      blocks.push(block);
      await adder.addBlock(block, links);
    }
    counters.endBlock();
    counts.linkCount += links.length;
    for (const link of links) {
      counts.imported += link.imported;
      if (link.clicks > 0) top.add(link);
      if (query.includeCodes === true) codes.add(link.codeOf(link.id));
    }
  }
  counters.flush();
  return { sums, adder, counters, top, codes, blocks, counts };
}
