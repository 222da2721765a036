// SPDX-License-Identifier: Apache-2.0
// The format of the click index's parts (docs/spec/click-index.md). A part has visits of one series on one day. Unlike a
// row, it has no dictionary and consists of whole 32-bit words, so reading it takes only a few operations per cell.
import { DecodeError } from '@shortlink/common/byte-reader.ts';

export const partKinds = { cells: 0, dailySums: 1 } as const;
/** The checksum, the series and kind, and the number of words that follow. */
const headerWords = 3;
/** The widths of a cell's fields. A profile or referrer takes the rest of its word. */
export const cellBits = { country: 10, quarter: 7, count: 3 } as const;
export const wordValues: number = 2 ** 32;

export function encodePart(day: number, seriesId: number, kind: number, body: readonly number[]): Uint8Array {
  const words = new Int32Array([0, (seriesId << 1) | kind, body.length, ...body]);
  words[0] = checksumOf(day, words, 1, words.length);
  return new Uint8Array(words.buffer);
}

/** Steps through concatenated parts. */
export class PartCursor {
  readonly day: number;
  readonly words: Int32Array;
  seriesId = 0;
  kind = 0;
  /** The positions in `words` of the current part's body. */
  start = 0;
  end = 0;

  constructor(day: number, page: Uint8Array) {
    this.day = day;
    this.words = new Int32Array(page.buffer, page.byteOffset, Math.ceil(page.length / 4));
  }

  /** Returns false after the last part. @throws DecodeError */
  next(): boolean {
    const { day, words, end: header } = this;
    if (header >= words.length) return false;
    const start = header + headerWords;
    const end = start + (words[header + 2] ?? 0);
    if (end < start || end > words.length || words[header] !== checksumOf(day, words, header + 1, end))
      throw new DecodeError(`a part of day ${day} has a wrong checksum`);
    const tagged = words[header + 1] ?? 0;
    this.seriesId = tagged >> 1;
    this.kind = tagged & 1;
    this.start = start;
    this.end = end;
    return true;
  }
}

/** Removes the parts of a series from concatenated parts, in place. @throws DecodeError */
export function withoutSeries(day: number, page: Uint8Array, seriesId: number): Uint8Array {
  const part = new PartCursor(day, page);
  let kept = 0;
  while (part.next()) {
    if (part.seriesId === seriesId) continue;
    const header = part.start - headerWords;
    if (kept < header) part.words.copyWithin(kept, header, part.end);
    kept += part.end - header;
  }
  return page.subarray(0, 4 * kept);
}

/** Changing any one word changes the result. Most parts are so small that calling a native checksum takes longer. */
function checksumOf(day: number, words: Int32Array, start: number, end: number): number {
  let hash = ~day;
  for (let i = start; i < end; i++) hash = Math.imul(hash ^ (hash >>> 15) ^ (words[i] ?? 0), 0x01_00_01_93);
  return hash;
}
