// SPDX-License-Identifier: Apache-2.0
// Finds the marks that a lower limit of age or bytes needs for the messages that a stream has already.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { BatchRow } from '../../core/statemachine/reads/reads.ts';
import { decodeBatch, messagesOf } from '../../core/statemachine/rows/stream-batch.ts';
import type { StreamHead } from '../../core/statemachine/rows/stream-head.ts';
import { changedRetention, firstKept, marksAfter } from '../../core/statemachine/rows/stream-retention.ts';
import type { Retention, StreamMark } from '../../core/statemachine/rows/stream-retention.ts';

/** Resolves with the batches from a message on; with none when there is no time for more. */
export type ReadBatches = (from: number) => Promise<readonly BatchRow[]>;

/**
 * Reads the batches that the marks of the head would keep, from the oldest on, and marks them as if the limits had been there all along.
 * When not all can be read, the newer ones keep their marks: a limit must be set also while the object store is away.
 */
export async function resampleMarks(
  head: StreamHead,
  wanted: Retention,
  read: ReadBatches,
): Promise<readonly StreamMark[]> {
  const retention = changedRetention(head.retention, wanted);
  const isLower = (limit: 'seconds' | 'bytes'): boolean =>
    (retention[limit] ?? Infinity) < (head.retention[limit] ?? Infinity);
  if (!isLower('seconds') && !isLower('bytes')) return [];
  const first = firstKept({ ...head, retention }, head.usedMs);
  let replayed: StreamHead = { ...head, retention, first, marks: [] };
  let found: readonly StreamMark[] = [];
  for await (const end of batchEnds(read, first, head.next)) {
    const before = { ...replayed, first: firstKept(replayed, end.timeMs) };
    replayed = { ...before, marks: marksAfter(before, end) };
    // Only a mark of the head says how many bytes came before the first batch that was read.
    const known = head.marks.find(({ number }) => number === end.number);
    if (known !== undefined) found = endingWith(replayed.marks, known);
  }
  return found;
}

function endingWith(marks: readonly StreamMark[], known: StreamMark): readonly StreamMark[] {
  const earlierBytes = known.bytes - (marks.at(-1)?.bytes ?? 0);
  return marks.map((mark) => ({ ...mark, bytes: Math.max(0, mark.bytes + earlierBytes) }));
}

/** Yields for each batch the number after it, its time, and its own bytes. */
async function* batchEnds(read: ReadBatches, first: number, next: number): AsyncGenerator<StreamMark> {
  for (let from = first; from < next;) {
    const batches = await read(from).catch((error: unknown) => {
      if (error instanceof ServiceError) return [];
      throw error;
    });
    if (batches.length === 0) return;
    for (const { number, batch } of batches) {
      const { timeMs, messages } = decodeBatch(batch);
      from = number + messages.length;
      yield { number: from, timeMs, bytes: messagesOf(batch).length + (messages[0]?.parts?.bytes ?? 0) };
    }
  }
}
