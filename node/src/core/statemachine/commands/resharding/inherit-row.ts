// SPDX-License-Identifier: Apache-2.0
// Writes a source shard's row into a target shard, together with its derived index rows. Only the hot tier is checked
// for the previous version, so a chunk may keep a stale index row, which readers tolerate. For adopted chunks, the
// filler supplies the missing tombstones (`staleIndexRows`).
import { defined } from '@shortlink/common/assert.ts';
import { equalBytes, fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { linkIndexes, recordIndexes } from '../../../links/rows/indexes.ts';
import type { IndexForm } from '../../../links/rows/indexes.ts';
import { decodeLinkRow } from '../../../links/rows/link-row.ts';
import type { LinkRow } from '../../../links/rows/link-row.ts';
import { isCopiedRow } from '../../rows/copied-row.ts';
import type { CopiedRow, IndexTombstone, InheritedRow, RowName } from '../../rows/copied-row.ts';
import type { IndexSpec } from '../../rows/index-row.ts';
import { idempotencyKey, namespaces } from '../../rows/keys.ts';
import { decodeKvValue, encodeKvValue } from '../../rows/kv-row.ts';
import { isPartsName } from '../../rows/message-parts.ts';
import { decodeRecordRow, recordKinds, recordTombstone } from '../../rows/record-row.ts';
import type { RecordRow } from '../../rows/record-row.ts';
import { decodeStreamHead } from '../../rows/stream-head.ts';
import { indexRowsOf } from '../../rows/stream-index.ts';
import { nameOfHead } from '../../rows/stream-keys.ts';
import { findRow, putEffect, putRow, removeRow } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { updateIndexes } from '../base/update-indexes.ts';

export function inheritRow(context: ApplyContext, row: InheritedRow): void {
  if (!isCopiedRow(row)) return putRow(context, row.namespace, row.suffix, row.value);
  const { namespace, suffix, value } = row;
  const { state, tx } = context;
  if (namespace === namespaces.idempotency) {
    const epoch = defined(state.idempotencyEpochs[0], 'idempotency epoch');
    if (value !== undefined) putEffect(context, idempotencyKey(tx.scope, epoch, suffix), value);
    return;
  }
  const found = findRow(context, namespace, suffix, undefined);
  const before = found === 'lookAgain' ? undefined : found.value;
  if (value !== undefined) putRow(context, namespace, suffix, value);
  // Link rows are never removed. A missing link row has therefore never existed, and needs no tombstone.
  else if (namespace !== namespaces.link) removeRow(context, namespace, suffix, recordTombstone(state.revision));

  if (namespace === namespaces.link && value !== undefined)
    updateIndexes(context, linkIndexes(state), linkOf(suffix, before), linkOf(suffix, value));
  else if (namespace === namespaces.record)
    updateIndexes(context, recordIndexes, recordOf(suffix, before), recordOf(suffix, value));
  else if (namespace === namespaces.stream) indexStream(context, nameOfHead(suffix), before, value);
}

/** Returns whether `staleIndexRows` applies to the row. */
export function isIndexed({ namespace, suffix }: RowName): boolean {
  if (namespace !== namespaces.record) return namespace === namespaces.link;
  return suffix[0] === recordKinds.linkHistory || suffix[0] === recordKinds.event;
}

/** Returns tombstones for the index rows that a link or record loses when `row` replaces the value `before`. */
export function staleIndexRows(
  state: IndexForm & { readonly revision: Revision },
  { namespace, suffix, value }: CopiedRow,
  before: Uint8Array,
): IndexTombstone[] {
  const compare = <Source>(indexes: readonly IndexSpec<Source>[], old?: Source, next?: Source): IndexTombstone[] =>
    indexes.flatMap((index) => {
      const [key, nextKey] = [old, next].map((source) =>
        source === undefined ? undefined : index.entryOf(source)?.key,
      );
      if (key === undefined || (nextKey !== undefined && equalBytes(key, nextKey))) return [];
      return [{ namespace: index.namespace, suffix: key, value: index.tombstone(state.revision) }];
    });
  return namespace === namespaces.link
    ? compare(linkIndexes(state), linkOf(suffix, before), linkOf(suffix, value))
    : compare(recordIndexes, recordOf(suffix, before), recordOf(suffix, value));
}

function linkOf(suffix: Uint8Array, value: Uint8Array | undefined): LinkRow | undefined {
  return value && decodeLinkRow(fromUtf8(suffix), value);
}

function recordOf(suffix: Uint8Array, value: Uint8Array | undefined): (RecordRow & { suffix: Uint8Array }) | undefined {
  const record = decodeRecordRow(value);
  return record && { ...record, suffix };
}

function indexStream(
  context: ApplyContext,
  name: string | undefined,
  before: Uint8Array | undefined,
  after: Uint8Array | undefined,
): void {
  if (name === undefined) return;
  const { revision } = context.state;
  const entries = nameEntries(name, after);
  for (const key of [utf8(name), ...nameEntries(name, before).map((entry) => entry.key)])
    if (!entries.some((entry) => equalBytes(entry.key, key)))
      removeRow(context, namespaces.streamByName, key, recordTombstone(revision));
  for (const { key, value } of entries)
    putRow(
      context,
      namespaces.streamByName,
      key,
      encodeKvValue({ value, createRevision: revision, revision, version: 1 }),
    );
}

/**
 * Returns a stream's index rows. A deleted hidden stream keeps its index rows, because they are needed to find the
 * parts that remain to be freed.
 */
function nameEntries(name: string, row: Uint8Array | undefined): ReturnType<typeof indexRowsOf> {
  const value = row && decodeKvValue(row).value;
  const head = value && decodeStreamHead(value);
  return head === undefined || (head.isDeleted && !isPartsName(name)) ? [] : indexRowsOf(name, head);
}
