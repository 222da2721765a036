// SPDX-License-Identifier: Apache-2.0
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { concatBytes } from '@shortlink/common/bytes.ts';
import { unlistedCreator } from './creator-table.ts';
import { isLiveKind, linkKinds } from './link-block-layout.ts';
import type { LinkColumns } from './link-columns.ts';
import { urlMarkLimit } from './url-prefixes.ts';
import type { UrlPrefixes } from './url-prefixes.ts';

/** A row's strings other than its URL and attributes, in storage order. */
const otherTexts = ['key', 'value', 'creator'] as const;
type OtherText = (typeof otherTexts)[number];

/**
 * Parses the decompressed text section of a link block. It contains the URLs, then the attribute blocks, then any other
 * strings that do not fit in a column.
 */
export class LinkTexts {
  readonly #text: Uint8Array;
  readonly #urls: DataView;
  readonly #urlCount: number;
  /**
   * The offset of each URL's mark, which is the byte that starts the URL and identifies its prefix. One extra element
   * holds the offset at which the last URL ends. Undefined until `findAllUrls` is called.
   */
  #marks: Uint32Array | undefined;
  readonly #prefixes: UrlPrefixes;
  readonly #columns: LinkColumns;
  /** The row at which `attributesOf` last stopped, so that reading rows in order skips each of them only once. */
  #attributesRow = 0;
  /** The offset of the first attribute block from `#attributesRow` on. */
  #attributesOffset: number;
  /** The offset of each row's other strings. Empty if no row has any. Most lookups do not need them. */
  #lazyOtherOffsets: readonly number[] | undefined;

  /** @throws DecodeError */
  constructor(text: Uint8Array, urlBytes: number, columns: LinkColumns, prefixes: UrlPrefixes) {
    if (urlBytes > text.length) throw new DecodeError('the URLs of a block are longer than its text');
    this.#text = text;
    this.#prefixes = prefixes;
    this.#urls = new DataView(text.buffer, text.byteOffset, urlBytes);
    this.#urlCount = columns.countOf('createRevision');
    this.#columns = columns;
    this.#attributesOffset = urlBytes;
  }

  /**
   * Prepares for reading every row, and checks the layout of the whole text. Otherwise, `urlOf` scans the text up to the requested one.
   * @throws DecodeError
   */
  findAllUrls(): void {
    this.#marks ??= findMarks(this.#urls, this.#urlCount);
    this.#otherOffsets();
  }

  /**
   * Returns a URL. `liveIndex` is the row's index among the live rows.
   *
   * @throws DecodeError
   */
  urlOf(liveIndex: number): Uint8Array {
    const at = this.#marks?.[liveIndex] ?? findMark(this.#urls, liveIndex);
    const mark = this.#text[at] ?? 0;
    const prefix = this.#prefixes.prefixOf(mark);
    if (prefix === undefined) throw new DecodeError(`there is no URL prefix ${mark}`);
    const rest = this.#text.subarray(at + 1, this.#marks?.[liveIndex + 1] ?? nextMark(this.#urls, at + 1));
    return prefix.length === 0 ? rest : concatBytes(prefix, rest);
  }

  /** Returns the attribute block of a row. The row's kind must have the `hasAttributes` flag. */
  attributesOf(row: number): Uint8Array {
    const isAhead = row >= this.#attributesRow;
    const reader = new ByteReader(this.#text, isAhead ? this.#attributesOffset : this.#urls.byteLength);
    skipAttributes(reader, this.#columns.kinds, isAhead ? this.#attributesRow : 0, row);
    this.#attributesRow = row;
    this.#attributesOffset = reader.offset;
    return reader.bytes();
  }

  /**
   * Returns the row's key, value or creator name from the text section. The row's kind or creator column must indicate
   * that the string is stored there.
   */
  otherOf(row: number, what: OtherText): Uint8Array {
    const offset = this.#otherOffsets()[row];
    if (offset === undefined || !this.#hasOther(row, what))
      throw new DecodeError(`row ${row} of a block has no ${what} in the text`);
    const reader = new ByteReader(this.#text, offset);
    this.#skipOthers(reader, row, what);
    return reader.bytes();
  }

  #otherOffsets(): readonly number[] {
    if (this.#lazyOtherOffsets !== undefined) return this.#lazyOtherOffsets;
    const columns = this.#columns;
    const reader = new ByteReader(this.#text, this.#urls.byteLength);
    if (columns.hasKind(linkKinds.hasAttributes)) skipAttributes(reader, columns.kinds, 0, columns.kinds.length);
    // Most blocks have no other strings, in which case no column needs to be decoded.
    const hasOthers = reader.remaining > 0 || columns.hasKind(linkKinds.namedKey | linkKinds.opaqueValue);
    const offsets = hasOthers ? this.#findOthers(reader) : [];
    reader.end();
    this.#lazyOtherOffsets = offsets;
    return offsets;
  }

  #findOthers(reader: ByteReader): number[] {
    const offsets: number[] = [];
    for (let row = 0; row < this.#columns.kinds.length; row++) {
      offsets.push(reader.offset);
      this.#skipOthers(reader, row);
    }
    return offsets;
  }

  /** Skips the row's other strings, or only those that precede `until`. */
  #skipOthers(reader: ByteReader, row: number, until?: OtherText): void {
    for (const what of otherTexts) {
      if (what === until) return;
      if (this.#hasOther(row, what)) reader.skip(reader.varint());
    }
  }

  #hasOther(row: number, what: OtherText): boolean {
    const kind = this.#columns.kindOf(row);
    if (what === 'creator') return isLiveKind(kind) && this.#columns.valueOf('creator', row) === unlistedCreator;
    return (kind & (what === 'key' ? linkKinds.namedKey : linkKinds.opaqueValue)) !== 0;
  }
}

/** Skips the attribute blocks of the rows from `start` to `end`. */
function skipAttributes(reader: ByteReader, kinds: Uint8Array, start: number, end: number): void {
  for (let row = start; row < end; row++)
    if (((kinds[row] ?? 0) & linkKinds.hasAttributes) !== 0) reader.skip(reader.varint());
}

/**
 * Returns the offsets of the marks, which are the bytes that start the URLs.
 * @throws DecodeError unless there are `count` marks and the first is at offset 0.
 */
function findMarks(urls: DataView, count: number): Uint32Array {
  const urlBytes = urls.byteLength;
  const marks = new Uint32Array(count + 1);
  let found = 0;
  for (let at = nextMark(urls, 0); at < urlBytes; at = nextMark(urls, at + 1)) {
    if (found < count) marks[found] = at;
    found++;
  }
  if (found !== count || (marks[0] ?? 0) !== 0)
    throw new DecodeError(`a block has ${found} URL markers, expected ${count}`);
  marks[count] = urlBytes;
  return marks;
}

/** @throws DecodeError if there is no mark with this index. */
function findMark(urls: DataView, index: number): number {
  let at = -1;
  for (let i = 0; i <= index; i++) at = nextMark(urls, at + 1);
  if (at >= urls.byteLength) throw new DecodeError(`a block has no URL ${index}`);
  return at;
}

/** Returns the offset of the first mark at or after `from`, or the length of the URLs if there is none. */
function nextMark(urls: DataView, from: number): number {
  const end = urls.byteLength;
  let at = from;
  while (at + 4 <= end && !mayHoldMark(urls.getInt32(at))) at += 4;
  while (at < end && urls.getUint8(at) >= urlMarkLimit) at++;
  return Math.min(at, end);
}

/**
 * Returns true if any byte of the word may be a mark, that is, below 0x20. Subtracting 0x20 from such a byte sets its
 * high bit.
 */
function mayHoldMark(word: number): boolean {
  return ((word - 0x2020_2020) & ~word & 0x8080_8080) !== 0;
}
