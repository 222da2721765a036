// SPDX-License-Identifier: Apache-2.0
// Lists the secondary indexes of links and records. Apply maintains them, and a rebuild derives them, from these tables.
import { utf8 } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { encodeIndexRow, indexTombstone } from './index-row.ts';
import { creatorIndexSuffix, expiryIndexSuffix, linkSuffix, namespaces } from './keys.ts';
import type { Namespace } from './keys.ts';
import { isRemoval, latestVersion } from './link-history.ts';
import type { Link } from './link.ts';
import { encodeRecordRow, recordKinds, recordTombstone } from './record-row.ts';
import type { RecordRow } from './record-row.ts';

/** An entry in an older generation or a chunk can be stale, so readers check each entry against its source row. */
export interface IndexSpec<Source> {
  readonly namespace: Namespace;
  /** Returns the key suffix and value of the source's entry; undefined if it has none. */
  entryOf(source: Source): { readonly key: Uint8Array; readonly value: Uint8Array } | undefined;
  tombstone(revision: Revision): Uint8Array;
  /** Whether every change of the source writes the entry again, even under the same key. */
  readonly isRewritten: boolean;
}

/** The order is part of the state hash. `createLinks` writes the same entries without decoding its links. */
export const linkIndexes: readonly IndexSpec<Link>[] = [
  {
    namespace: namespaces.linkByCreator,
    entryOf: ({ code, creatorId, createRevision }) => ({
      key: creatorIndexSuffix(utf8(creatorId), createRevision),
      value: encodeIndexRow(linkSuffix(code)),
    }),
    tombstone: () => indexTombstone,
    isRewritten: false,
  },
  {
    namespace: namespaces.linkByExpiry,
    entryOf({ code, expiresAtMs }) {
      if (expiresAtMs === undefined) return undefined;
      const suffix = linkSuffix(code);
      return { key: expiryIndexSuffix(expiresAtMs, suffix), value: encodeIndexRow(suffix) };
    },
    tombstone: () => indexTombstone,
    // The leader collects an expired link only if both the link and this entry are hot.
    isRewritten: true,
  },
];

export const recordIndexes: readonly IndexSpec<RecordRow & { readonly suffix: Uint8Array }>[] = [
  {
    // Removed links by time of removal. An entry holds the creator ID and expires with the history.
    namespace: namespaces.trash,
    entryOf(record) {
      if (record.suffix[0] !== recordKinds.linkHistory) return undefined;
      const { action, timeMs, link } = latestVersion(record.value);
      if (!isRemoval(action)) return undefined;
      return {
        key: expiryIndexSuffix(timeMs, linkSuffix(link.code)),
        value: encodeRecordRow({ ...record, value: utf8(link.creatorId) }),
      };
    },
    tombstone: recordTombstone,
    isRewritten: true,
  },
];
