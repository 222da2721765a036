// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { concatBytes } from '@shortlink/common/bytes.ts';
import { unlistedCreator } from './creator-table.ts';
import { isLiveKind, linkKinds } from './link-block-layout.ts';
import type { LinkColumns } from './link-columns.ts';
import { urlMarkLimit } from './url-prefixes.ts';
import type { UrlPrefixes } from './url-prefixes.ts';

/** A row's strings other than its URL. */
interface OtherTexts {
  readonly key: Uint8Array | undefined;
  readonly value: Uint8Array | undefined;
  readonly creator: Uint8Array | undefined;
}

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
  /** The offset of the attribute block of each row that has one. */
  readonly #attributeOffsets: Uint32Array | undefined;
  readonly #others = new Map<number, OtherTexts>();

  /**
   * Finds the strings that follow the URLs.
   * @throws DecodeError
   */
  constructor(text: Uint8Array, urlBytes: number, columns: LinkColumns, prefixes: UrlPrefixes) {
    if (urlBytes > text.length) throw new DecodeError('the URLs of a block are longer than its text');
    this.#text = text;
    this.#prefixes = prefixes;
    this.#urls = new DataView(text.buffer, text.byteOffset, urlBytes);
    this.#urlCount = columns.countOf('createRevision');
    const reader = new ByteReader(text, urlBytes);
    if (columns.hasKind(linkKinds.hasAttributes)) this.#attributeOffsets = findAttributes(reader, columns.kinds);
    // Most blocks have no other strings, in which case no column needs to be decoded.
    if (reader.remaining > 0 || columns.hasKind(linkKinds.namedKey | linkKinds.opaqueValue))
      this.#readOthers(reader, columns);
    reader.end();
  }

  /**
   * Prepares for reading every URL. Otherwise, `urlOf` scans the text up to the requested one.
   * @throws DecodeError
   */
  findAllUrls(): void {
    this.#marks ??= findMarks(this.#urls, this.#urlCount);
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
    return new ByteReader(this.#text, defined(this.#attributeOffsets?.[row], 'attribute offset')).bytes();
  }

  /**
   * Returns the row's key, value or creator name from the text section. The row's kind or creator column must indicate
   * that the string is stored there.
   */
  otherOf(row: number, what: keyof OtherTexts): Uint8Array {
    const text = this.#others.get(row)?.[what];
    if (text === undefined) throw new DecodeError(`row ${row} of a block has no ${what} in the text`);
    return text;
  }

  #readOthers(reader: ByteReader, columns: LinkColumns): void {
    for (const [row, kind] of columns.kinds.entries()) {
      const isUnlisted = isLiveKind(kind) && columns.valueOf('creator', row) === unlistedCreator;
      const key = (kind & linkKinds.namedKey) === 0 ? undefined : reader.bytes();
      const value = (kind & linkKinds.opaqueValue) === 0 ? undefined : reader.bytes();
      const creator = isUnlisted ? reader.bytes() : undefined;
      if (key !== undefined || value !== undefined || creator !== undefined)
        this.#others.set(row, { key, value, creator });
    }
  }
}

function findAttributes(reader: ByteReader, kinds: Uint8Array): Uint32Array {
  return Uint32Array.from(kinds, (kind) => {
    const { offset } = reader;
    if ((kind & linkKinds.hasAttributes) !== 0) reader.skip(reader.varint());
    return offset;
  });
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
