// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { emptyBytes, keyAfter, prefixEnd, utf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { ReadOpOf, ReadResultOf } from '../../statemachine/reads/base/reads.ts';
import { getRows, scanRows } from '../../statemachine/reads/base/tiers.ts';
import type { Tiers } from '../../statemachine/reads/base/tiers.ts';
import { decodeIndexRow } from '../../statemachine/rows/index-row.ts';
import {
  creatorIndexSuffix,
  creatorTimeSuffix,
  linkSuffix,
  namespaces,
  revisionInCreatorIndex,
} from '../../statemachine/rows/keys.ts';
import { decodeLinkRow, isExpired } from '../rows/link-row.ts';
import type { Link } from '../rows/link.ts';

/** The number of links per lookup. It is small, so that little work is wasted when a page reaches its byte limit. */
const linksPerRead = 64;
/** The byte limit of an index scan. It is high enough that the scan always reaches its row limit first. */
const indexPageMaxBytes = limits.rangePageMaxBytes;

interface IndexEntry {
  readonly key: Uint8Array;
  readonly code: string;
}

interface PageQuery {
  readonly creatorId: string;
  readonly gte: Uint8Array;
  /** Defaults to the end of the creator's entries. */
  readonly lt?: Uint8Array | undefined;
  readonly reverse?: boolean;
  readonly limit: number;
}

/** Returns one page of a creator's links in the order of their create revisions. */
export function listLinks(
  tiers: Tiers,
  { creatorId, afterRevision, limit }: ReadOpOf<'links'>,
  timeMs: number,
): ReadResultOf<'links'> {
  const gte = creatorIndexSuffix(utf8(creatorId), afterRevision + 1);
  const { links, last } = readPage(tiers, { creatorId, gte, limit }, timeMs);
  return { kind: 'links', links, nextRevision: last && revisionInCreatorIndex(last) };
}

/** Returns one page of a creator's links in a shard whose index is ordered by time. */
export function listLinksByTime(
  tiers: Tiers,
  { creatorId, after, limit }: ReadOpOf<'linksByTime'>,
  timeMs: number,
): ReadResultOf<'linksByTime'> {
  const creator = utf8(creatorId);
  const { links, last } = readPage(
    tiers,
    { creatorId, gte: creatorTimeSuffix(creator, keyAfter(after)), limit },
    timeMs,
  );
  return { kind: 'linksByTime', links, next: last?.subarray(1 + creator.length) };
}

/** Returns one page of a creator's links, newest first. In both forms of the index, the position follows the creator. */
export function listNewestLinks(
  tiers: Tiers,
  { creatorId, before, limit }: ReadOpOf<'newestLinks'>,
  timeMs: number,
): ReadResultOf<'linksByTime'> {
  const creator = utf8(creatorId);
  const gte = creatorTimeSuffix(creator, emptyBytes);
  const lt = before.length === 0 ? undefined : creatorTimeSuffix(creator, before);
  const { links, last } = readPage(tiers, { creatorId, gte, lt, reverse: true, limit }, timeMs);
  return { kind: 'linksByTime', links, next: last?.subarray(gte.length) };
}

/**
 * Reads at most `limit` index rows. Some index rows may be stale, so a page may contain fewer than `limit` links, or
 * none, even if more pages follow. The next page starts after the index key `last`.
 */
function readPage(
  tiers: Tiers,
  { creatorId, gte, lt: end, reverse = false, limit }: PageQuery,
  timeMs: number,
): { readonly links: readonly Link[]; readonly last: Uint8Array | undefined } {
  const lt = end ?? defined(prefixEnd(gte.subarray(0, 1 + (gte[0] ?? 0))), 'end of a creator');
  const size = { limit: Math.min(limit, limits.listMaxLinks), maxBytes: indexPageMaxBytes };
  const page = scanRows(tiers, namespaces.linkByCreator, { gte, lt, reverse, ...size });

  const links: Link[] = [];
  let last: Uint8Array | undefined;
  let bytes = 0;
  for (let i = 0; i < page.rows.length; i += linksPerRead) {
    const entries = page.rows.slice(i, i + linksPerRead).flatMap(({ key, value }): IndexEntry[] => {
      const code = decodeIndexRow(value);
      return code === undefined ? [] : [{ code, key }];
    });
    for (const { link, key, rowBytes } of readLinks(tiers, entries, timeMs)) {
      // A rebuild derives no tombstone for the entry that a transferred link left in a chunk.
      if (link.creatorId !== creatorId) continue;
      if (bytes > limits.rangePageMaxBytes) return { links, last };
      links.push(link);
      last = key;
      bytes += rowBytes;
    }
  }
  return { links, last: page.more ? page.rows.at(-1)?.key : undefined };
}

/** Returns the links for the index entries, skipping dead links and newer links that reuse the same code. */
function readLinks(
  tiers: Tiers,
  entries: readonly IndexEntry[],
  timeMs: number,
): { readonly link: Link; readonly key: Uint8Array; readonly rowBytes: number }[] {
  const values = getRows(
    tiers,
    namespaces.link,
    entries.map(({ code }) => linkSuffix(code)),
  );
  return entries.flatMap(({ code, key }, i) => {
    const value = values[i];
    if (value === undefined) return [];
    const row = decodeLinkRow(code, value);
    if (row.kind === 'dead' || row.link.createRevision !== revisionInCreatorIndex(key) || isExpired(row.link, timeMs))
      return [];
    return [{ link: row.link, key, rowBytes: value.length + code.length }];
  });
}
