// SPDX-License-Identifier: Apache-2.0
// Encodes and validates the concatenated links of a `createLinks` command. Each link has a flag byte, followed by the
// same bytes that end a link row. A replica can therefore copy a link from the log into its row without decoding the
// strings.
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { emptyBytes, isUtf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { LinkAttributes } from '@shortlink/common/links/link-attributes.ts';
import { attributesProblem, decodeAttributes, encodeAttributes } from './attribute-block.ts';

export interface NewLinkFields {
  readonly url: string;
  readonly creatorId: string;
  readonly expiresAtMs: number | undefined;
  /** This and `attributes` require `encodedLinksLevel`. */
  readonly disabled?: boolean | undefined;
  readonly attributes?: LinkAttributes | undefined;
}

const flagBits = { hasExpiry: 1, disabled: 2, hasAttributes: 4 };
const allBits = flagBits.hasExpiry | flagBits.disabled | flagBits.hasAttributes;

/** A new link within an encoded command. Its arrays are views into the command's bytes. */
export interface NewLinkRow {
  readonly expiresAtMs: number | undefined;
  /** UTF-8. */
  readonly creatorId: Uint8Array;
  /** UTF-8. */
  readonly url: Uint8Array;
  readonly disabled: boolean;
  readonly hasAttributes: boolean;
  /** The attribute block. */
  readonly attributes: Uint8Array;
  /** The expiry, creator, URL and attributes, encoded as in a link row. */
  readonly tail: Uint8Array;
}

export function writeNewLink(writer: ByteWriter, link: NewLinkFields): void {
  const { url, creatorId, expiresAtMs } = link;
  const attributes = link.attributes === undefined ? emptyBytes : encodeAttributes(link.attributes);
  writer.uint8(
    (expiresAtMs === undefined ? 0 : flagBits.hasExpiry) |
      (link.disabled === true ? flagBits.disabled : 0) |
      (attributes.length > 0 ? flagBits.hasAttributes : 0),
  );
  if (expiresAtMs !== undefined) writer.varint(expiresAtMs);
  writer.text(creatorId).text(url);
  if (attributes.length > 0) writer.bytes(attributes);
}

/** Reads new links in their order. It creates a view of a field only when that field is used. */
export class NewLinkReader implements NewLinkRow {
  expiresAtMs: number | undefined;
  disabled = false;
  hasAttributes = false;
  readonly #bytes: Uint8Array;
  readonly #reader: ByteReader;
  #tailStart = 0;
  #creatorStart = 0;
  #creatorEnd = 0;
  #urlStart = 0;
  #urlEnd = 0;
  #attributesStart = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#reader = new ByteReader(bytes);
  }

  get creatorId(): Uint8Array {
    return this.#bytes.subarray(this.#creatorStart, this.#creatorEnd);
  }

  get url(): Uint8Array {
    return this.#bytes.subarray(this.#urlStart, this.#urlEnd);
  }

  get attributes(): Uint8Array {
    return this.#bytes.subarray(this.#attributesStart, this.#reader.offset);
  }

  get tail(): Uint8Array {
    return this.#bytes.subarray(this.#tailStart, this.#reader.offset);
  }

  /** The result is valid until the next call. @throws DecodeError */
  next(): NewLinkRow {
    const reader = this.#reader;
    const flags = reader.uint8();
    if (flags > allBits) throw new DecodeError(`new link with unknown flags ${flags}`);
    this.disabled = (flags & flagBits.disabled) !== 0;
    this.hasAttributes = (flags & flagBits.hasAttributes) !== 0;
    this.#tailStart = reader.offset;
    this.expiresAtMs = (flags & flagBits.hasExpiry) === 0 ? undefined : reader.varint();
    this.#creatorStart = this.#skipText();
    this.#creatorEnd = reader.offset;
    this.#urlStart = this.#skipText();
    this.#urlEnd = reader.offset;
    this.#attributesStart = this.hasAttributes ? this.#skipText() : reader.offset;
    return this;
  }

  /** Returns the offset at which the text starts. */
  #skipText(): number {
    const length = this.#reader.varint();
    this.#reader.skip(length);
    return this.#reader.offset - length;
  }

  /** Checks that no bytes are left. @throws DecodeError */
  end(): void {
    this.#reader.end();
  }
}

export function linkCountProblem(count: number): string | undefined {
  return Number.isInteger(count) && count >= 1 && count <= limits.batchMaxLinks
    ? undefined
    : `a batch must have 1 to ${limits.batchMaxLinks} links, got ${count}`;
}

/** Checks that `rows` contains exactly `count` valid links. Returns the first problem, or undefined. */
export function newLinkRowsProblem(rows: Uint8Array, count: number): string | undefined {
  const problem = linkCountProblem(count);
  if (problem !== undefined) return problem;
  try {
    const reader = new NewLinkReader(rows);
    for (let row = 0; row < count; row++) {
      const { url, creatorId, hasAttributes } = reader.next();
      const text =
        textProblem('url', url, limits.urlMaxBytes) ??
        textProblem('creatorId', creatorId, limits.creatorIdMaxBytes) ??
        (hasAttributes ? attributesProblem(decodeAttributes(reader.attributes, {})) : undefined);
      if (text !== undefined) return `link ${row}: ${text}`;
    }
    reader.end();
    return undefined;
  } catch (error) {
    if (error instanceof DecodeError) return error.message;
    throw error;
  }
}

function textProblem(field: string, text: Uint8Array, maxBytes: number): string | undefined {
  if (text.length === 0 || text.length > maxBytes) return `${field} must be 1 to ${maxBytes} bytes`;
  return isUtf8(text) ? undefined : `${field} is not UTF-8`;
}
