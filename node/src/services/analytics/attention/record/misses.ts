// SPDX-License-Identifier: Apache-2.0
// A miss is a request that a link turned away or answered with its form, or one for an unknown code. Misses share the
// queue of visits. Like a fallback visit, they have no link yet, and a negative number in place of its revision states
// their kind.
import { turnAwayReasons } from '@shortlink/common/analytics/attention.ts';
import { fallbackRevision } from '../../click-storage/click-series.ts';

/** A password or confirmation page was shown. That is no problem, but the link is in use. The name is persisted. */
export const formMiss = 'form';

export const linkMisses = [...turnAwayReasons, formMiss] as const;
export type LinkMiss = (typeof linkMisses)[number];

export type MissReason = LinkMiss | 'unknown';

/** A `sampled` miss stands for this many requests for an unknown code. */
export const sampleWeight = 32;

const kinds = [...linkMisses, 'unknown', 'sampled'] as const;
export type MissKind = (typeof kinds)[number];

export function missRevision(kind: MissKind): number {
  return fallbackRevision - 1 - kinds.indexOf(kind);
}

/** Returns undefined for a visit that was redirected. */
export function missKindOf(revision: number): MissKind | undefined {
  return revision < fallbackRevision ? kinds[fallbackRevision - 1 - revision] : undefined;
}
