// SPDX-License-Identifier: Apache-2.0
// Recomputes a stream's retention samples when an age or size limit is lowered. The samples in the stream head record
// the time and cumulative size at selected messages. A lower limit needs more closely spaced samples.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { BatchRow } from '../../../core/statemachine/reads/base/reads.ts';
import { decodeBatch, messagesOf } from '../../../core/statemachine/rows/stream-batch.ts';
import { ttlMarginMs } from '../../../core/statemachine/rows/stream-head.ts';
import type { StreamHead } from '../../../core/statemachine/rows/stream-head.ts';
import { changedRetention, firstKept, samplesAfter } from '../../../core/statemachine/rows/stream-retention.ts';
import type { Retention, RetentionSample } from '../../../core/statemachine/rows/stream-retention.ts';

/**
 * Resolves with the batches that start at message number `from`, or with an empty list once the time budget is spent.
 */
export type ReadBatches = (from: number) => Promise<readonly BatchRow[]>;

/**
 * Reads the batches that the current samples would retain, oldest first, and computes new samples as if the new limits
 * had always applied. Batches that cannot be read keep their old samples, so that limits can be set during an object
 * store outage.
 */
export async function resampleRetention(
  head: StreamHead,
  wanted: Retention,
  read: ReadBatches,
): Promise<readonly RetentionSample[]> {
  const retention = changedRetention(head.retention, wanted);
  const isLower = (limit: 'seconds' | 'bytes'): boolean =>
    (retention[limit] ?? Infinity) < (head.retention[limit] ?? Infinity);
  if (!isLower('seconds') && !isLower('bytes')) return [];
  const first = firstKept({ ...head, retention }, head.usedMs - ttlMarginMs(head));
  let replayed: StreamHead = { ...head, retention, first, marks: [] };
  let found: readonly RetentionSample[] = [];
  for await (const end of batchEnds(read, first, head.next)) {
    const before = { ...replayed, first: firstKept(replayed, end.timeMs) };
    replayed = { ...before, marks: samplesAfter(before, end) };
    // The new samples count bytes from the first batch that was read. Convert them to absolute counts using an existing
    // sample at the same message number.
    const known = head.marks.find(({ number }) => number === end.number);
    if (known !== undefined) found = endingWith(replayed.marks, known);
  }
  return found;
}

function endingWith(marks: readonly RetentionSample[], known: RetentionSample): readonly RetentionSample[] {
  const earlierBytes = known.bytes - (marks.at(-1)?.bytes ?? 0);
  return marks.map((sample) => ({ ...sample, bytes: Math.max(0, sample.bytes + earlierBytes) }));
}

/** Yields, for each batch, the message number that follows the batch, and the batch's time and size. */
async function* batchEnds(read: ReadBatches, first: number, next: number): AsyncGenerator<RetentionSample> {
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
