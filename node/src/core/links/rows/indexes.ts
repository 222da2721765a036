// SPDX-License-Identifier: Apache-2.0
// Defines the secondary indexes of links and records. The state machine maintains the indexes from these definitions,
// and a restore uses the same definitions to rebuild the indexes.
import { utf8 } from '@shortlink/common/bytes.ts';
import { decodeEvent, eventIndexKey } from '../../statemachine/rows/event-row.ts';
import { encodeIndexRow, indexTombstone } from '../../statemachine/rows/index-row.ts';
import type { IndexSpec } from '../../statemachine/rows/index-row.ts';
import {
  creationPosition,
  creatorIndexSuffix,
  creatorTimeSuffix,
  expiryIndexSuffix,
  linkSuffix,
  namespaces,
} from '../../statemachine/rows/keys.ts';
import type { CreationOrder } from '../../statemachine/rows/keys.ts';
import { encodeRecordRow, recordKinds, recordTombstone } from '../../statemachine/rows/record-row.ts';
import type { RecordRow } from '../../statemachine/rows/record-row.ts';
import { isRemoval, latestVersion } from './link-history.ts';
import type { LinkRow } from './link-row.ts';

/** The part of a shard's state that selects the form of its creator index. */
export interface IndexForm {
  readonly hasTimeIndex?: boolean | undefined;
}

/** Returns the suffix of a link's entry in the creator index of a shard. */
export function creatorEntryKey({ hasTimeIndex }: IndexForm, creator: Uint8Array, creation: CreationOrder): Uint8Array {
  return hasTimeIndex === true
    ? creatorTimeSuffix(creator, creationPosition(creation))
    : creatorIndexSuffix(creator, creation.createRevision);
}

function byCreator(form: IndexForm): IndexSpec<LinkRow> {
  return {
    namespace: namespaces.linkByCreator,
    entryOf(row) {
      if (row.kind === 'dead') return undefined;
      const { link } = row;
      const code = linkSuffix(link.code);
      const creation = { createdAtMs: link.createdAtMs, createRevision: link.createRevision, code };
      return { key: creatorEntryKey(form, utf8(link.creatorId), creation), value: encodeIndexRow(code) };
    },
    tombstone: () => indexTombstone,
    isRewritten: false,
  };
}

const byExpiry: IndexSpec<LinkRow> = {
  namespace: namespaces.linkByExpiry,
  entryOf(row) {
    if (row.kind === 'dead' || row.link.expiresAtMs === undefined) return undefined;
    const suffix = linkSuffix(row.link.code);
    return { key: expiryIndexSuffix(row.link.expiresAtMs, suffix), value: encodeIndexRow(suffix) };
  },
  tombstone: () => indexTombstone,
  // Rewriting keeps the index entry in the same generation as its link. The leader collects an expired link only if
  // both the entry and the link are in the hot tier.
  isRewritten: true,
};

/** Indexes the expired links that tombstones keep. Its entries have the same form as those of the trash. */
const expiredLinks: IndexSpec<LinkRow> = {
  namespace: namespaces.expiredLinks,
  entryOf(row) {
    if (row.kind === 'live' || row.dead.link === undefined) return undefined;
    const { timeMs, revision, link } = row.dead;
    return {
      key: expiryIndexSuffix(timeMs, linkSuffix(link.code)),
      value: encodeRecordRow({ value: utf8(link.creatorId), revision, expiresAtMs: undefined }),
    };
  },
  tombstone: recordTombstone,
  isRewritten: true,
};

const withRevisions = [byCreator({}), byExpiry, expiredLinks];
const withTimes = [byCreator({ hasTimeIndex: true }), byExpiry, expiredLinks];

/**
 * Returns the link indexes of a shard. Their order affects the state hash. `createLinks` writes the same index entries
 * without using these definitions, to avoid decoding its links.
 */
export function linkIndexes({ hasTimeIndex }: IndexForm): readonly IndexSpec<LinkRow>[] {
  return hasTimeIndex === true ? withTimes : withRevisions;
}

export const recordIndexes: readonly IndexSpec<RecordRow & { readonly suffix: Uint8Array }>[] = [
  {
    // Indexes removed links by their time of removal. An entry holds the creator ID and expires together with the
    // link's history.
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
  {
    // Holds a copy of each event in time order. `putEvent` writes the same entry without using this definition.
    namespace: namespaces.eventByTime,
    entryOf: (record) =>
      record.suffix[0] === recordKinds.event
        ? { key: eventIndexKey(decodeEvent(record.value)), value: encodeRecordRow(record) }
        : undefined,
    tombstone: recordTombstone,
    isRewritten: true,
  },
];
