// SPDX-License-Identifier: Apache-2.0
// Finds the deletions that the head of a stream names no more, page by page, by the holes in the batches behind a reader.
import { enclosing } from '../../core/statemachine/rows/stream-deletions.ts';
import type { NumberRange } from '../../core/statemachine/rows/stream-deletions.ts';
import type { StreamPage } from './stream-page.ts';

/** What is still to be searched: nothing, the range that is under way, or that and the next one. */
export type DeletionSearch = readonly NumberRange[];

/** Adds a range. One that is under way goes on as it is, or it might never reach its end. */
export function searchWith([current, next]: DeletionSearch, range: NumberRange): DeletionSearch {
  return current === undefined ? [range] : [current, enclosing(next ?? range, range)];
}

/** Returns the part of a search that lies behind a reader. */
export function searchBefore(search: DeletionSearch, place: number): DeletionSearch {
  return search.map(({ from, end }) => ({ from, end: Math.min(end, place) })).filter(({ from, end }) => from < end);
}

/** Returns what is left of a search after its first page. */
export function searchAfter([current, ...rest]: DeletionSearch, page: StreamPage): DeletionSearch {
  const isDone = current === undefined || page.next >= current.end || page.isAtEnd;
  return isDone ? rest : [{ from: page.next, end: current.end }, ...rest];
}
