// SPDX-License-Identifier: Apache-2.0
// Reads the history of a link, and pages of the links that were removed and can be restored.
import { compareBytes, emptyBytes, equalBytes, fromUtf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { ReadOpOf, ReadResultOf } from '../../statemachine/reads/base/reads.ts';
import { getRow, scanRows } from '../../statemachine/reads/base/tiers.ts';
import type { Tiers } from '../../statemachine/reads/base/tiers.ts';
import { decodeIndexRow } from '../../statemachine/rows/index-row.ts';
import { expiryIndexSuffix, linkSuffix, namespaces } from '../../statemachine/rows/keys.ts';
import { latin1 } from '../../statemachine/rows/point-id.ts';
import { decodeRecordRow, unexpired } from '../../statemachine/rows/record-row.ts';
import { hotGet, mergePages } from '../../statemachine/state/generations.ts';
import { historySuffix, isRemoval, versionsOf } from '../rows/link-history.ts';
import type { LinkVersion } from '../rows/link-history.ts';
import { decodeLinkRow } from '../rows/link-row.ts';

/**
 * These limits bound the work of one read, because most index entries may be tombstones or belong to other creators.
 */
const indexScanRows = 2000;
const lookupsMax = 100;

export function readHistory(
  tiers: Tiers,
  code: string,
  timeMs: number,
): ReadResultOf<'linkHistory' | 'gone' | 'notFound'> {
  const stored = storedRows(tiers, code);
  if (stored.link === undefined) return { kind: 'notFound' };
  const row = decodeLinkRow(code, stored.link);
  const versions = versionsOf(row, unexpired(decodeRecordRow(stored.history), timeMs)?.value, timeMs);
  return row.kind === 'dead' && versions.length === 0
    ? { kind: 'gone', reason: row.dead.reason }
    : { kind: 'linkHistory', versions };
}

/**
 * Reads a link and its history. Entries may be applied concurrently, so it retries if the link changed between the two
 * reads.
 */
function storedRows(tiers: Tiers, code: string): Record<'link' | 'history', Uint8Array | undefined> {
  const suffix = linkSuffix(code);
  for (let hot = hotGet(tiers, namespaces.link, suffix); ;) {
    // If a link is in the hot tier, so is its history.
    const history = (hot === undefined ? getRow : hotGet)(tiers, namespaces.record, historySuffix(code));
    const again = hotGet(tiers, namespaces.link, suffix);
    if (equalBytes(hot ?? emptyBytes, again ?? emptyBytes))
      return { link: hot ?? tiers.cold?.row(namespaces.link, suffix), history };
    hot = again;
  }
}

/** Returns the sort key of a removal in the trash, which is the same in every shard. */
export function trashPosition({ timeMs, link }: LinkVersion): Uint8Array {
  return expiryIndexSuffix(timeMs, linkSuffix(link.code));
}

export function listTrash(tiers: Tiers, operation: ReadOpOf<'trash'>, timeMs: number): ReadResultOf<'trash'> {
  const { positions, next } = findCandidates(tiers, operation, timeMs);
  const examined = positions.slice(0, Math.min(operation.limit, lookupsMax));
  const removals = examined.flatMap((position) => {
    const history = readHistory(tiers, fromUtf8(position.subarray(8)), timeMs);
    const latest = history.kind === 'linkHistory' ? history.versions[0] : undefined;
    if (latest === undefined || !isRemoval(latest.action) || !equalBytes(trashPosition(latest), position)) return [];
    return operation.creatorId === undefined || operation.creatorId === latest.link.creatorId ? [latest] : [];
  });
  return { kind: 'trash', removals, next: examined.length < positions.length ? examined.at(-1) : next };
}

/**
 * Merges three indexes with the same key format: the trash, the expired links that tombstones keep, and the expiry
 * index, which covers the links that have expired but have not been collected.
 */
function findCandidates(
  tiers: Tiers,
  { creatorId, sinceMs, before }: ReadOpOf<'trash'>,
  timeMs: number,
): { readonly positions: readonly Uint8Array[]; readonly next: Uint8Array | undefined } {
  const gte = expiryIndexSuffix(sinceMs, emptyBytes);
  const end = expiryIndexSuffix(timeMs + 1, emptyBytes);
  const lt = before !== undefined && compareBytes(before, end) < 0 ? before : end;
  if (before !== undefined && compareBytes(gte, before) >= 0) return { positions: [], next: undefined };
  // Only the expiry index ends at the current time. After a correction of the time, a removal can have a later date.
  const scan = { gte, lt: before, reverse: true, limit: indexScanRows, maxBytes: limits.rangePageMaxBytes };
  // Scan the expiry index first. A link that is collected between the scans then appears in at least one of them.
  const expired =
    compareBytes(gte, lt) < 0 ? scanRows(tiers, namespaces.linkByExpiry, { ...scan, lt }) : { rows: [], more: false };
  const kept = scanRows(tiers, namespaces.expiredLinks, scan);
  const removed = scanRows(tiers, namespaces.trash, scan);
  const live = [
    ...expired.rows.filter(({ value }) => decodeIndexRow(value) !== undefined),
    ...[...kept.rows, ...removed.rows].filter(({ value }) => {
      const entry = unexpired(decodeRecordRow(value), timeMs);
      return entry !== undefined && (creatorId === undefined || fromUtf8(entry.value) === creatorId);
    }),
  ];
  const liveKeys = new Set(live.map(({ key }) => latin1(key)));
  const { rows, more } = mergePages([removed, kept, expired], scan);
  return {
    positions: rows.map(({ key }) => key).filter((key) => liveKeys.has(latin1(key))),
    next: more ? rows.at(-1)?.key : undefined,
  };
}
