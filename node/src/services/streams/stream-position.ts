// SPDX-License-Identifier: Apache-2.0
// Names what a reader knows of a stream, in a text that the reader keeps.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { DeletionMark } from '../../core/statemachine/rows/stream-deletions.ts';

export interface StreamPosition {
  /** Of the next message. */
  readonly number: number;
  readonly lineage: number;
  readonly incarnation: number;
  /** The reader knows that the messages before this one are gone. */
  readonly first: number;
  readonly deletions: DeletionMark;
}

export function formatPosition({ number, lineage, incarnation, first, deletions }: StreamPosition): string {
  return [number, lineage, incarnation, first, deletions.count, deletions.digest].join('-');
}

/** Returns undefined for a text that is no position. */
export function parsePosition(text: string): StreamPosition | undefined {
  if (!/^\d{1,16}(?:-\d{1,16}){5}$/.test(text)) return undefined;
  const fields = text.split('-').map(Number);
  if (fields.some((field) => field >= Number.MAX_SAFE_INTEGER)) return undefined;
  const [number = 0, lineage = 0, incarnation = 0, first = 0, count = 0, digest = 0] = fields;
  return { number, lineage, incarnation, first, deletions: { count, digest } };
}

/** @throws ServiceError invalid */
export function positionOf(text: string): StreamPosition {
  const position = parsePosition(text);
  if (position !== undefined) return position;
  throw new ServiceError('invalid', 'position is not that of an earlier answer', { field: 'position' });
}
