// SPDX-License-Identifier: Apache-2.0
// Names the series that counts the clicks of a link.
import type { Revision } from '@shortlink/common/ids.ts';
import type { Link } from '../../core/links/rows/link.ts';
import { internalSeries, internalSeriesParts } from '../../core/statemachine/rows/series-row.ts';

export type SeriesLink = Pick<Link, 'code' | 'createRevision' | 'resetRevision'>;

/** Returns the revision at which the link's current series was created. */
export function seriesRevision({ createRevision, resetRevision }: Omit<SeriesLink, 'code'>): Revision {
  return resetRevision ?? createRevision;
}

/** Returns whether the series of this code and revision belonged to the link before a reset of its clicks. */
export function wasReset(link: SeriesLink, revision: Revision): boolean {
  return revision >= link.createRevision && revision < seriesRevision(link);
}

/**
 * Returns the ID of a link's click series. It includes a revision, so that a new link does not inherit the
 * clicks of an earlier link with the same code.
 */
export function linkSeries(link: SeriesLink): string {
  return internalSeries(link.code, `c${seriesRevision(link)}`);
}

/** Returns the ID of the series that counts the visitors whom a link has turned away. No click query reads it. */
export function turnedAwaySeries(link: SeriesLink): string {
  return internalSeries(link.code, `t${seriesRevision(link)}`);
}

/** The letter before the revision in a series ID: `c` for clicks, and `t` for visitors who were turned away. */
export type SeriesLetter = 'c' | 't';

/**
 * Returns the range of series IDs for all links that have ever used the code. The range excludes the series of a
 * creator whose ID equals the code.
 */
export function linkSeriesRange(
  code: string,
  letter: SeriesLetter = 'c',
): { readonly gte: string; readonly lt: string } {
  return { gte: internalSeries(code, `${letter}0`), lt: internalSeries(code, `${letter}:`) };
}

/** Returns undefined if the series does not belong to a link. `createRevision` is that of the series. */
export function linkOfSeries(series: string, letter: SeriesLetter = 'c'): SeriesLink | undefined {
  const parts = internalSeriesParts(series);
  if (parts === undefined || !parts.qualifier.startsWith(letter) || !/^.\d+$/.test(parts.qualifier)) return undefined;
  return { code: parts.routingKey, createRevision: Number(parts.qualifier.slice(1)) };
}
