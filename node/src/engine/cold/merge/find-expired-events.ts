// SPDX-License-Identifier: Apache-2.0
import { compareBytes } from '@shortlink/common/bytes.ts';
import { isFuture } from '../../../core/cluster/retention-hold.ts';
import type { ChunkRecord } from '../../../core/lifecycle/types.ts';
import { clickIndexPrefix, decodeEvent } from '../../../core/statemachine/rows/event-row.ts';
import { placeOfRun } from '../../../core/statemachine/rows/event-run.ts';
import { namespaces } from '../../../core/statemachine/rows/keys.ts';
import { decodeRecordRow, recordKinds, unexpired } from '../../../core/statemachine/rows/record-row.ts';
import type { RecordKind, RecordRow } from '../../../core/statemachine/rows/record-row.ts';
import type { ChunkContext } from '../base/chunk-context.ts';
import { rowsOfChunk } from '../read/rows-of-chunk.ts';

interface EventRange {
  readonly gte: Uint8Array;
  readonly lt: Uint8Array;
  /** Returns true if no later record of the range expires before this one. */
  readonly isOldest: (record: RecordRow, nowMs: number, key: Uint8Array) => boolean;
}

/** Events that a wrong clock has dated in the future can precede expired ones. */
function isPast({ value }: RecordRow, nowMs: number): boolean {
  return !isFuture(decodeEvent(value).timeMs, nowMs);
}

const firstClickKey = Uint8Array.of(namespaces.eventByTime, ...clickIndexPrefix);
const ranges: readonly EventRange[] = [
  { gte: Uint8Array.of(namespaces.eventByTime), lt: firstClickKey, isOldest: isPast },
  { gte: firstClickKey, lt: Uint8Array.of(namespaces.eventByTime + 1), isOldest: isPast },
  // The position of a run is later than its date only after a correction of the time.
  { ...recordsOf('eventRun'), isOldest: (_, nowMs, key) => !isFuture(placeOfRun(key.subarray(1)).positionMs, nowMs) },
  // These are ordered by code, and can be in another chunk than the index by time.
  { ...recordsOf('event'), isOldest: () => false },
  { ...recordsOf('linkOrigin'), isOldest: () => false },
];

function recordsOf(kind: RecordKind): Pick<EventRange, 'gte' | 'lt'> {
  const number = recordKinds[kind];
  return { gte: Uint8Array.of(namespaces.record, number), lt: Uint8Array.of(namespaces.record, number + 1) };
}

/**
 * Returns the names of the chunks with an expired event. Ordinary merges rarely reach the oldest run, so it
 * would keep such events indefinitely.
 * @throws ObjectStoreError, ObjectMissingError, ChunkCorruptError
 */
export async function findExpiredEvents(context: ChunkContext, chunks: readonly ChunkRecord[]): Promise<string[]> {
  const found: string[] = [];
  for (const chunk of chunks)
    for (const range of ranges) {
      if (!(await hasExpired(context, chunk, range))) continue;
      found.push(chunk.object.name);
      break;
    }
  return found;
}

async function hasExpired(context: ChunkContext, chunk: ChunkRecord, range: EventRange): Promise<boolean> {
  const { firstKey, lastKey } = chunk.object;
  if (compareBytes(lastKey, range.gte) < 0 || compareBytes(firstKey, range.lt) >= 0) return false;
  for await (const rows of rowsOfChunk(context, chunk, [range])) {
    const nowMs = context.clock.nowMs();
    for (const { key, value } of rows) {
      const record = decodeRecordRow(value);
      if (record === undefined) continue;
      if (unexpired(record, nowMs) === undefined) return true;
      if (range.isOldest(record, nowMs, key)) return false;
    }
  }
  return false;
}
