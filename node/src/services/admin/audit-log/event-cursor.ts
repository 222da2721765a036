// SPDX-License-Identifier: Apache-2.0
// The cursor of the audit log. Shards have independent clocks, so a cursor holds one position per key range. It names
// no shard, and therefore stays valid across splits, merges and restores.
import { defined } from '@shortlink/common/assert.ts';
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { compareBytes, emptyBytes, equalBytes } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardInfo } from '../../../core/cluster/cluster-map.ts';
import { eventPositionBytes } from '../../../core/statemachine/rows/event-row.ts';
import { getUint64 } from '../../../core/statemachine/rows/keys.ts';
import { readFlag, readList, writeFlag, writeList } from '../../../core/statemachine/rows/wire-fields.ts';
import { fromBase64Url, toBase64Url } from '../../shared/base64url.ts';

/** The routing keys from `start` up to the start of the next range. */
export interface CursorRange {
  readonly start: Uint8Array;
  /** The position of the last event that was examined, or empty if there is none. */
  readonly position: Uint8Array;
}

export interface EventCursor {
  readonly isNewestFirst: boolean;
  /** All events before this time have been returned. It shows whether unread events may have expired. */
  readonly readUntilMs: number;
  /** Sorted, and covering all routing keys. */
  readonly ranges: readonly CursorRange[];
}

export const unreadRanges: readonly CursorRange[] = [{ start: emptyBytes, position: emptyBytes }];

/** Returns the parts of the ranges that are inside the shard. */
export function rangesIn(ranges: readonly CursorRange[], { start, end }: ShardInfo): readonly CursorRange[] {
  const inside = ranges.filter(
    (range) => compareBytes(range.start, start) > 0 && (end === undefined || compareBytes(range.start, end) < 0),
  );
  return [{ start, position: positionAt(ranges, start) }, ...inside];
}

export function positionAt(ranges: readonly CursorRange[], key: Uint8Array): Uint8Array {
  const range = ranges.findLast(({ start }) => compareBytes(start, key) <= 0);
  return defined(range, 'range of a routing key').position;
}

export function encodeCursor({ isNewestFirst, readUntilMs, ranges }: EventCursor): string {
  const distinct = ranges.filter(({ position }, i) => {
    const previous = ranges[i - 1];
    return previous === undefined || !equalBytes(previous.position, position);
  });
  const writer = new ByteWriter().varint(readUntilMs);
  writeFlag(writer, isNewestFirst);
  writeList(writer, distinct, (_, { start, position }) => {
    writeFlag(writer.bytes(start), position.length > 0);
    if (position.length > 0)
      writer.varint(getUint64(position, 0)).varint(getUint64(position, 8)).raw(position.subarray(16));
  });
  return toBase64Url(writer.finish());
}

/** @throws ServiceError invalid */
export function decodeCursor(text: string, isNewestFirst: boolean): EventCursor {
  try {
    const reader = new ByteReader(fromBase64Url(text) ?? emptyBytes);
    const cursor = {
      readUntilMs: reader.varint(),
      isNewestFirst: readFlag(reader),
      ranges: readList(reader, readRange),
    };
    reader.end();
    const { ranges } = cursor;
    const isSorted = ranges.slice(1).every(({ start }, i) => compareBytes(ranges[i]?.start ?? start, start) < 0);
    if (isSorted && ranges[0]?.start.length === 0 && cursor.isNewestFirst === isNewestFirst) return cursor;
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
  }
  const message = 'invalid cursor; pass the cursor from the previous page of events, with the same order';
  throw new ServiceError('invalid', message, { field: 'cursor' });
}

function readRange(reader: ByteReader): CursorRange {
  const start = reader.bytes();
  if (!readFlag(reader)) return { start, position: emptyBytes };
  const [timeMs, revision, tie] = [reader.varint(), reader.varint(), reader.raw(eventPositionBytes - 16)];
  return { start, position: new ByteWriter().uint64(timeMs).uint64(revision).raw(tie).finish() };
}
