// SPDX-License-Identifier: Apache-2.0
// The format of the click index's parts (docs/spec/click-index.md). A part has visits of one series on one day. Unlike a
// row, it has no dictionary and consists of whole 32-bit words, so reading it takes only a few operations per cell.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { KindCounts } from '../../click-storage/click-series.ts';

export const partKinds = { cells: 0, dailySums: 1, totals: 2 } as const;
const kindBits = 2;
/** The checksum, the series and kind, and the number of words that follow. */
const headerWords = 3;
/** The widths of a cell's fields. A profile or referrer takes the rest of its word. */
export const cellBits = { country: 10, quarter: 7, count: 3 } as const;
export const wordValues: number = 2 ** 32;
/** If a cell has this count, two more words have the real one. */
export const largeCount: number = 2 ** cellBits.count - 1;
/** This bit in the first word of a target says that the IDs of the link's URL and of the rule follow. */
export const hasRuleWords: number = 1 << cellBits.count;
/** The referrer of a visit that had none. No term has this number. */
export const directReferrer: number = 2 ** (32 - cellBits.country) - 1;

export function longWords(count: number): readonly number[] {
  return [Math.floor(count / wordValues), count % wordValues];
}

export function longAt(words: Int32Array, position: number): number {
  return (words[position] ?? 0) * wordValues + ((words[position + 1] ?? 0) >>> 0);
}

/** Totals are read without knowing their day, so they state it, for the parts that follow them. */
export function encodeTotals(day: number, seriesId: number, { clicks, bots, previews }: KindCounts): Uint8Array {
  return encodePart(0, seriesId, partKinds.totals, [
    day,
    ...longWords(clicks),
    ...longWords(bots),
    ...longWords(previews),
  ]);
}

export function encodePart(day: number, seriesId: number, kind: number, body: readonly number[]): Uint8Array {
  const words = new Int32Array([0, (seriesId << kindBits) | kind, body.length, ...body]);
  words[0] = checksumOf(day, words, 1, words.length);
  return new Uint8Array(words.buffer);
}

/** Steps through concatenated parts. */
export class PartCursor {
  day: number;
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
    const tagged = words[header + 1] ?? 0;
    this.seriesId = tagged >> kindBits;
    this.kind = tagged & ((1 << kindBits) - 1);
    const isTotals = this.kind === partKinds.totals;
    if (end < start || end > words.length || words[header] !== checksumOf(isTotals ? 0 : day, words, header + 1, end))
      throw new DecodeError(`a part of day ${day} has a wrong checksum`);
    if (isTotals) this.day = words[start] ?? 0;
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
