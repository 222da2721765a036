// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { field } from '../../rows/fields.ts';
import { readFlag, readOptional, writeFlag } from '../../rows/wire-fields.ts';

/**
 * Before proposing a write, the leader looks up the key in the chunks. The result of that lookup is used only
 * if the hot tier has no row for the key. It is invalid if a generation has been retired since the lookup.
 */
export interface ColdLookupResult {
  /** The chunk-set version at the time of the cold check. */
  readonly version: number;
  /** The newest stored row in any chunk, or undefined if no chunk has one. */
  readonly prior: Uint8Array | undefined;
}

/**
 * The result of the cold check for one row. `perhapsTaken` means that a chunk filter matched a generated code.
 * Undefined if the hot tier has the row, or if nothing was looked up.
 */
export type ColdRow = ColdLookupResult | 'perhapsTaken' | undefined;

export function writeColdLookup(writer: ByteWriter, lookup: ColdLookupResult | undefined): void {
  writeFlag(writer, lookup !== undefined);
  if (lookup === undefined) return;
  writeFlag(writer.varint(lookup.version), lookup.prior !== undefined);
  if (lookup.prior !== undefined) writer.bytes(lookup.prior);
}

/** @throws DecodeError */
export function readColdLookup(reader: ByteReader): ColdLookupResult | undefined {
  if (!readFlag(reader)) return undefined;
  return { version: reader.varint(), prior: readOptional(reader, () => reader.bytes()) };
}

/** The leader sets this field, so the sender of a command leaves it out. */
export const coldField = field.omissible({ write: writeColdLookup, read: readColdLookup });

/** The cold check for commands that depend on one row and store the lookup result in a `cold` field. */
export const coldCheckOfOneRow = {
  hasGeneratedCode: () => false,
  withColdRows: <Command extends { readonly cold?: ColdLookupResult | undefined }>(
    command: Command,
    [coldRow]: readonly ColdRow[],
  ): Command => ({ ...command, cold: coldLookupOf(coldRow) }),
};

/**
 * Returns the lookup result for a row that does not belong to a generated code. Such rows are read from the chunks
 * rather than only checked against the chunk filters, so `perhapsTaken` cannot occur.
 */
export function coldLookupOf(coldRow: ColdRow): ColdLookupResult | undefined {
  assert(coldRow !== 'perhapsTaken', 'only generated codes may be checked against chunk filters alone');
  return coldRow;
}
