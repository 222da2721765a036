// SPDX-License-Identifier: Apache-2.0
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { concatBytes } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { decodeStreamHead, encodeStreamHead } from './stream-head.ts';
import type { StreamHead } from './stream-head.ts';
import { keepAll } from './stream-retention.ts';

const untagged: StreamHead = {
  settings: { contentType: 'text/plain', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false },
  incarnation: 1,
  lineage: 2,
  first: 3,
  next: 9,
  isDeleted: false,
  isClosed: false,
  usedMs: 1000,
  order: undefined,
  fence: undefined,
  rewinds: [],
  retention: keepAll,
  marks: [],
};
const head: StreamHead = { ...untagged, fence: 'mine', marks: [{ number: 9, timeMs: 1000, bytes: 70 }] };
const unknownField = (...value: number[]) => new ByteWriter().varint(300).bytes(Uint8Array.from(value)).finish();

it('a stream head is decoded even if unknown tagged fields precede or follow the known fields', () => {
  const fixed = encodeStreamHead(untagged);
  const known = encodeStreamHead(head).subarray(fixed.length);
  for (const unknown of [unknownField(), unknownField(4, 0xff, 0xff)])
    expect(decodeStreamHead(concatBytes(fixed, unknown, known, unknown))).toEqual(head);
});

it('a stream head is rejected if it is truncated within an unknown field', () => {
  const bytes = concatBytes(encodeStreamHead(head), unknownField(1, 2, 3));
  expect(() => decodeStreamHead(bytes.subarray(0, -1))).toThrow(DecodeError);
});
