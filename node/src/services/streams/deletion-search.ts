// SPDX-License-Identifier: Apache-2.0
// Finds the deletions that the head of a stream names no more, page by page, by the holes in the batches behind a reader.
import type { StreamPage } from './stream-page.ts';

/** The numbers [from, end) are still to be searched. */
export interface DeletionSearch {
  readonly from: number;
  readonly end: number;
  /** More deletions were missed meanwhile, so another search follows this one. */
  readonly repeats: boolean;
}

/** Returns the search of a reader at `place` that has missed deletions. One that is under way goes on, or it might never reach its end. */
export function searchForMissed(search: DeletionSearch | undefined, place: number): DeletionSearch {
  return search === undefined ? { from: 0, end: place, repeats: false } : { ...search, repeats: true };
}

/** Returns what is left of a search after one of its pages, for a reader that is at `place` by now. */
export function searchAfter(search: DeletionSearch, page: StreamPage, place: number): DeletionSearch | undefined {
  if (page.next < search.end && !page.isAtEnd) return { ...search, from: page.next };
  return search.repeats ? searchForMissed(undefined, place) : undefined;
}
