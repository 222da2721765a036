// SPDX-License-Identifier: Apache-2.0
// Gives series commands access to their records, in any tier.
import { assert } from '@shortlink/common/assert.ts';
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { bucketMs, resolutions } from '@shortlink/common/data/series.ts';
import { namespaces } from '../../rows/keys.ts';
import type { PointRow } from '../../rows/keys.ts';
import { unexpired } from '../../rows/record-row.ts';
import type { BucketId } from '../../rows/series-row.ts';
import { readName } from '../../rows/wire-fields.ts';
import { findRow } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { coldLookupOf } from '../base/cold-lookup.ts';
import type { ColdLookupResult, ColdRow } from '../base/cold-lookup.ts';
import type { ColdCheckSpec } from '../base/command-spec.ts';
import { findRecord, replaceRecord } from '../records/record-rows.ts';

/** The result of the cold check for each row of a command, in order. Empty if there was no check. */
export type ColdLookups = readonly (ColdLookupResult | undefined)[];

/**
 * The maximum number of rows per command. The cold lookups must fit into one proposal, and each carries a whole row of
 * up to about 8 KiB.
 */
export const commandMaxRows = 400;

export const coldCheckOfRecords = {
  hasGeneratedCode: () => false,
  withColdRows: <Command extends { readonly coldLookups: ColdLookups }>(
    command: Command,
    coldRows: readonly ColdRow[],
  ): Command => ({ ...command, coldLookups: coldRows.map(coldLookupOf) }),
};

/** The cold check for a command that reads only its first rows, and overwrites the others. */
export function coldCheckOfFirst<Command extends { readonly coldLookups: ColdLookups }>(
  countOf: (command: Command) => number,
): ColdCheckSpec<Command> {
  return {
    ...coldCheckOfRecords,
    withColdRows: (command, coldRows) => coldCheckOfRecords.withColdRows(command, coldRows.slice(0, countOf(command))),
  };
}

export function recordRows(keys: readonly Uint8Array[]): PointRow[] {
  return keys.map((suffix) => ({ namespace: namespaces.record, suffix }));
}

export function writeBucketId(writer: ByteWriter, { resolution, startMs }: BucketId): void {
  writer.uint8(resolutions.indexOf(resolution)).varint(startMs / bucketMs[resolution]);
}

/** @throws DecodeError */
export function readBucketId(reader: ByteReader): BucketId {
  const resolution = readName(reader, resolutions);
  return { resolution, startMs: reader.varint() * bucketMs[resolution] };
}

export interface OpenRecord {
  /** Returns the current value; undefined if the record is absent or has expired. */
  get(): Uint8Array | undefined;
  put(value: Uint8Array, expiresAtMs: number | undefined): void;
}

/**
 * Returns a read/write handle for each record, or undefined if the leader must repeat the cold check. All rows are
 * checked before any is written, so a command is atomic.
 */
export function openRecords(
  context: ApplyContext,
  keys: readonly Uint8Array[],
  cold: ColdLookups,
): OpenRecord[] | undefined {
  const { state } = context;
  const isUnknown = (key: Uint8Array, i: number): boolean =>
    findRow(context, namespaces.record, key, cold[i]) === 'lookAgain';
  if (state.chunkSetVersion !== 0 && keys.some(isUnknown)) return undefined;
  return keys.map((key, i) => ({
    get() {
      const stored = findRecord(context, key, cold[i]);
      assert(stored !== 'lookAgain', 'a row that passed the cold check failed it on the second lookup');
      return unexpired(stored, context.retentionMs)?.value;
    },
    // No index covers these records, so the previous version is not needed.
    put: (value, expiresAtMs) =>
      replaceRecord(context, key, undefined, { value, revision: state.revision, expiresAtMs }),
  }));
}
