// SPDX-License-Identifier: Apache-2.0
// Defines the changes that watches report: the state of an item, read after it changed.
import { defined } from '@shortlink/common/assert.ts';
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { attributeBytes } from '@shortlink/common/links/link-attributes.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { KvRow, ReadResult } from '../../../core/statemachine/reads/base/reads.ts';
import { namespaces } from '../../../core/statemachine/rows/keys.ts';
import type { PointRow } from '../../../core/statemachine/rows/keys.ts';
import type { StreamHead } from '../../../core/statemachine/rows/stream-head.ts';
import { expectedExpiryMs } from '../../../core/statemachine/rows/stream-index.ts';
import { nameOfHead } from '../../../core/statemachine/rows/stream-keys.ts';

export type Change =
  /** `link` is undefined if the link was deleted or never existed. */
  | { readonly kind: 'link'; readonly code: string; readonly link: Link | undefined; readonly revision: Revision }
  | { readonly kind: 'key'; readonly key: Uint8Array; readonly row: KvRow | undefined; readonly revision: Revision }
  | {
      readonly kind: 'stream';
      readonly name: string;
      readonly head: StreamHead | undefined;
      /** The time at which the stream will expire unless its TTL is refreshed. */
      readonly endMs?: number | undefined;
      readonly revision: Revision;
    };

/** The maximum total size of the rows in one event. The rows stay in memory until the client reads the event. */
const eventMaxBytes = 128 * 1024;

export function pointOfCode(code: string): PointRow {
  return { namespace: namespaces.link, suffix: utf8(code) };
}

export function pointOfKey(key: Uint8Array): PointRow {
  return { namespace: namespaces.kv, suffix: key };
}

/** `revision` is the shard's revision at the time of the read, and is reported for a missing row. */
export function changeOf({ namespace, suffix }: PointRow, result: ReadResult | undefined, revision: Revision): Change {
  if (namespace === namespaces.link) {
    const link = result?.kind === 'link' ? result.link : undefined;
    return { kind: 'link', code: fromUtf8(suffix), link, revision: link?.revision ?? revision };
  }
  if (namespace === namespaces.stream) {
    const head = result?.kind === 'streamRead' ? result.head : undefined;
    const endMs = head && expectedExpiryMs(head);
    return { kind: 'stream', name: defined(nameOfHead(suffix), 'name of a stream'), head, endMs, revision };
  }
  const row = result?.kind === 'kv' ? result.row : undefined;
  return { kind: 'key', key: suffix, row, revision: row?.revision ?? revision };
}

export function changeOfRow(row: KvRow): Change {
  return { kind: 'key', key: row.key, row, revision: row.revision };
}

/** Returns the approximate payload size of a change. */
export function sizeOfChange(change: Change): number {
  if (change.kind === 'key') return change.row?.value.length ?? 0;
  return change.kind === 'link' && change.link !== undefined ? change.link.url.length + attributeBytes(change.link) : 0;
}

/** Returns the longest prefix of `changes` that fits in one event. */
export function limitToEvent(changes: readonly Change[]): readonly Change[] {
  let bytes = 0;
  const end = changes.findIndex((change, i) => (bytes += sizeOfChange(change)) > eventMaxBytes && i > 0);
  return end < 0 ? changes : changes.slice(0, end);
}
