// SPDX-License-Identifier: Apache-2.0
// Finds what newer states have withdrawn from the links of a restored shard: blocks, passwords, used visits and purges.
// A link that only a newer state has is restored as a deleted link, which reserves its code and lets its owner undelete it.
import { defined } from '@shortlink/common/assert.ts';
import { emptyBytes, fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { individualCause, withBlock } from '../../../core/links/rows/blocked-link.ts';
import { encodeHistory, versionsOf } from '../../../core/links/rows/link-history.ts';
import type { LinkVersion } from '../../../core/links/rows/link-history.ts';
import {
  decodeLinkRow,
  encodeLinkRow,
  isBlocked,
  isExpired,
  keptRow,
  linkIn,
  revisionOf,
} from '../../../core/links/rows/link-row.ts';
import type { LinkRow } from '../../../core/links/rows/link-row.ts';
import { encodeVisitCount, visitsOf } from '../../../core/links/rows/link-visits.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { afterPurge, decodeEvent, encodeEvent } from '../../../core/statemachine/rows/event-row.ts';
import { decodeRecordRow, unexpired } from '../../../core/statemachine/rows/record-row.ts';
import type { RecordKind, RecordRow } from '../../../core/statemachine/rows/record-row.ts';
import { erasedHead } from '../../../core/statemachine/rows/series-row.ts';
import { differingRows } from './differing-rows.ts';
import { isErasedOwner, ownerErasures } from './erased-owners.ts';
import type { ChangedRow } from './hot-rows.ts';
import { changedRecord, changedRow } from './row-changes.ts';
import type { Change, RecordContent, RowPlace, WithdrawalKind } from './row-changes.ts';
import { alignRows, tableRows } from './state-rows.ts';
import type { AlignedRow, Span, StateRows } from './state-rows.ts';

export interface LinkComparison {
  readonly restored: StateRows;
  readonly newer: readonly StateRows[];
  /** For each newer state that a restore created, the state from which it began. */
  readonly bases: readonly (StateRows | undefined)[];
  readonly nowMs: number;
  /** The time of the restored shard. */
  readonly shardTimeMs: number;
  /** How long a later link stays in the trash. With 0, only its code is reserved. */
  readonly trashMs: number;
  /** Whether the codes of deleted links are free, so that only a block reserves one. */
  readonly reusesCodes: boolean;
}

const tables = ['link', 'linkHistory', 'linkVisits', 'linkPurge'] as const;

/** What one state has stored under a code. */
interface StoredLink {
  readonly row: LinkRow;
  /** The link, or its last version if it was deleted. Undefined once its history is gone. */
  readonly link: Link | undefined;
  readonly history: RecordRow | undefined;
  readonly visits: number;
  /** The revision of the purge marker, or 0. */
  readonly purgeRevision: Revision;
  /** What the base of this state has under the code. */
  readonly inherited?: StoredLink | undefined;
}

type PlaceOf = (table: (typeof tables)[number]) => RowPlace;

/** @throws ChunkCorruptError, ObjectMissingError, ObjectStoreError */
export async function* linkChanges(comparison: LinkComparison, shard: Span): AsyncGenerator<readonly Change[]> {
  if (comparison.newer.length === 0) return;
  const states = [comparison.restored, ...comparison.newer];
  const purged = new Set<string>();
  const bases = comparison.bases.filter((base) => base !== undefined);
  const owners = new Set<string>();
  const isMarker = (_: unknown, i: number): boolean =>
    i < states.length * tables.length && tables[i % tables.length] === 'linkPurge';
  for await (const rows of differingRows([...states, ...bases], tables, shard)) {
    for (const { id, values } of rows) if (isErasedOwner(id, values.filter(isMarker))) owners.add(id);
    yield rows.flatMap((row) => changeOf(comparison, row, purged) ?? []);
  }
  if (owners.size > 0) yield* ownerErasures(states, shard, owners);
  if (purged.size > 0) yield* erasures(states, shard, purged);
}

function changeOf(comparison: LinkComparison, { id, values }: AlignedRow, purged: Set<string>): Change | undefined {
  const stored = (state: number): StoredLink | undefined => storedLink(id, values.slice(state * tables.length));
  const placeOf: PlaceOf = (table) => ({ table, id, before: values[tables.indexOf(table)] });
  const restored = stored(0);
  const bases = comparison.bases.filter((base) => base !== undefined);
  const newer = comparison.bases
    .flatMap((base, i) => {
      const link = stored(i + 1);
      return link ? { ...link, inherited: base && stored(1 + comparison.newer.length + bases.indexOf(base)) } : [];
    })
    .toSorted((a, b) => revisionOf(a.row) - revisionOf(b.row));
  const last = newer.at(-1);
  if (last === undefined) return undefined;
  if (restored === undefined) return reserved(comparison, placeOf, last);
  const isPurged = newer.some((one) => hasPurged(one, restored));
  if (isPurged) purged.add(id);
  const removesLink = restored.row.kind === 'live' && !isExpired(restored.row.link, comparison.shardTimeMs);
  const isReused = last.row.kind === 'live' && last.row.link.createRevision > revisionOf(restored.row);
  if (isReused && (isPurged || !removesLink)) return { ...reserved(comparison, placeOf, last), removesLink };
  if (isPurged) return { ...purge(comparison, placeOf, newer), removesLink };
  const same = newer.filter(
    (one) => one.link === undefined || restored.link === undefined || isSameLink(one, restored),
  );
  return restricted(placeOf, restored, same);
}

function storedLink(code: string, [value, ...records]: AlignedRow['values']): StoredLink | undefined {
  if (value === undefined) return undefined;
  const row = decodeLinkRow(code, value);
  const [history, visits, marker] = records.slice(0, tables.length - 1).map(decodeRecordRow);
  const link = linkIn(row) ?? versionsOf(row, history?.value, 0)[0]?.link;
  const count = link === undefined ? 0 : visitsOf(visits?.value, link.createRevision);
  return { row, link, history, visits: count, purgeRevision: marker?.revision ?? 0 };
}

function isSameLink(a: StoredLink, b: StoredLink): boolean {
  return a.link?.createRevision === b.link?.createRevision;
}

/** A marker stays when its code is reused, and is rewritten when the last clicks of the purged link are dropped. */
function hasPurged(newer: StoredLink, restored: StoredLink): boolean {
  if (newer.purgeRevision <= restored.purgeRevision) return false;
  if (restored.link === undefined) return restored.purgeRevision === 0;
  return newer.purgeRevision > restored.link.createRevision && !isSameLink(newer, restored);
}

function reserved({ nowMs, trashMs, reusesCodes }: LinkComparison, placeOf: PlaceOf, later: StoredLink): Change {
  const isHeld = isBlocked(later.row) || (reusesCodes && later.row.kind === 'live');
  const isKept = trashMs > 0 && (linkIn(later.row) ?? unexpired(later.history, nowMs)) !== undefined;
  const rows = (revision: Revision): readonly ChangedRow[] => {
    const tombstone = changedRow(placeOf('link'), deletedRow(nowMs, revision, isHeld));
    const history = placeOf('linkHistory');
    if (later.link === undefined || !isKept)
      return history.before === undefined ? [tombstone] : [tombstone, changedRecord(history, undefined, revision)];
    const { importedVisits = 0, blockCause = individualCause } = later.link;
    // The link's revisions belong to another shard's sequence, and its clicks are not restored.
    const renumbered = { ...later.link, createRevision: revision, revision, resetRevision: undefined };
    const link = withBlock({ ...renumbered, importedVisits: importedVisits + later.visits }, isHeld, blockCause);
    const value = encodeHistory([{ timeMs: nowMs, revision, action: 'deleted', actor: undefined, link }]);
    return [tombstone, changedRecord(history, { value, expiresAtMs: nowMs + trashMs }, revision)];
  };
  return { listed: [{ kind: 'codes', item: placeOf('link').id }], rows };
}

function purge({ nowMs }: LinkComparison, placeOf: PlaceOf, newer: readonly StoredLink[]): Change {
  const isHeld = newer.some(({ row }) => isBlocked(row));
  return {
    listed: [],
    rows: (revision) => [
      changedRow(placeOf('link'), deletedRow(nowMs, revision, isHeld)),
      changedRecord(placeOf('linkHistory'), undefined, revision),
    ],
  };
}

function deletedRow(timeMs: number, revision: Revision, isHeld: boolean): Uint8Array {
  const block = isHeld ? { expiredUrl: undefined } : undefined;
  return encodeLinkRow({ kind: 'dead', dead: { reason: 'deleted', timeMs, revision, block } });
}

/** `newer` has the other states of the same link, oldest first. */
function restricted(placeOf: PlaceOf, restored: StoredLink, newer: readonly StoredLink[]): Change | undefined {
  const { row, link } = restored;
  // Another history may still have a block or a password that the restored one has removed.
  const later = newer.filter((one) => revisionOf(one.row) > revisionOf(row));
  const hasBlocked = (one: StoredLink): boolean =>
    isBlocked(one.row) && !(one.inherited && isBlocked(one.inherited.row));
  const hasSetPassword = (one: StoredLink): boolean =>
    one.link?.passwordHash !== undefined && one.link.passwordHash !== one.inherited?.link?.passwordHash;
  const blocking = isBlocked(row) ? undefined : later.findLast(hasBlocked);
  const passwordHash = later.findLast(hasSetPassword)?.link?.passwordHash;
  const hasNewPassword = link !== undefined && passwordHash !== undefined && passwordHash !== link.passwordHash;
  const visits = Math.max(...newer.map((one) => one.visits));
  const limitOf = (one: StoredLink): number =>
    one.link?.maxVisits === one.inherited?.link?.maxVisits ? Infinity : (one.link?.maxVisits ?? Infinity);
  const maxVisits = Math.min(link?.maxVisits ?? Infinity, ...later.map(limitOf));
  const hasNewLimit = link !== undefined && maxVisits < (link.maxVisits ?? Infinity);
  const hasNewVisits = link !== undefined && maxVisits < Infinity && visits > restored.visits;
  const found: readonly (WithdrawalKind | false)[] = [
    blocking !== undefined && 'blocks',
    hasNewPassword && 'passwords',
    (hasNewVisits || hasNewLimit) && 'visits',
  ];
  const listed = found.flatMap((kind) => (kind === false ? [] : { kind, item: placeOf('link').id }));
  if (listed.length === 0) return undefined;
  const restrict = (version: Link): Link => {
    // A permanent redirect can neither ask for a password nor count visits.
    const limited = hasNewLimit ? { ...version, maxVisits, redirectStatus: undefined } : version;
    const guarded = hasNewPassword ? { ...limited, passwordHash, redirectStatus: undefined } : limited;
    return blocking === undefined ? guarded : withBlock(guarded, true, blocking.link?.blockCause);
  };
  const rows = (revision: Revision): readonly ChangedRow[] => {
    const count = hasNewVisits && { value: encodeVisitCount({ ...link, visits }), expiresAtMs: undefined };
    return [
      ...(count === false ? [] : [changedRecord(placeOf('linkVisits'), count, revision)]),
      ...(blocking !== undefined || hasNewPassword || hasNewLimit
        ? rewritten(placeOf, restored, { restrict, blocks: blocking !== undefined, revision })
        : []),
    ];
  };
  return { listed, rows };
}

/** Returns a link's row together with its history, because commands expect both in the same generation. */
function rewritten(
  placeOf: PlaceOf,
  { row, history }: StoredLink,
  change: { readonly restrict: (link: Link) => Link; readonly blocks: boolean; readonly revision: Revision },
): readonly ChangedRow[] {
  const { restrict, blocks, revision } = change;
  const both = (after: LinkRow, record: RecordContent | undefined): readonly ChangedRow[] => [
    changedRow(placeOf('link'), encodeLinkRow(after)),
    ...(record === undefined ? [] : [changedRecord(placeOf('linkHistory'), record, revision)]),
  ];
  if (row.kind === 'live') return both({ kind: 'live', link: { ...restrict(row.link), revision } }, history);
  const { link, expiredUrl, ...dead } = row.dead;
  if (link !== undefined) return both(keptRow({ ...restrict(link), revision }, revision), history);
  // The history belongs to a tombstone only while their revisions match.
  const amended = (version: LinkVersion, i: number): LinkVersion =>
    i === 0 ? { ...version, revision, link: restrict(version.link) } : version;
  const versions = versionsOf(row, history?.value, 0).map(amended);
  return both(
    { kind: 'dead', dead: { ...dead, revision, ...(blocks ? { block: { expiredUrl } } : { expiredUrl }) } },
    history && versions.length > 0 ? { ...history, value: encodeHistory(versions) } : history,
  );
}

/** Returns a record of a purged link as the purge leaves it, or undefined if it is deleted. */
type Erase = (record: RecordRow) => RecordContent | undefined;

const remove: Erase = () => undefined;
/** Follows the code in the IDs of a link's click series, unlike in those of a creator whose ID equals the code. */
const ofClicks = /^\0[ct]\d+(?:\0|$)/;

/** The records that `purgeLink` erases, other than the history and the shared reports. */
const erasedRecords: readonly { readonly kind: RecordKind; readonly suffix?: RegExp; readonly erase: Erase }[] = [
  { kind: 'linkVisits', erase: remove },
  { kind: 'formerDestinations', erase: remove },
  { kind: 'linkFlag', erase: remove },
  { kind: 'dismissal', erase: remove },
  { kind: 'seriesHead', suffix: ofClicks, erase: () => ({ value: erasedHead, expiresAtMs: undefined }) },
  { kind: 'seriesBucket', suffix: ofClicks, erase: remove },
  { kind: 'clickRow', suffix: ofClicks, erase: remove },
  {
    kind: 'event',
    erase({ value, expiresAtMs }) {
      const kept = afterPurge(decodeEvent(value));
      return kept && { value: encodeEvent(kept), expiresAtMs };
    },
  },
];

async function* erasures(
  states: readonly StateRows[],
  shard: Span,
  purged: ReadonlySet<string>,
): AsyncGenerator<readonly Change[]> {
  for (const { kind, suffix, erase } of erasedRecords) {
    // A series whose clicks are all in segments has a head only in the state that purged it.
    const inputs = (kind === 'seriesHead' ? states : states.slice(0, 1)).map((state) => tableRows(state, kind, shard));
    for await (const rows of alignRows(inputs)) {
      yield rows.flatMap(({ id, values }): Change | never[] => {
        const code = defined(id.split('\0', 1)[0], 'a routing key');
        if (!purged.has(code) || suffix?.test(id.slice(code.length)) === false) return [];
        const record = values.map(decodeRecordRow).find((one) => one !== undefined);
        const place = { table: kind, id, before: values[0] };
        return record ? { listed: [], rows: (revision) => [changedRecord(place, erase(record), revision)] } : [];
      });
    }
  }
  // Chunks are cleaned only of what was erased before the marker was written.
  for await (const rows of alignRows(states.map((state) => tableRows(state, 'linkPurge', shard))))
    yield rows.filter(({ id }) => purged.has(id)).map(purgeMarker);
}

function purgeMarker({ id, values: [before] }: AlignedRow): Change {
  const marker = { value: emptyBytes, expiresAtMs: undefined };
  return {
    listed: [{ kind: 'purges', item: id }],
    rows: (revision) => [changedRecord({ table: 'linkPurge', id, before }, marker, revision)],
  };
}

/** Removes purged links from the records of their external IDs, which can be in any shard. */
export async function* forgottenIds(
  restored: StateRows,
  shard: Span,
  purged: ReadonlySet<string>,
): AsyncGenerator<readonly Change[]> {
  if (purged.size === 0) return;
  for await (const rows of alignRows([tableRows(restored, 'externalId', shard)])) {
    yield rows.flatMap(({ id, values: [before] }): Change | never[] => {
      const record = decodeRecordRow(before);
      const entries = record ? (JSON.parse(fromUtf8(record.value)) as readonly Pick<Link, 'code'>[]) : [];
      const kept = entries.filter(({ code }) => !purged.has(code));
      if (kept.length === entries.length) return [];
      const content = kept.length === 0 ? undefined : { value: utf8(JSON.stringify(kept)), expiresAtMs: undefined };
      return {
        listed: [],
        rows: (revision) => [changedRecord({ table: 'externalId', id, before }, content, revision)],
      };
    });
  }
}
