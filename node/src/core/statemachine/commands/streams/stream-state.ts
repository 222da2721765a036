// SPDX-License-Identifier: Apache-2.0
// Finds and writes the rows of a stream while a command is applied.
import { utf8 } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import type { StreamResult, StreamVerdict } from '../../results/stream-result.ts';
import { namespaces } from '../../rows/keys.ts';
import { decodeKvValue, encodeKvValue } from '../../rows/kv-row.ts';
import { isPartsName } from '../../rows/message-parts.ts';
import { decodeStreamHead, encodeStreamHead, headAt } from '../../rows/stream-head.ts';
import type { StreamHead } from '../../rows/stream-head.ts';
import { indexRowsOf } from '../../rows/stream-index.ts';
import { streamBatchKey, streamHeadKey } from '../../rows/stream-keys.ts';
import { numberAfter } from '../../rows/stream-retention.ts';
import { findRow, NewRows, putRow, removeRow } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import type { ColdLookupResult } from '../base/cold-lookup.ts';

export type Found<T> = { readonly value: T | undefined } | 'lookAgain';

/** Looks up a stream row. Stream rows use the key-value row format. */
export function findStreamRow<T>(
  context: ApplyContext,
  key: Uint8Array,
  cold: ColdLookupResult | undefined,
  decode: (bytes: Uint8Array) => T,
): Found<T> {
  const found = findRow(context, namespaces.stream, key, cold);
  if (found === 'lookAgain') return found;
  const content = found.value && decodeKvValue(found.value).value;
  return { value: content && decode(content) };
}

export function findHead(context: ApplyContext, name: string, cold: ColdLookupResult | undefined): Found<StreamHead> {
  return findStreamRow(context, streamHeadKey(name), cold, decodeStreamHead);
}

/** Returns the head unless the stream is missing, deleted or expired. */
export function liveHead(context: ApplyContext, head: StreamHead | undefined): StreamHead | undefined {
  const live = headAt(head, context.state.timeMs);
  // Commands store this head, which makes its trimming permanent.
  return live !== undefined && context.retentionMs < context.state.timeMs ? headAt(head, context.retentionMs) : live;
}

export function putStreamRow(context: ApplyContext, key: Uint8Array, value: Uint8Array, revision: Revision): void {
  putRow(context, namespaces.stream, key, rowOf(value, revision));
}

/** Writes an append's batch. Numbers are never reused, so there is no existing row to look up. */
export function addBatch(
  context: ApplyContext,
  name: string,
  { number, batch }: { readonly number: number; readonly batch: Uint8Array },
  revision: Revision,
): void {
  const key = streamBatchKey(name, number);
  // Removing a hidden stream also removes its head row. A part that arrives late can then recreate the stream and reuse
  // its message numbers, so this row may replace a tombstone.
  if (isPartsName(name)) return putStreamRow(context, key, batch, revision);
  const rows = new NewRows(context);
  rows.put(namespaces.stream, key, rowOf(batch, revision));
  rows.count();
}

function rowOf(value: Uint8Array, revision: Revision): Uint8Array {
  return encodeKvValue({ value, createRevision: revision, revision, version: 1 });
}

/** Writes the head, and keeps the index of names up to date. */
export function putHead(
  context: ApplyContext,
  name: string,
  { head, wasLiving }: { readonly head: StreamHead; readonly wasLiving: boolean },
  revision: Revision,
): void {
  putStreamRow(context, streamHeadKey(name), encodeStreamHead(head), revision);
  const entry = { createRevision: revision, revision };
  if (head.isDeleted) {
    // Keep the index entry, which is needed to find the parts that remain to be freed.
    if (isPartsName(name)) return;
    const tombstone = encodeKvValue({ ...entry, value: undefined, version: 0 });
    removeRow(context, namespaces.streamByName, utf8(name), tombstone);
  } else if (!wasLiving) {
    for (const row of indexRowsOf(name, head))
      putRow(context, namespaces.streamByName, row.key, encodeKvValue({ ...entry, value: row.value, version: 1 }));
  }
}

/**
 * Adjusts a head for restores from backup. It skips one range of message numbers for each restore since the head was
 * written.
 */
export function continueNumbering(
  head: StreamHead,
  { lineage, rebuilds }: Pick<StreamHead, 'lineage' | 'rebuilds'>,
): StreamHead {
  if (head.lineage === lineage) return head;
  const jumps = (rebuilds ?? 0) - (head.rebuilds ?? 0);
  const rewind = { lineage: head.lineage, next: head.next, jumps: jumps > 1 ? jumps : undefined };
  return { ...head, lineage, rebuilds, next: numberAfter(rewind), rewinds: [rewind, ...head.rewinds] };
}

/**
 * Returns whether `count` more messages can be numbered within the safe integer range, which limits stream offsets and
 * positions.
 */
export function hasNumbersFor({ next }: StreamHead, count: number): boolean {
  return next + count < Number.MAX_SAFE_INTEGER;
}

export function streamResult(
  verdict: StreamVerdict,
  head: StreamHead | undefined,
  more: Partial<StreamResult> = {},
): StreamResult {
  const { next = 1, lineage = 0, isClosed = false } = head ?? {};
  return { kind: 'stream', verdict, first: next, next, lineage, isClosed, epoch: 0, sequence: 0, ...more };
}
