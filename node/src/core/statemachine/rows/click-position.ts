// SPDX-License-Identifier: Apache-2.0
// Encodes the position of a segment's entry, which is `revision * 4096 + index` and can take 65 bits.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import type { Revision } from '@shortlink/common/ids.ts';

/** A bigint only beyond the safe integers, so that `===` and `<` compare any two positions. */
export type ClickPosition = number | bigint;

/** The maximum number of entries for one series in a segment. */
export const entriesPerSeriesMax = 4096;

export function clickPosition(revision: Revision, index: number): ClickPosition {
  const position = revision * entriesPerSeriesMax + index;
  return Number.isSafeInteger(position) ? position : BigInt(revision) * BigInt(entriesPerSeriesMax) + BigInt(index);
}

/** Writes a varint of up to ten bytes. */
export function writeClickPosition(writer: ByteWriter, position: ClickPosition): ByteWriter {
  if (typeof position === 'number') return writer.varint(position);
  for (const shift of [0n, 7n]) writer.uint8(Number((position >> shift) & 0x7fn) | 0x80);
  return writer.varint(Number(position >> 14n));
}

/** @throws DecodeError */
export function readClickPosition(reader: ByteReader): ClickPosition {
  let low = 0;
  for (const shift of [0, 7]) {
    const byte = reader.uint8();
    low |= (byte & 0x7f) << shift;
    if (byte < 0x80) return low;
  }
  const revision = reader.varint() * (2 ** 14 / entriesPerSeriesMax) + Math.floor(low / entriesPerSeriesMax);
  if (!Number.isSafeInteger(revision)) throw new DecodeError('the position of a click exceeds 2^65');
  return clickPosition(revision, low % entriesPerSeriesMax);
}
