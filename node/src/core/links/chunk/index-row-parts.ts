// SPDX-License-Identifier: Apache-2.0
// Splits creator and expiry index rows into parts that compress well, and reassembles the rows. This module handles row
// version 1 (docs/spec/row-format.md). The keys of both indexes contain an eight-byte number. In the creator index, the
// number follows the creator ID. In the expiry index, the number precedes the code.
import { equalBytes, newBytes } from '@shortlink/common/bytes.ts';
import type { ChunkRow } from '../../chunk/format/chunk-row.ts';
import { getUint64, namespaces, setUint64 } from '../../statemachine/rows/keys.ts';

export interface IndexRowParts {
  /** The length-prefixed creator. Empty in the expiry index. */
  readonly head: Uint8Array;
  /** The link's create revision in the creator index, or its expiry time in the expiry index. */
  readonly number: number;
  /** Empty in a tombstone of the creator index. */
  readonly code: Uint8Array;
  readonly isTombstone: boolean;
}

const rowVersion = 1;
const live = 0;
const tombstone = 1;
const numberBytes = 8;
const valueHeadBytes = 3;
/** A longer code would need more than one byte for its length. */
export const indexCodeMaxBytes = 0x7f;

export function isIndexNamespace(namespace: number): boolean {
  return namespace === namespaces.linkByCreator || namespace === namespaces.linkByExpiry;
}

/** Splits a row into its parts. Returns undefined if the parts would not restore exactly the same row. */
export function splitIndexRow({ key, value }: ChunkRow): IndexRowParts | undefined {
  const headEnd = key[0] === namespaces.linkByCreator ? 2 + (key[1] ?? 0) : 1;
  const codeStart = headEnd + numberBytes;
  const isTombstone = value[1] === tombstone;
  if (key.length < codeStart || !isIndexValue(value)) return undefined;
  const number = getUint64(key, headEnd);
  const parts = { head: key.subarray(1, headEnd), number, code: value.subarray(valueHeadBytes), isTombstone };
  if (!Number.isSafeInteger(number)) return undefined;
  if (key[0] === namespaces.linkByCreator) return key.length === codeStart ? parts : undefined;
  const keyCode = key.subarray(codeStart);
  if (keyCode.length > indexCodeMaxBytes || !(isTombstone || equalBytes(keyCode, parts.code))) return undefined;
  return { ...parts, code: keyCode };
}

function isIndexValue(value: Uint8Array): boolean {
  if (value[0] !== rowVersion) return false;
  if (value[1] === tombstone) return value.length === 2;
  const codeLength = value[2] ?? Infinity;
  return value[1] === live && codeLength <= indexCodeMaxBytes && value.length === valueHeadBytes + codeLength;
}

export function joinIndexRow(namespace: number, { head, number, code, isTombstone }: IndexRowParts): ChunkRow {
  const keyCode = namespace === namespaces.linkByExpiry ? code : noCode;
  const key = newBytes(1 + head.length + numberBytes + keyCode.length);
  key[0] = namespace;
  key.set(head, 1);
  setUint64(key, 1 + head.length, number);
  key.set(keyCode, 1 + head.length + numberBytes);
  if (isTombstone) return { key, value: Uint8Array.of(rowVersion, tombstone) };
  const value = newBytes(valueHeadBytes + code.length);
  value[0] = rowVersion;
  value[1] = live;
  value[2] = code.length;
  value.set(code, valueHeadBytes);
  return { key, value };
}

const noCode = new Uint8Array(0);
