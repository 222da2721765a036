// SPDX-License-Identifier: Apache-2.0
// Finds the links that the report of a selection names. The index has no URLs or titles, so these links are then read
// from their shards.
import { defined } from '@shortlink/common/assert.ts';
import type { ReadOptions } from '../../../../ports/shards.ts';
import type { RankedLink } from '../query/link-totals.ts';
import { destinationUses, factsOf } from '../read/attribution.ts';
import type { CountedId } from './id-counts.ts';
import type { IndexView } from './index-updater.ts';
import { decodeLinkShape, encodeLinkShape } from './link-shape.ts';
import type { LinkShape } from './link-shape.ts';
import { numberOfId } from './part-target.ts';
import type { CountedLink } from './shape-counters.ts';

export interface Rankings {
  readonly links: readonly CountedLink[];
  readonly destinations: readonly CountedId[];
  readonly rules: readonly CountedId[];
}

interface Selection {
  readonly isSelected: (shape: LinkShape) => boolean;
  /** Reads the selected links again. */
  readonly blocks: Iterable<readonly CountedLink[]>;
}

const { former, current, rule } = destinationUses;

/** Links with equal clicks are in the order of a search: newest first. */
export function byRank(a: CountedLink, b: CountedLink): number {
  return (
    b.clicks - a.clicks ||
    b.createdAtMs - a.createdAtMs ||
    b.createRevision - a.createRevision ||
    (a.codeOf(a.id) < b.codeOf(b.id) ? 1 : -1)
  );
}

/**
 * Returns the top links, and for each listed URL, one link that has it as a rule, as a destination or as a former one.
 * A link that had clicks for the URL usually still has it. Only otherwise are all selected links searched.
 */
export async function namedLinks(
  view: IndexView,
  { links, destinations, rules }: Rankings,
  { isSelected, blocks }: Selection,
  options: ReadOptions,
): Promise<RankedLink[]> {
  const missingUses = new Map([
    ...destinations.map(({ id }) => [id | 0, former | current] as const),
    ...rules.map(({ id }) => [id | 0, former | current | rule] as const),
  ]);
  /** Returns whether these uses of a URL were missing. */
  const supplies = (id: number, uses: number): boolean => {
    const missing = missingUses.get(id) ?? 0;
    if ((missing & uses) === 0) return false;
    const rest = missing & ~(uses | former);
    if (rest === 0) missingUses.delete(id);
    else missingUses.set(id, rest);
    return true;
  };
  const clicksBySeries = new Map(links.map(({ id, clicks }) => [id, clicks]));
  for (const { seriesId } of [...destinations, ...rules])
    if (!clicksBySeries.has(seriesId)) clicksBySeries.set(seriesId, 0);
  const named = await readLinks(view, clicksBySeries, isSelected, options);
  for (const { link } of named) for (const { id, uses } of factsOf(link).destinations) supplies(numberOfId(id), uses);
  const others = new Map<number, number>();
  for (const block of missingUses.size === 0 ? [] : blocks) {
    for (const { id, shape, destinationIds } of block)
      for (const [at, { uses }] of shape.link.destinations.entries())
        if (supplies(defined(destinationIds[at], 'a destination'), uses) && !clicksBySeries.has(id)) others.set(id, 0);
    await view.pace();
  }
  return [...named, ...(await readLinks(view, others, isSelected, options))];
}

/** A link may have changed since the index was updated, so it must pass the test again. */
async function readLinks(
  { catalog, linksBySeries }: IndexView,
  clicksBySeries: ReadonlyMap<number, number>,
  isSelected: Selection['isSelected'],
  options: ReadOptions,
): Promise<RankedLink[]> {
  const wanted = Array.from(clicksBySeries, ([id, clicks]) => ({ clicks, series: catalog.seriesOf(id) }));
  const links = await linksBySeries(
    wanted.map(({ series }) => series),
    options,
  );
  return wanted.flatMap(({ clicks, series }) => {
    const link = links.get(series);
    return link !== undefined && isSelected(decodeLinkShape(encodeLinkShape(link))) ? [{ link, clicks }] : [];
  });
}
