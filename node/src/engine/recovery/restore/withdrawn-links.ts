// SPDX-License-Identifier: Apache-2.0
// Finds what newer states have withdrawn from the links of a restored shard: blocks, protections, used visits and purges.
// A link that only a newer state has is restored as a deleted link, which reserves its code and lets its owner undelete it.
import { equalBytes } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { originOf } from '../../../core/links/events/link-origin.ts';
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
import { decodeRecordRow, unexpired } from '../../../core/statemachine/rows/record-row.ts';
import type { RecordRow } from '../../../core/statemachine/rows/record-row.ts';
import { isOverviewSeries } from '../../../core/statemachine/rows/series-row.ts';
import { differingRows } from './differing-rows.ts';
import type { Erased } from './erased-records.ts';
import { precedes } from './forks.ts';
import type { Fork } from './forks.ts';
import type { ChangedRow } from './hot-rows.ts';
import { keptProtections, protectionKinds } from './link-protections.ts';
import type { BanFinder } from './link-protections.ts';
import { kindsWith } from './record-rules.ts';
import { changedRecord, changedRow, keyOf } from './row-changes.ts';
import type { Change, RecordContent, RowPlace, WithdrawalKind } from './row-changes.ts';
import type { AlignedRow, Span, StateRows, Table } from './state-rows.ts';

export interface LinkComparison {
  readonly restored: StateRows;
  readonly newer: readonly StateRows[];
  /** For each newer state that a restore created, the state from which it began. */
  readonly bases: readonly (StateRows | undefined)[];
  readonly forks: readonly (Fork | undefined)[];
  readonly nowMs: number;
  /** The time of the restored shard. */
  readonly shardTimeMs: number;
  /** How long a later link stays in the trash. With 0, only its code is reserved. */
  readonly trashMs: number;
  /** Whether the codes of deleted links are free, so that only a block reserves one. */
  readonly reusesCodes: boolean;
  readonly bansOf: BanFinder;
}

const tables: readonly Table[] = ['link', ...kindsWith('compared', 'link')];

/** What one state has stored under a code. */
interface StoredLink {
  readonly row: LinkRow;
  /** The link, or its last version if it was deleted. Undefined once its history is gone. */
  readonly link: Link | undefined;
  readonly history: RecordRow | undefined;
  readonly visits: number;
  /** The revision of the purge marker, or 0. */
  readonly purgeRevision: Revision;
  /** What this state had under the code when it began. */
  readonly inherited?: StoredLink | undefined;
  readonly isDiverged?: boolean | undefined;
}

type PlaceOf = (table: Table) => RowPlace;

/** Adds what the newer states have erased to `erased`. @throws ChunkCorruptError, ObjectMissingError, ObjectStoreError */
export async function* linkChanges(
  comparison: LinkComparison,
  shard: Span,
  erased: Erased,
): AsyncGenerator<readonly Change[]> {
  const { restored, newer, bases, forks } = comparison;
  if (newer.length === 0) return;
  for await (const rows of differingRows(
    [restored, ...newer, ...bases.filter((base) => base !== undefined)],
    tables,
    shard,
  )) {
    // The marker of an erased owner is stored like that of a link.
    for (const row of rows.filter(({ id }) => isOverviewSeries(id))) {
      const revisionIn = (state: number): number => decodeRecordRow(valueIn(row, state, 'linkPurge'))?.revision ?? 0;
      if (forks.some((fork, i) => revisionIn(i + 1) > revisionIn(0) && !precedes(fork, row.id, revisionIn(i + 1))))
        erased.owners.add(row.id);
    }
    yield rows.flatMap((row) => {
      const change = changeOf(comparison, row, erased.codes);
      return change === undefined ? [] : withOrigin(change, row, erased.codes.has(row.id));
    });
  }
}

/** Adds the link's origin if the change is the first to replace its row, as a command would. */
function withOrigin(change: Change, aligned: AlignedRow, isPurged: boolean): Change {
  const { id } = aligned;
  const origin = originOf(id, valueIn(aligned, 0, 'link'), isPurged);
  if (origin === undefined) return change;
  const rows = (revision: Revision): readonly ChangedRow[] => {
    const changed = change.rows(revision);
    if (!changed.some(({ key }) => equalBytes(key, keyOf('link', id)))) return changed;
    return [...changed, changedRecord({ table: 'linkOrigin', id, before: undefined }, origin, revision)];
  };
  return { ...change, rows };
}

function valueIn({ values }: AlignedRow, state: number, table: Table): Uint8Array | undefined {
  return values[state * tables.length + tables.indexOf(table)];
}

function changeOf(comparison: LinkComparison, aligned: AlignedRow, purged: Set<string>): Change | undefined {
  const { id } = aligned;
  const stored = (state: number): StoredLink | undefined => storedLink(aligned, state);
  const placeOf: PlaceOf = (table) => ({ table, id, before: valueIn(aligned, 0, table) });
  const restored = stored(0);
  const bases = comparison.bases.filter((base) => base !== undefined);
  const newer = comparison.bases
    .flatMap((base, i) => {
      const link = stored(i + 1);
      if (link === undefined) return [];
      const fork = comparison.forks[i];
      const inBase = base && stored(1 + comparison.newer.length + bases.indexOf(base));
      return {
        ...link,
        purgeRevision: precedes(fork, id, link.purgeRevision) ? 0 : link.purgeRevision,
        inherited: precedes(fork, id, revisionOf(link.row)) ? link : inBase,
        isDiverged: fork?.isDiverged,
      };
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
  return restricted(
    placeOf,
    restored,
    same.map((one) => beforeReserving(one, restored)),
    newBanOf(comparison, restored, last),
  );
}

/** Returns the ban that a rollback would evade. A link that is served despite a ban was exempted from it. */
function newBanOf({ bansOf }: LinkComparison, { row, link }: StoredLink, last: StoredLink): string | undefined {
  if (revisionOf(last.row) <= revisionOf(row)) return undefined;
  const exempted = last.row.kind === 'live' && !last.row.link.disabled ? bansOf(last.row.link) : [];
  return bansOf(link ?? (row.kind === 'dead' ? { expiredUrl: row.dead.expiredUrl } : {})).find(
    (ban) => !exempted.includes(ban),
  );
}

function storedLink(aligned: AlignedRow, state: number): StoredLink | undefined {
  const value = valueIn(aligned, state, 'link');
  if (value === undefined) return undefined;
  const row = decodeLinkRow(aligned.id, value);
  const recordIn = (table: Table): RecordRow | undefined => decodeRecordRow(valueIn(aligned, state, table));
  const history = recordIn('linkHistory');
  const link = linkIn(row) ?? versionsOf(row, history?.value, 0)[0]?.link;
  const count = link === undefined ? 0 : visitsOf(recordIn('linkVisits')?.value, link.createRevision);
  return { row, link, history, visits: count, purgeRevision: recordIn('linkPurge')?.revision ?? 0 };
}

/** `reserved` renumbers a link but keeps its creation time. So can an import, which may follow the purge of the link. */
function isSameLink({ link, purgeRevision }: StoredLink, restored: StoredLink): boolean {
  if (link?.createRevision === restored.link?.createRevision) return true;
  if (link === undefined || link.createdAtMs !== restored.link?.createdAtMs) return false;
  return purgeRevision <= restored.purgeRevision || link.createRevision < purgeRevision;
}

/** Takes back what `reserved` has added to a link that it renumbered: the imported visits, and the block that holds its code. */
function beforeReserving(newer: StoredLink, { link: restored }: StoredLink): StoredLink {
  const { row, link } = newer;
  if (link === undefined || restored === undefined || link.createRevision === restored.createRevision) return newer;
  const visits = newer.visits + (link.importedVisits ?? 0) - (restored.importedVisits ?? 0);
  const isOnlyHeld =
    row.kind === 'dead' && row.dead.revision === link.createRevision && row.dead.timeMs === link.updatedAtMs;
  return {
    ...newer,
    row: isOnlyHeld ? { ...row, dead: { ...row.dead, block: undefined } } : row,
    link: { ...link, importedVisits: restored.importedVisits },
    visits,
  };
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
    // A block that only holds the code has the time of the tombstone, by which a later restore recognizes it.
    const updatedAtMs =
      isHeld && !isBlocked(later.row) ? Math.max(nowMs, later.link.createdAtMs) : later.link.updatedAtMs;
    const link = withBlock(
      { ...renumbered, updatedAtMs, importedVisits: importedVisits + later.visits },
      isHeld,
      blockCause,
    );
    // Only a link that the restore itself deletes has no actor, which lets a ShortLink resource bring it back.
    const actor = later.row.kind === 'live' ? undefined : versionsOf(later.row, later.history?.value, 0)[0]?.actor;
    const value = encodeHistory([{ timeMs: nowMs, revision, action: 'deleted', actor, link }]);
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

/** `newer` has the other states of the same link, oldest first. `ban` is the cause of a block that none of them has. */
function restricted(
  placeOf: PlaceOf,
  restored: StoredLink,
  newer: readonly StoredLink[],
  ban: string | undefined,
): Change | undefined {
  const { row, link } = restored;
  // Another history may still have a block or a password that the restored one has removed.
  const later = newer.filter((one) => revisionOf(one.row) > revisionOf(row) || one.isDiverged === true);
  const blocking = later.findLast((one) => isBlocked(one.row) && !(one.inherited && isBlocked(one.inherited.row)));
  const blocks = !isBlocked(row) && (blocking ?? ban) !== undefined;
  const kept = link && keptProtections(link, later);
  const visits = Math.max(...newer.map((one) => one.visits));
  const hasNewVisits =
    link !== undefined && (kept?.maxVisits ?? link.maxVisits) !== undefined && visits > restored.visits;
  const kinds = new Set<WithdrawalKind>(kept && protectionKinds(kept));
  if (blocks) kinds.add('blocks');
  if (hasNewVisits) kinds.add('visits');
  if (kinds.size === 0) return undefined;
  const cause = blocking === undefined ? ban : blocking.link?.blockCause;
  const restrict = (version: Link): Link =>
    blocks ? withBlock({ ...version, ...kept }, true, cause) : { ...version, ...kept };
  const rows = (revision: Revision): readonly ChangedRow[] => {
    const count = hasNewVisits && { value: encodeVisitCount({ ...link, visits }), expiresAtMs: undefined };
    return [
      ...(count === false ? [] : [changedRecord(placeOf('linkVisits'), count, revision)]),
      ...(blocks || kept !== undefined ? rewritten(placeOf, restored, { restrict, blocks, revision }) : []),
    ];
  };
  return { listed: Array.from(kinds, (kind) => ({ kind, item: placeOf('link').id })), rows };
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
