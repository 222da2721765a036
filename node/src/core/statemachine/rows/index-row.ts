// SPDX-License-Identifier: Apache-2.0
// Encodes the rows of the creator and expiry indexes. A tombstone shadows the same key in older generations and chunks.
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { fromUtf8, isUtf8 } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import type { Namespace } from './keys.ts';
import { expectVersion } from './wire-fields.ts';

/** An entry in an older generation or a chunk can be stale, so readers check each entry against its source row. */
export interface IndexSpec<Source> {
  readonly namespace: Namespace;
  /** Returns the key suffix and value of the source's entry; undefined if it has none. */
  entryOf(source: Source): { readonly key: Uint8Array; readonly value: Uint8Array } | undefined;
  tombstone(revision: Revision): Uint8Array;
  /** True if the entry is rewritten on every change to the source row, even when its key stays the same. */
  readonly isRewritten: boolean;
}

const formatVersion = 1;
const live = 0;
const tombstone = 1;

/** Encodes a row that points to the link with this code (UTF-8). */
export function encodeIndexRow(code: Uint8Array): Uint8Array {
  return new ByteWriter().uint8(formatVersion).uint8(live).bytes(code).finish();
}

export const indexTombstone: Uint8Array = Uint8Array.of(formatVersion, tombstone);

/** Returns the code, or undefined for a tombstone. @throws DecodeError */
export function decodeIndexRow(value: Uint8Array): string | undefined {
  const code = codeInIndexRow(value);
  return code && fromUtf8(code);
}

/** Validates the row without building a string. @throws DecodeError */
export function isIndexTombstone(value: Uint8Array): boolean {
  return codeInIndexRow(value) === undefined;
}

/** Returns the code in UTF-8, or undefined for a tombstone. @throws DecodeError */
export function codeInIndexRow(value: Uint8Array): Uint8Array | undefined {
  const reader = new ByteReader(value);
  expectVersion(reader, formatVersion, 'index row');
  const kind = reader.uint8();
  if (kind > tombstone) throw new DecodeError(`index row of unknown kind ${kind}`);
  const code = kind === live ? reader.bytes() : undefined;
  if (code !== undefined && !isUtf8(code)) throw new DecodeError('text is not UTF-8');
  reader.end();
  return code;
}
