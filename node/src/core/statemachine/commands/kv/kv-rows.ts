// SPDX-License-Identifier: Apache-2.0
// Finds, writes and removes the rows of key-value pairs, and checks their sizes and revisions.
import type { Revision } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { namespaces } from '../../rows/keys.ts';
import type { PointRow } from '../../rows/keys.ts';
import { decodeKvValue, encodeKvValue } from '../../rows/kv-row.ts';
import type { KvRowValue } from '../../rows/kv-row.ts';
import { findRow, putRow, removeRow } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import type { ColdLookupResult } from '../base/cold-lookup.ts';

/**
 * The fields of a stored key that a write may depend on. The old value is excluded, because large values are discarded
 * when their rows are read.
 */
type PairRevisions = Omit<KvRowValue, 'value'>;

/** The result of looking up a key. `row` is undefined if the key does not exist or has only a tombstone. */
type FoundPair = { readonly row: PairRevisions | undefined } | 'lookAgain';

export function findPair(context: ApplyContext, key: Uint8Array, cold: ColdLookupResult | undefined): FoundPair {
  const found = findRow(context, namespaces.kv, key, cold);
  if (found === 'lookAgain') return found;
  if (found.value === undefined) return { row: undefined };
  const row = decodeKvValue(found.value);
  return { row: row.value === undefined ? undefined : row };
}

export function kvRowOf(key: Uint8Array): PointRow {
  return { namespace: namespaces.kv, suffix: key };
}

/** Returns whether the row satisfies `ifRevision`, where 0 means that the key must not exist. */
export function hasRevision(row: PairRevisions | undefined, ifRevision: Revision | undefined): boolean {
  return ifRevision === undefined || ifRevision === (row?.revision ?? 0);
}

interface PairChange {
  readonly value: Uint8Array;
  readonly before: PairRevisions | undefined;
  readonly revision: Revision;
}

export function putPair(context: ApplyContext, key: Uint8Array, { value, before, revision }: PairChange): void {
  const createRevision = before?.createRevision ?? revision;
  const version = (before?.version ?? 0) + 1;
  putRow(context, namespaces.kv, key, encodeKvValue({ value, createRevision, revision, version }));
}

export function removePair(context: ApplyContext, key: Uint8Array, revision: Revision): void {
  const tombstone = encodeKvValue({ value: undefined, createRevision: revision, revision, version: 0 });
  removeRow(context, namespaces.kv, key, tombstone);
}

export function keyProblem({ length }: Uint8Array): string | undefined {
  const max = limits.kvKeyMaxBytes;
  return length === 0 || length > max ? `key must be 1 to ${max} bytes, got ${length}` : undefined;
}

export function valueProblem({ length }: Uint8Array): string | undefined {
  const max = limits.kvValueMaxBytes;
  return length > max ? `value must be at most ${max} bytes, got ${length}` : undefined;
}
