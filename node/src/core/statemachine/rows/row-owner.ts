// SPDX-License-Identifier: Apache-2.0
// Determines which target shard of a split or merge inherits a row.
import { emptyBytes, fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import type { CopiedNamespace } from './copied-row.ts';
import { decodeEvent, eventRoutingKey } from './event-row.ts';
import { codeInIndexRow } from './index-row.ts';
import { namespaces } from './keys.ts';
import type { generationNamespaces, Namespace } from './keys.ts';
import { decodeRecordRow, recordKinds, recordRoutingKey } from './record-row.ts';
import { reminderOf, remindersPrefix } from './stream-index.ts';
import { streamPoint } from './stream-keys.ts';

/** Record kinds that have no routing key. They are copied for every target shard; see also `inheritedPart`. */
const sharedRecordKinds: readonly number[] = [
  recordKinds.countWriter,
  recordKinds.clickSegment,
  recordKinds.clickFloor,
  recordKinds.eventRun,
];

/** Returns the routing key of a row, or undefined if every target shard needs the row. */
export function routingKeyOfRow(namespace: CopiedNamespace, suffix: Uint8Array): Uint8Array | undefined {
  switch (namespace) {
    case namespaces.link:
    case namespaces.kv:
      return suffix;
    case namespaces.record:
      return sharedRecordKinds.includes(suffix[0] ?? 0) ? undefined : recordRoutingKey(suffix);
    case namespaces.stream:
      return suffix.subarray(0, suffix.indexOf(0));
    // Every target shard needs every idempotency row, because the row does not show which shard a retry would reach.
    case namespaces.idempotency:
      return undefined;
  }
}

/**
 * Like `routingKeyOfRow`, for any row of a chunk. An index row has the routing key of the link or stream it refers to.
 * Tombstones in the indexes of creators and events identify no link, so every target shard needs them.
 * @throws DecodeError
 */
export function routingKeyInChunk(key: Uint8Array, value: Uint8Array): Uint8Array | undefined {
  const namespace = key[0] as (typeof generationNamespaces)[number];
  switch (namespace) {
    case namespaces.link:
    case namespaces.kv:
    case namespaces.record:
    case namespaces.stream:
      return routingKeyOfRow(namespace, key.subarray(1));
    case namespaces.linkByCreator:
      return codeInIndexRow(value);
    // The code follows a time; see `expiryIndexSuffix`.
    case namespaces.linkByExpiry:
    case namespaces.trash:
    case namespaces.expiredLinks:
      return key.subarray(1 + 8);
    case namespaces.eventByTime: {
      const record = decodeRecordRow(value);
      return record && utf8(eventRoutingKey(decodeEvent(record.value)));
    }
    case namespaces.streamByName: {
      const name = fromUtf8(key.subarray(1));
      return streamPoint(name.startsWith(remindersPrefix) ? reminderOf(name).name : name);
    }
  }
}

/** Returns suffix bounds that include every row owned by a key range. The bounds may include other rows too. */
export function suffixBounds(
  namespace: Namespace,
  { start, end }: { readonly start: Uint8Array; readonly end: Uint8Array | undefined },
): { readonly gte: Uint8Array; readonly lt: Uint8Array | undefined } {
  if (namespace === namespaces.link || namespace === namespaces.kv) return { gte: start, lt: end };
  // A stream's routing key is followed by a NUL, so its rows can sort after an `end` that also contains a NUL.
  if (namespace === namespaces.stream) return { gte: start, lt: end?.includes(0) === true ? undefined : end };
  return { gte: emptyBytes, lt: undefined };
}
