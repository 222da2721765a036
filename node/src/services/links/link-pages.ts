// SPDX-License-Identifier: Apache-2.0
import { compareBytes, emptyBytes } from '@shortlink/common/bytes.ts';
import { hasTimeIndex } from '../../core/cluster/cluster-map.ts';
import type { ShardInfo } from '../../core/cluster/cluster-map.ts';
import type { Link } from '../../core/links/rows/link.ts';
import type { ReadOp } from '../../core/statemachine/reads/base/reads.ts';
import type { QueryOptions, ServiceDependencies } from '../shared/dependencies.ts';
import { currentMap, retryMoved } from '../shared/find-shard.ts';
import { creatorPageOf, creatorRead, placeOfLink, positionOfLink } from './creator-places.ts';
import { checkCreatorId, checkLimit } from './fields/link-fields.ts';
import { decodeListCursor, encodeListCursor } from './list-cursor.ts';
import type { ListCursor } from './list-cursor.ts';
import { responseBytes } from './response-size.ts';

export interface ListQuery {
  readonly creatorId: string;
  /** 1 to limits.listMaxLinks. */
  readonly limit: number;
  readonly cursor?: string | undefined;
  /** The maximum size of a page, as estimated by `responseBytes`. Undefined means no limit. */
  readonly maxBytes?: number | undefined;
  /** Requires `newestFirstLevel`. */
  readonly newestFirst?: boolean | undefined;
}

export interface LinkPage {
  readonly links: readonly Link[];
  /** Undefined on the last page. */
  readonly cursor: string | undefined;
}

/** One shard's input to the merge, which is read page by page. */
interface Source {
  readonly shard: ShardInfo;
  links: readonly Link[];
  /** The number of `links` that were already added to the page. */
  taken: number;
  /**
   * All of the shard's links up to this index position have been added to the page being built, or were returned in an
   * earlier page.
   */
  after: Uint8Array;
  /**
   * The position at which the next read from this shard starts. Undefined if the shard has no more links beyond those
   * in `links`.
   */
  next: Uint8Array | undefined;
}

/** A page that is being filled. */
interface OpenPage {
  readonly limit: number;
  readonly maxBytes: number;
  readonly newestFirst: boolean;
  readonly links: Link[];
  bytes: number;
  isFull: boolean;
}

/** The minimum number of links requested from a shard, so that a page over many shards avoids many small reads. */
const sourcePageMin = 16;
/**
 * The maximum number of read rounds per page. If most links are deleted, the listing returns pages with fewer links
 * instead of taking longer.
 */
const refillsMax = 16;

/**
 * Lists a creator's links in creation order. Each shard returns its links in that order, because a shard's time never
 * decreases. The shards' lists are merged by `positionOfLink`.
 */
export async function listAcrossShards(
  dependencies: ServiceDependencies,
  query: ListQuery,
  options: QueryOptions,
): Promise<LinkPage> {
  checkCreatorId(query.creatorId);
  checkLimit(query.limit);
  return retryMoved(async () => readPage(dependencies, query, options));
}

async function readPage(dependencies: ServiceDependencies, query: ListQuery, options: QueryOptions): Promise<LinkPage> {
  const { creatorId, limit, maxBytes = Infinity, newestFirst = false } = query;
  const cursor: ListCursor =
    query.cursor === undefined
      ? { places: new Map(), last: emptyBytes }
      : decodeListCursor(dependencies.sha256, creatorId, query.cursor);
  const map = currentMap(dependencies.shards);
  const sources = map.shards.map((shard): Source => {
    const after = startOf(shard, cursor);
    return { shard, links: [], taken: 0, after, next: after };
  });
  const pageSize = Math.min(limit, Math.max(sourcePageMin, Math.ceil((2 * limit) / sources.length)));
  const refill = async (source: Source): Promise<void> => {
    const operation: ReadOp = newestFirst
      ? { type: 'newestLinks', creatorId, before: source.after, limit: pageSize }
      : creatorRead(source.shard, creatorId, source.after, pageSize);
    const { links, next } = creatorPageOf((await dependencies.shards.read(source.shard.id, [operation], options))[0]);
    source.links = links;
    source.taken = 0;
    source.next = next;
    // A shard can return an empty page that is not its last.
    if (needsRefill(source)) source.after = next ?? source.after;
  };
  const page: OpenPage = { limit, maxBytes, newestFirst, links: [], bytes: 0, isFull: false };
  for (let refills = 0; refills < refillsMax && !page.isFull; refills++) {
    await Promise.all(sources.filter(needsRefill).map(refill));
    mergeByTime(sources, page);
    if (sources.every(isExhausted)) return { links: page.links, cursor: undefined };
  }
  const places = new Map(sources.map(({ shard, after }) => [shard.id, after]));
  const isFurther = (a: Uint8Array, b: Uint8Array): boolean =>
    b.length === 0 || (newestFirst ? compareBytes(a, b) < 0 : compareBytes(a, b) > 0);
  const last = page.links.map(positionOfLink).reduce((a, b) => (isFurther(b, a) ? b : a), cursor.last);
  return { links: page.links, cursor: encodeListCursor(dependencies.sha256, creatorId, { places, last }) };
}

/** Returns the position at which a shard's listing resumes. */
function startOf(shard: ShardInfo, { places, last }: ListCursor): Uint8Array {
  const { id, ancestors = [] } = shard;
  // A shard continues the revisions of its ancestors, so their positions apply to it.
  if (!hasTimeIndex(shard)) return [id, ...ancestors].map((one) => places.get(one)).find(Boolean) ?? emptyBytes;
  return places.get(id) ?? last;
}

/** Returns whether the shard must be read again before its next link is known. */
function needsRefill(source: Source): boolean {
  return isDrained(source) && source.next !== undefined;
}

function isExhausted(source: Source): boolean {
  return isDrained(source) && source.next === undefined;
}

function isDrained(source: Source): boolean {
  return source.taken === source.links.length;
}

/** Moves links into the page until it is full or a shard must be read again. */
function mergeByTime(sources: readonly Source[], page: OpenPage): void {
  while (!page.isFull && !sources.some(needsRefill)) {
    let first: { readonly source: Source; readonly link: Link } | undefined;
    for (const source of sources) {
      const link = source.links[source.taken];
      if (link !== undefined && (first === undefined || isEarlier(link, first.link) !== page.newestFirst))
        first = { source, link };
    }
    if (first === undefined) return;
    const { source, link } = first;
    page.bytes += responseBytes(link);
    page.isFull = page.bytes > page.maxBytes;
    if (page.isFull) return;
    page.links.push(link);
    page.isFull = page.links.length === page.limit;
    source.taken++;
    source.after = needsRefill(source) ? (source.next ?? source.after) : placeOfLink(source.shard, link);
  }
}

function isEarlier(link: Link, other: Link): boolean {
  if (link.createdAtMs !== other.createdAtMs) return link.createdAtMs < other.createdAtMs;
  return compareBytes(positionOfLink(link), positionOfLink(other)) < 0;
}
