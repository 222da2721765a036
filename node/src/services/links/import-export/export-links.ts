// SPDX-License-Identifier: Apache-2.0
// Exports all links and tombstones in code order, with their history. The cursor is a link code, so it stays valid when
// shards split or merge. However, such a cursor could reveal the codes of other creators. An export that is restricted
// to one creator therefore pages through that creator's link list and trash instead.
import { compareBytes, compareUtf8, keyAfter, utf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { defaultDomain, findDomain, splitCode } from '@shortlink/common/links/domains.ts';
import { linkStatuses } from '@shortlink/common/links/link-status.ts';
import { isRemoval } from '../../../core/links/rows/link-history.ts';
import type { LinkVersion } from '../../../core/links/rows/link-history.ts';
import { expiredUrlOf } from '../../../core/links/rows/link-row.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { LinkSieve } from '../../../core/statemachine/reads/base/cold-overlay.ts';
import type { ReadResultOf, RemovedCode } from '../../../core/statemachine/reads/base/reads.ts';
import type { CallOptions, ReadOptions, Shards } from '../../../ports/shards.ts';
import { boundedName } from '../../shared/bounded-name.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap, retryMoved, shardOfCode } from '../../shared/find-shard.ts';
import { readLinkRange } from '../../shared/link-range.ts';
import type { OwnerRestriction } from '../fields/link-fields.ts';
import { ownerFilter } from '../fields/owner-filter.ts';
import { listAcrossShards } from '../link-pages.ts';
import { responseBytes } from '../response-size.ts';
import { listTrash } from '../retention/trash.ts';
import { incompleteExport } from '../search/incomplete-export.ts';
import type { SearchOptions, SearchQuery, SearchService } from '../search/search.ts';
import type { CreateContext } from '../write/new-links.ts';

export interface ExportEntry {
  readonly code: string;
  /** For a removed link, this is the link's last state, provided that the history still contains that state. */
  readonly link?: Link | undefined;
  readonly removal?: RemovedCode | undefined;
  /** Newest first. Undefined if no change is recorded. */
  readonly versions?: readonly LinkVersion[] | undefined;
}

export interface ExportPage {
  readonly entries: readonly ExportEntry[];
  /** Undefined on the last page. */
  readonly next: string | undefined;
}

/** The number of histories to read at once. Even at their maximum size, they fit in one message between nodes. */
const historiesPerRead = 50;
const pageMaxHistoryBytes = 2 * 1024 * 1024;
const undeletedStatuses = linkStatuses.filter((status) => status !== 'deleted');
/** Distinguishes the cursors of a filtered list from those of a search. */
const listPrefix = 'list.';

/** A sieve only saves work, so the page may also have links that fail it. It can then be empty before the last. */
export async function exportPage(
  dependencies: CreateContext,
  cursor: string,
  { deadlineMs, ifCreator }: CallOptions & OwnerRestriction,
  sieve?: LinkSieve,
): Promise<ExportPage> {
  const { shards } = dependencies;
  const reading = { deadlineMs, consistency: 'linearizable' } as const;
  if (ifCreator !== undefined) return ownerPage(dependencies, ifCreator, cursor, reading);
  const after = boundedName(cursor, limits.codeMaxBytes);
  const start = keyAfter(utf8(after));
  return retryMoved(async () => {
    const remaining = currentMap(shards).shards.filter(({ end }) => end === undefined || compareBytes(end, start) > 0);
    for (const { id, end } of remaining) {
      const range = await readLinkRange(shards, { shard: id, after, sieve }, reading);
      const all = entriesOf(range);
      if (all.length === 0 && range.next === undefined) continue;
      const entries = await withHistory(shards, all, reading);
      const last = entries.at(-1)?.code;
      if (entries.length < all.length) return { entries, next: last };
      return { entries, next: range.next ?? (end === undefined ? undefined : last) };
    }
    return { entries: [], next: undefined };
  });
}

/**
 * Exports one page of a single creator's links. The cursor is the prefix `links.` or `trash.`, followed by a cursor
 * into the creator's link list or trash, respectively.
 */
async function ownerPage(
  context: CreateContext,
  creatorId: string,
  after: string,
  options: ReadOptions,
): Promise<ExportPage> {
  if (!after.startsWith('trash.')) {
    const { entries, next = 'trash.' } = await ownLinksPage(context, creatorId, after, options);
    return { entries, next };
  }
  const cursor = after.slice('trash.'.length) || undefined;
  const read = async (limit: number): Promise<ExportPage> => {
    const page = await listTrash(context, { creatorId, limit, cursor, includeRetained: true }, options);
    return {
      entries: page.removals.map(({ link }) => ({ code: link.code })),
      next: page.cursor && `trash.${page.cursor}`,
    };
  };
  return ownedBy(creatorId, await fittingPage(context.shards, read, options));
}

async function ownLinksPage(
  dependencies: ServiceDependencies,
  creatorId: string,
  after: string,
  options: ReadOptions,
): Promise<ExportPage> {
  const cursor = after.replace(/^links\./, '') || undefined;
  const read = async (limit: number): Promise<ExportPage> => {
    const page = await listAcrossShards(dependencies, { creatorId, limit, cursor }, options);
    const entries = page.links.map((link) => ({ code: link.code, link }));
    return { entries, next: page.cursor && `links.${page.cursor}` };
  };
  return ownedBy(creatorId, await fittingPage(dependencies.shards, read, options));
}

/** A link may have been transferred before its history was read. */
function ownedBy(creatorId: string, { entries, next }: ExportPage): ExportPage {
  return { entries: entries.filter(({ link }) => link?.creatorId === creatorId), next };
}

/**
 * Exports one page of the links that match a filter. The shards can select by creator and domain, which also finds the
 * tombstones that the search index lacks. Any other filter is a search.
 */
export async function exportMatches(
  dependencies: CreateContext,
  search: Pick<SearchService, 'links'>,
  { statuses = undeletedStatuses, ...query }: Omit<SearchQuery, 'limit'>,
  options: SearchOptions,
): Promise<ExportPage> {
  const { shards } = dependencies;
  const { deadlineMs, ifCreator } = options;
  const reading = { deadlineMs, consistency: 'linearizable' } as const;
  const { creatorId: named, domain: host, cursor = listPrefix, ...others } = query;
  const creatorId = ownerFilter(named, options);
  const domain = host === defaultDomain ? host : host && findDomain(shards.map()?.domains ?? [], host)?.name;
  const isListable =
    cursor.startsWith(listPrefix) &&
    (host === undefined || domain !== undefined) &&
    undeletedStatuses.every((status) => statuses.includes(status)) &&
    Object.values(others).every((value) => value === undefined);
  if (isListable) {
    const sieve = domain === undefined ? undefined : ({ kind: 'domain', values: [domain] } as const);
    const after = cursor.slice(listPrefix.length);
    const page = await exportPage(dependencies, after, { deadlineMs, ifCreator: creatorId }, sieve);
    const entries = page.entries
      .filter(({ code }) => domain === undefined || (splitCode(code).domain ?? defaultDomain) === domain)
      .filter(({ removal }) => removal === undefined || statuses.includes(removal.reason));
    return { entries, next: page.next && listPrefix + page.next };
  }
  const read = async (limit: number): Promise<ExportPage> => {
    const { links, nextCursor, complete } = await search.links({ ...query, statuses, limit, anyOrder: true }, options);
    if (!complete) throw incompleteExport('export without a filter');
    const entries = links.map((link) => ({ code: link.code, link: link.removedAtMs === undefined ? link : undefined }));
    return { entries, next: nextCursor };
  };
  const { entries, next } = await fittingPage(shards, read, reading);
  return { entries: entries.filter(({ link }) => link && (ifCreator ?? link.creatorId) === link.creatorId), next };
}

async function fittingPage(
  shards: Shards,
  read: (limit: number) => Promise<ExportPage>,
  options: ReadOptions,
): Promise<ExportPage> {
  for (let limit: number = limits.listMaxLinks; ;) {
    const { entries: all, next } = await read(limit);
    const entries = await withHistory(shards, all, options);
    if (entries.length === all.length) return { entries, next };
    // Not all of the histories fit in the export page. A list cursor cannot point into the middle of a page, so read
    // the page again with a smaller limit.
    limit = entries.length;
  }
}

function entriesOf({ links, removed }: ReadResultOf<'linkRange'>): readonly ExportEntry[] {
  const live = links.map((link) => ({ code: link.code, link }));
  if (removed.length === 0) return live;
  const all = [...live, ...removed.map((removal) => ({ code: removal.code, removal }))];
  return all.sort((a, b) => compareUtf8(a.code, b.code));
}

/** Returns the leading entries whose histories fit in a page. */
async function withHistory(
  shards: Shards,
  all: readonly ExportEntry[],
  options: ReadOptions,
): Promise<readonly ExportEntry[]> {
  const entries = [...all];
  const changed = [...all.entries()].filter(
    ([, { link }]) => link === undefined || link.revision > link.createRevision,
  );
  for (let bytes = 0; changed[0] !== undefined;) {
    if (bytes > pageMaxHistoryBytes) return entries.slice(0, changed[0][0]);
    const some = changed.splice(0, historiesPerRead);
    const map = currentMap(shards);
    for (const [shard, own] of Map.groupBy(some, ([, { code }]) => shardOfCode(map, code))) {
      const operations = own.map(([, { code }]) => ({ type: 'linkHistory', code }) as const);
      const results = await shards.read(shard, operations, options);
      for (const [i, [position, entry]] of own.entries()) {
        const result = results[i];
        if (result?.kind !== 'linkHistory') continue;
        entries[position] = entryOf(entry, result.versions);
        bytes += result.versions.reduce((sum, { link }) => sum + responseBytes(link), 0);
      }
    }
  }
  return entries;
}

/**
 * Builds an export entry from the link's history. The history was read after the link, so the latest state in the
 * history takes precedence over `entry`.
 */
function entryOf(entry: ExportEntry, versions: readonly LinkVersion[]): ExportEntry {
  const [latest] = versions;
  if (latest === undefined) return entry;
  const { action, timeMs, link } = latest;
  if (!isRemoval(action)) return { code: link.code, link, versions: versions.length > 1 ? versions : undefined };
  const expiredUrl = action === 'expired' ? expiredUrlOf(link) : undefined;
  return { code: link.code, link, removal: { code: link.code, reason: action, timeMs, expiredUrl }, versions };
}
