// SPDX-License-Identifier: Apache-2.0
// Pages through the links of one owner in the order of their creation, with bounded work for each page.
//
// The creator index is ordered by the time at which links were stored, so a page is usually just its next matches. An
// imported link has an earlier date, however. A request therefore reads a *window* of up to `windowLinks` links and
// sorts it. If the matches of a window turn out to be in order, it ends with the page. Otherwise, the cursor records its
// bounds, and the following pages read the same window until all of its matches have been returned.
//
// The creator index lacks removed links. If the search index has all of them, it supplies those whose dates lie within
// each window. Otherwise, they are read from the trash of all owners, after the live links.
import { limits } from '@shortlink/common/limits.ts';
import { shortened } from '../../../ports/deadline.ts';
import type { SearchHit } from '../../../ports/search-index.ts';
import { hitOf, orderOf } from './hit-order.ts';
import { placeOf, placeOrder, readBatch, removedOnly } from './owner-batches.ts';
import type { OwnerQuery, Place, Route } from './owner-batches.ts';
import type { LinkState } from './read-links.ts';

export interface OwnerPosition extends Route {
  /** If true, the matches are returned in the order in which they are read. */
  readonly anyOrder: boolean;
  /** The search index has already returned the matches up to this one. */
  readonly floor?: SearchHit | undefined;
  /** The batch at which to start reading. */
  readonly from: string;
  /** The window starts after this place. */
  readonly start?: Place | undefined;
  /** Set if a part of the window has been returned. The last window has no `until`. */
  readonly within?: { readonly after: SearchHit; readonly until?: Place | undefined } | undefined;
}

export interface OwnerMatch {
  readonly hit: SearchHit;
  readonly place: Place;
  /** Undefined if the search index supplied the match. */
  readonly link?: LinkState;
}

export interface OwnerPage {
  /** Each has the position from which a list continues after it. */
  readonly matches: readonly (OwnerMatch & { readonly next: OwnerPosition })[];
  /** Undefined on the last page. */
  readonly next: OwnerPosition | undefined;
  readonly complete: boolean;
}

interface Window {
  readonly matches: readonly OwnerMatch[];
  /** The first one is the earliest that must be read again. */
  readonly batches: readonly { readonly from: string; readonly reached: Place | undefined }[];
  /** Undefined if no link has been read yet. */
  readonly until: Place | undefined;
  /** The batch after those that were read. */
  readonly next: string | undefined;
  readonly isLast: boolean;
  readonly isInOrder: boolean;
}

const windowLinks = 10_000;
/** A window ends early if it has used this share of the request's time. */
const readingShare = 1 / 4;
/** Precedes every hit in a list of the newest links, except for exact codes. */
const beforeNewest: SearchHit = { createdAtMs: Number.MAX_SAFE_INTEGER, createRevision: 0, code: '' };

/** A page before the last may be short or empty. @throws ServiceError */
export async function readOwnerPage(query: OwnerQuery, position: OwnerPosition, limit: number): Promise<OwnerPage> {
  const window = await readWindow(query, position, limit);
  const { batches, until, isLast, isInOrder } = window;
  const byPlace = placeOrder(position);
  const byHit = orderOf(query.request);
  const startingAfter = (start: Place | undefined): OwnerPosition => {
    const unfinished = batches.find(({ reached }) => start && reached && byPlace(reached, start) > 0);
    const from = unfinished?.from ?? window.next ?? batches.at(-1)?.from ?? position.from;
    return { ...position, from, start, within: undefined };
  };
  const withinWindow = (after: SearchHit): OwnerPosition => {
    const from = batches[0]?.from ?? position.from;
    return { ...position, from, within: { after, until: isLast ? undefined : until } };
  };
  const removed = await removedMatches(query, position, window, limit + 1);
  const all = [...window.matches, ...removed.matches].sort((a, b) =>
    isInOrder ? byPlace(a.place, b.place) : byHit(a.hit, b.hit),
  );
  const matches = all
    .slice(0, limit)
    .map((match) => ({ ...match, next: isInOrder ? startingAfter(match.place) : withinWindow(match.hit) }));
  const afterWindow = isLast ? undefined : startingAfter(until);
  return { matches, next: all.length > limit ? matches.at(-1)?.next : afterWindow, complete: removed.complete };
}

async function readWindow(query: OwnerQuery, position: OwnerPosition, limit: number): Promise<Window> {
  const { anyOrder, start, within } = position;
  const { clock } = query.source;
  const endMs = shortened(clock, query.options, { share: readingShare }).deadlineMs;
  const byPlace = placeOrder(position);
  const isPending = pendingTest(query, position);
  const matches: OwnerMatch[] = [];
  let batches: Window['batches'] = [];
  let isInOrder = within === undefined && (anyOrder || (position.newestFirst && !position.withTrash));
  let until = start;
  let next: string | undefined = position.from;
  let examined = 0;
  for (let size = limit; next !== undefined; size = Math.min(2 * size, limits.listMaxLinks)) {
    const batch = await readBatch(query, position, next, size);
    // A window starts with its first match, so that other links neither fill it nor are read again.
    if (matches.length === 0) batches = [];
    batches = [...batches, { from: next, reached: batch.reached }];
    const pending = batch.matches.map((match) => ({ ...match, hit: hitOf(match.link) })).filter(isPending);
    matches.push(...pending);
    isInOrder &&= anyOrder || pending.every(({ hit, place }) => hit.createdAtMs === place.createdAtMs);
    until = furthest(position, [until, batch.reached]);
    if (matches.length > 0) examined += size;
    ({ next } = batch);
    const isFull = (isInOrder && matches.length >= limit) || examined >= windowLinks;
    if (within === undefined && (isFull || clock.monotonicMs() >= endMs)) break;
    if (within?.until !== undefined && until !== undefined && byPlace(until, within.until) >= 0) break;
  }
  const isLast = next === undefined && within?.until === undefined;
  return { matches, batches, until: within?.until ?? until, next, isLast, isInOrder };
}

function furthest(route: Route, places: readonly (Place | undefined)[]): Place | undefined {
  const known = places.filter((place) => place !== undefined);
  return known.sort(placeOrder(route)).at(-1);
}

/** Returns a test for whether a match belongs to the window, and has not been returned yet. */
function pendingTest({ request, matcher }: OwnerQuery, position: OwnerPosition): (match: OwnerMatch) => boolean {
  const { floor, start, within } = position;
  const byPlace = placeOrder(position);
  const byHit = orderOf(request);
  return ({ hit, place }) =>
    (start === undefined || byPlace(place, start) > 0) &&
    (within?.until === undefined || byPlace(place, within.until) <= 0) &&
    [floor, within?.after].every((returned) => returned === undefined || byHit(hit, returned) > 0) &&
    // The search index finds exact codes at any size, and returns them first.
    !(request.byRelevance === true && matcher.isExact(hit.code));
}

/** Returns the first removed links of a window from the search index. */
async function removedMatches(
  { request, queryIndex }: OwnerQuery,
  position: OwnerPosition,
  { until, isLast }: Window,
  limit: number,
): Promise<{ readonly matches: readonly OwnerMatch[]; readonly complete: boolean }> {
  const { newestFirst, withTrash, floor, start, within } = position;
  const filter = removedOnly(request.filter);
  if (withTrash || filter.statuses.length === 0) return { matches: [], complete: true };
  const byPlace = placeOrder(position);
  const returned = furthest(position, [floor?.isExact === true ? undefined : floor, start, within?.after]);
  const after = returned ?? (newestFirst ? beforeNewest : undefined);
  const byRelevance = newestFirst && request.byRelevance;
  const page = await queryIndex({ type: 'links', filter, oldestFirst: !newestFirst, byRelevance, after, limit });
  const hits = page.hits.filter((hit) => isLast || (until !== undefined && byPlace(hit, until) <= 0));
  return { matches: hits.map((hit) => ({ hit, place: placeOf(hit) })), complete: page.complete };
}

/** Returns the position of a first page, and whether the search index is current and has all matching removed links. */
export async function firstPosition(
  { request, queryIndex }: OwnerQuery,
  anyOrder: boolean,
): Promise<{ readonly position: OwnerPosition; readonly isIndexCurrent: boolean }> {
  const filter = removedOnly({ creatorId: request.filter.creatorId, statuses: request.filter.statuses });
  const { complete } = await queryIndex({ type: 'links', filter, limit: 1 });
  // An export that the search index began has its newest matches, which a query for the oldest cannot skip.
  const mayUseIndex = complete && !(anyOrder && request.after !== undefined);
  const withTrash = filter.statuses.length > 0 && !mayUseIndex;
  const newestFirst = !anyOrder && request.oldestFirst !== true;
  return { position: { anyOrder, newestFirst, withTrash, floor: request.after, from: '' }, isIndexCurrent: complete };
}
