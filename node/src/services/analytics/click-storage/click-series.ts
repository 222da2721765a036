// SPDX-License-Identifier: Apache-2.0
// Names the click series: each link, each creator and the cluster have one.
import { dayMs } from '@shortlink/common/durations.ts';
import type { LinkIdentity } from '../../../core/links/reads/resolution.ts';
import { internalSeries, overviewQualifiers } from '../../../core/statemachine/rows/series-row.ts';
import type { Sums } from '../../../core/statemachine/rows/series-row.ts';
import type { Visitor } from '../visitors/visitors.ts';

/** The persisted names of the totals in a series head. */
export const kindSums = { person: 'n', bot: 'bots', preview: 'previews', fallback: 'fallbacks' } as const;

/** UTC days, by their number since 1970. `end` is exclusive. */
export interface Days {
  readonly first: number;
  readonly end: number;
}

/** Returns the number of the oldest UTC day that `clicks.keepDays` retains. */
export function firstKeptDay(keepDays: number, nowMs: number): number {
  return keepDays === 0 ? -Infinity : Math.floor(nowMs / dayMs) - keepDays;
}

export interface KindCounts {
  readonly clicks: number;
  readonly bots: number;
  readonly previews: number;
}

export function kindCounts(sums: Sums): KindCounts {
  const count = (kind: keyof typeof kindSums): number => sums.get(kindSums[kind]) ?? 0;
  return { clicks: count('person'), bots: count('bot'), previews: count('preview') };
}

/** The create revision of a visit that was sent to a fallback URL, until its link has been looked up. */
export const fallbackRevision = -1;

export interface CountedLink extends LinkIdentity {
  readonly code: string;
}

/**
 * Returns the ID of the series that counts the clicks on all links of one creator, or on all links in the cluster if
 * `creatorId` is undefined.
 */
export function overviewSeries(creatorId: string | undefined): string {
  return creatorId === undefined
    ? internalSeries('clicks', overviewQualifiers.all)
    : internalSeries(creatorId, overviewQualifiers.creator);
}

/** Where a visit was sent. Both numbers come from `ruleIdOf`. */
export interface VisitTarget {
  readonly ruleId?: number | undefined;
  readonly destinationId?: number | undefined;
  /** The ID of the link's own URL, if it has rules, or its template supplied the destination. Otherwise 0 or absent. */
  readonly linkUrlId?: number | undefined;
}

/** Visits by the same kind of visitor at the same time. */
export interface Visits extends VisitTarget {
  readonly visitor: Visitor;
  readonly atMs: number;
  readonly count: number;
}
