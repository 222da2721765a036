// SPDX-License-Identifier: Apache-2.0
// Encodes and validates the concatenated links of a `createLinks` command. Each link has a flag byte, followed by the
// same bytes that end a link row. A replica can therefore copy a link from the log into its row without decoding the
// strings.
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { isUtf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { readFlag, writeFlag } from '../../statemachine/rows/wire-fields.ts';

export interface NewLinkFields {
  readonly url: string;
  readonly creatorId: string;
  readonly expiresAtMs: number | undefined;
}

/** A new link within an encoded command. Its arrays are views into the command's bytes. */
export interface NewLinkRow {
  readonly expiresAtMs: number | undefined;
  /** UTF-8. */
  readonly creatorId: Uint8Array;
  /** UTF-8. */
  readonly url: Uint8Array;
  /** The expiry, creator and URL, encoded as in a link row. */
  readonly tail: Uint8Array;
}

export function writeNewLink(writer: ByteWriter, { url, creatorId, expiresAtMs }: NewLinkFields): void {
  writeFlag(writer, expiresAtMs !== undefined);
  if (expiresAtMs !== undefined) writer.varint(expiresAtMs);
  writer.text(creatorId).text(url);
}

/** Reads new links in their order. It creates a view of a field only when that field is used. */
export class NewLinkReader implements NewLinkRow {
  expiresAtMs: number | undefined;
  readonly #bytes: Uint8Array;
  readonly #reader: ByteReader;
  #tailStart = 0;
  #creatorStart = 0;
  #creatorEnd = 0;
  #urlStart = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#reader = new ByteReader(bytes);
  }

  get creatorId(): Uint8Array {
    return this.#bytes.subarray(this.#creatorStart, this.#creatorEnd);
  }

  get url(): Uint8Array {
    return this.#bytes.subarray(this.#urlStart, this.#reader.offset);
  }

  get tail(): Uint8Array {
    return this.#bytes.subarray(this.#tailStart, this.#reader.offset);
  }

  /** The result is valid until the next call. @throws DecodeError */
  next(): NewLinkRow {
    const reader = this.#reader;
    const hasExpiry = readFlag(reader);
    this.#tailStart = reader.offset;
    this.expiresAtMs = hasExpiry ? reader.varint() : undefined;
    this.#creatorStart = this.#skipText();
    this.#creatorEnd = reader.offset;
    this.#urlStart = this.#skipText();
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
      const { url, creatorId } = reader.next();
      const text =
        textProblem('url', url, limits.urlMaxBytes) ?? textProblem('creatorId', creatorId, limits.creatorIdMaxBytes);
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
