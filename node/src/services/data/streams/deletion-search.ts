// SPDX-License-Identifier: Apache-2.0
// Finds deletions that the stream head no longer lists. It rescans the batches that a reader has already read, looking
// for holes left by deleted messages.
import { enclosing } from '../../../core/statemachine/rows/stream-deletions.ts';
import type { NumberRange } from '../../../core/statemachine/rows/stream-deletions.ts';
import type { StreamPage } from './stream-page.ts';

/**
 * The ranges of message numbers that remain to be scanned. There are at most two: the range being scanned and the next
 * range.
 */
export type DeletionSearch = readonly NumberRange[];

/** Adds a range to a search. The current range is never extended, because its scan might then never finish. */
export function searchWith([current, next]: DeletionSearch, range: NumberRange): DeletionSearch {
  return current === undefined ? [range] : [current, enclosing(next ?? range, range)];
}

/** Restricts a search to the messages before the reader's position. */
export function searchBefore(search: DeletionSearch, position: number): DeletionSearch {
  return search.map(({ from, end }) => ({ from, end: Math.min(end, position) })).filter(({ from, end }) => from < end);
}

/** Returns the remainder of a search after `page` has been scanned. */
export function searchAfter([current, ...rest]: DeletionSearch, page: StreamPage): DeletionSearch {
  const isDone = current === undefined || page.next >= current.end || page.isAtEnd;
  return isDone ? rest : [{ from: page.next, end: current.end }, ...rest];
}
