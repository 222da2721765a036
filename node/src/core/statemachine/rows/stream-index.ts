// SPDX-License-Identifier: Apache-2.0
// Makes the rows of the index of streams: one by name, and for a stream that ends by its time a reminder, which sorts by that time.
import { ByteReader } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { emptyBytes, utf8 } from '@shortlink/common/bytes.ts';
import { streamEndMs } from './stream-head.ts';
import type { StreamHead } from './stream-head.ts';

/** When to look whether a stream has ended. Uses that prolong the stream leave it as it is, so that they write no further row. */
export interface EndReminder {
  readonly name: string;
  readonly dueMs: number;
}

/** No name of a client's stream begins with it. */
export const reservedPrefix = '$';
export const remindersPrefix = `${reservedPrefix}ends.`;
const timeDigits = 15;
/** Timestamps of RFC 3339 and of Protocol Buffers end before the year 10000. */
const neverMs = 253_402_300_800_000;

export function isReservedName(name: string): boolean {
  return name.startsWith(reservedPrefix);
}

/** Returns when a stream ends unless it is used before; undefined: never, or later than a timestamp can say. */
export function expectedExpiryMs(head: StreamHead): number | undefined {
  const endMs = streamEndMs(head);
  return endMs !== undefined && endMs < neverMs ? endMs : undefined;
}

export function reminderKey({ name, dueMs }: EndReminder): Uint8Array {
  return utf8(`${remindersPrefix}${String(dueMs).padStart(timeDigits, '0')}${name}`);
}

export function reminderOf(key: string): EndReminder {
  const end = remindersPrefix.length + timeDigits;
  return { name: key.slice(end), dueMs: Number(key.slice(remindersPrefix.length, end)) };
}

/** Returns the rows of a stream that is there. Hidden streams need no reminder: their janitor looks at all of them. */
export function indexRowsOf(
  name: string,
  head: StreamHead,
): readonly { readonly key: Uint8Array; readonly value: Uint8Array }[] {
  const dueMs = isReservedName(name) ? undefined : expectedExpiryMs(head);
  if (dueMs === undefined) return [{ key: utf8(name), value: emptyBytes }];
  return [
    { key: utf8(name), value: new ByteWriter().varint(dueMs).finish() },
    { key: reminderKey({ name, dueMs }), value: emptyBytes },
  ];
}

/** Reads from the row by name before which time the stream does not end. */
export function earliestEndMs(value: Uint8Array): number {
  return value.length === 0 ? Infinity : new ByteReader(value).varint();
}
