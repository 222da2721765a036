// SPDX-License-Identifier: Apache-2.0
import { compareBytes } from '@shortlink/common/bytes.ts';
import { isFuture } from '../../../core/cluster/retention-hold.ts';
import type { ChunkRecord } from '../../../core/lifecycle/types.ts';
import { clickIndexPrefix, decodeEvent } from '../../../core/statemachine/rows/event-row.ts';
import { namespaces } from '../../../core/statemachine/rows/keys.ts';
import { decodeRecordRow, unexpired } from '../../../core/statemachine/rows/record-row.ts';
import type { ChunkContext } from '../base/chunk-context.ts';
import { rowsOfChunk } from '../read/rows-of-chunk.ts';

const firstClickKey = Uint8Array.of(namespaces.eventByTime, ...clickIndexPrefix);
/** Each range of the index is in time order. */
const ranges = [
  { gte: Uint8Array.of(namespaces.eventByTime), lt: firstClickKey },
  { gte: firstClickKey, lt: Uint8Array.of(namespaces.eventByTime + 1) },
] as const;

/**
 * Returns the names of the chunks whose oldest event has expired. Ordinary merges rarely reach the oldest run, so it
 * would keep such events indefinitely.
 * @throws ObjectStoreError, ObjectMissingError, ChunkCorruptError
 */
export async function findExpiredEvents(context: ChunkContext, chunks: readonly ChunkRecord[]): Promise<string[]> {
  const found: string[] = [];
  for (const chunk of chunks)
    if ((await startsExpired(context, chunk, ranges[0])) || (await startsExpired(context, chunk, ranges[1])))
      found.push(chunk.object.name);
  return found;
}

async function startsExpired(
  context: ChunkContext,
  chunk: ChunkRecord,
  range: (typeof ranges)[number],
): Promise<boolean> {
  const { firstKey, lastKey } = chunk.object;
  if (compareBytes(lastKey, range.gte) < 0 || compareBytes(firstKey, range.lt) >= 0) return false;
  for await (const rows of rowsOfChunk(context, chunk, [range])) {
    // Events that a wrong clock has dated in the future can precede expired ones.
    const oldest = rows
      .map(({ value }) => decodeRecordRow(value))
      .find((record) => record !== undefined && !isFuture(decodeEvent(record.value).timeMs, context.clock.nowMs()));
    if (oldest !== undefined) return unexpired(oldest, context.clock.nowMs()) === undefined;
  }
  return false;
}
