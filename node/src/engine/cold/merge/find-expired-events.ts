// SPDX-License-Identifier: Apache-2.0
import { compareBytes } from '@shortlink/common/bytes.ts';
import { isFuture } from '../../../core/cluster/retention-hold.ts';
import type { ChunkRecord } from '../../../core/lifecycle/types.ts';
import { decodeEvent } from '../../../core/statemachine/rows/event-row.ts';
import { namespaces } from '../../../core/statemachine/rows/keys.ts';
import { decodeRecordRow, unexpired } from '../../../core/statemachine/rows/record-row.ts';
import type { ChunkContext } from '../base/chunk-context.ts';
import { rowsOfChunk } from './rows-of-chunk.ts';

const index = { gte: Uint8Array.of(namespaces.eventByTime), lt: Uint8Array.of(namespaces.eventByTime + 1) };

/**
 * Returns the names of the chunks whose oldest event has expired. Ordinary merges rarely reach the oldest run, so it
 * would keep such events indefinitely.
 * @throws ObjectStoreError, ObjectMissingError, ChunkCorruptError
 */
export async function findExpiredEvents(context: ChunkContext, chunks: readonly ChunkRecord[]): Promise<string[]> {
  const found: string[] = [];
  for (const chunk of chunks) {
    const { firstKey, lastKey, name } = chunk.object;
    if (compareBytes(lastKey, index.gte) < 0 || compareBytes(firstKey, index.lt) >= 0) continue;
    for await (const rows of rowsOfChunk(context, chunk, [index])) {
      // Events that a wrong clock has dated in the future can precede expired ones.
      const oldest = rows
        .map(({ value }) => decodeRecordRow(value))
        .find((record) => record !== undefined && !isFuture(decodeEvent(record.value).timeMs, context.clock.nowMs()));
      if (oldest === undefined) continue;
      if (unexpired(oldest, context.clock.nowMs()) === undefined) found.push(name);
      break;
    }
  }
  return found;
}
