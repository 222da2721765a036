// SPDX-License-Identifier: Apache-2.0
// Encodes a reader's progress as an opaque position, which the client stores.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { DeletionMark } from '../../../core/statemachine/rows/stream-deletions.ts';
import type { DeletionSearch } from './deletion-search.ts';

export interface StreamPosition {
  /** The next message number. */
  readonly number: number;
  readonly lineage: number;
  readonly incarnation: number;
  /** The reader already knows that all messages before this number were trimmed. */
  readonly first: number;
  /**
   * Identifies the deletions in the stream that the reader has been told about. Deletions that `search` has not found
   * yet are an exception: this mark covers them, but they have not been reported.
   */
  readonly deletions: DeletionMark;
  /** The lineage of the cluster that counted `deletions`. */
  readonly countedBy: number;
  readonly search: DeletionSearch;
}

export function formatPosition({
  number,
  lineage,
  incarnation,
  first,
  deletions,
  countedBy,
  search,
}: StreamPosition): string {
  const progress = search.flatMap(({ from, end }) => [from, end]);
  return [number, lineage, incarnation, first, deletions.count, deletions.digest, countedBy, ...progress].join('-');
}

/** Returns undefined for an invalid position. */
export function parsePosition(text: string): StreamPosition | undefined {
  if (!/^\d{1,16}(?:-\d{1,16}){5}(?:-\d{1,16}(?:-\d{1,16}-\d{1,16}){0,2})?$/.test(text)) return undefined;
  const fields = text.split('-').map(Number);
  if (fields.some((field) => field >= Number.MAX_SAFE_INTEGER)) return undefined;
  const [number = 0, lineage = 0, incarnation = 0, first = 0, count = 0, digest = 0, countedBy = 0, ...progress] =
    fields;
  const search = progress.flatMap((from, i) => (i % 2 === 0 ? [{ from, end: progress[i + 1] ?? 0 }] : []));
  return { number, lineage, incarnation, first, deletions: { count, digest }, countedBy, search };
}

/** @throws ServiceError invalid */
export function positionOf(text: string): StreamPosition {
  const position = parsePosition(text);
  if (position !== undefined) return position;
  throw new ServiceError('invalid', 'invalid position; use one from an earlier response', { field: 'position' });
}
