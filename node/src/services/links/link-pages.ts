// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import type { Revision, ShardId } from '@shortlink/common/ids.ts';
import type { Link } from '../../core/statemachine/rows/link.ts';
import type { QueryOptions, ServiceDependencies } from '../shared/dependencies.ts';
import { currentMap } from '../shared/find-shard.ts';
import { timeLeft } from '../shared/time-left.ts';
import { answerBytes } from './answer-size.ts';
import { checkCreatorId, checkLimit } from './link-fields.ts';
import { decodeListCursor, encodeListCursor } from './list-cursor.ts';

export interface ListQuery {
  readonly creatorId: string;
  /** 1 to limits.listMaxLinks. */
  readonly limit: number;
  readonly cursor?: string | undefined;
  /** Most bytes of a page, as `answerBytes` counts them; undefined: no limit. */
  readonly maxBytes?: number | undefined;
}

export interface LinkPage {
  readonly links: readonly Link[];
  /** Undefined at the end. */
  readonly cursor: string | undefined;
}

/** One shard's part of the list, read page by page. */
interface Source {
  readonly shard: ShardId;
  links: readonly Link[];
  /** How many of `links` are in the page already. */
  taken: number;
  /** Everything of the shard up to this revision is in this page or an earlier one. */
  after: Revision;
  /** Where the shard's next page starts; undefined when there are no links after `links`. */
  next: Revision | undefined;
}

/** A page that is being filled. */
interface OpenPage {
  readonly limit: number;
  readonly maxBytes: number;
  readonly links: Link[];
  bytes: number;
  isFull: boolean;
}

/** Fewest links that a read of a shard asks for, so that a page over many shards does not need many small reads. */
const sourcePageMin = 16;
/** Most rounds of reads for one page: where most links are deleted, pages are short rather than slow. */
const refillsMax = 16;

/**
 * Lists a creator's links in the order of their creation. Each shard gives its links in the order of their revisions,
 * which is the order of time as well, since a shard's time never falls. These sorted lists are merged by time; links of
 * the same time are in the order of the shards.
 */
export async function listAcrossShards(
  dependencies: ServiceDependencies,
  query: ListQuery,
  options: QueryOptions,
): Promise<LinkPage> {
  const { creatorId, limit, cursor, maxBytes = Infinity } = query;
  checkCreatorId(creatorId);
  checkLimit(limit);
  const positions =
    cursor === undefined ? new Map<ShardId, Revision>() : decodeListCursor(dependencies.sha256, creatorId, cursor);
  const map = currentMap(dependencies.shards);
  const sources = map.shards.map(({ id: shard }): Source => {
    const after = positions.get(shard) ?? 0;
    return { shard, links: [], taken: 0, after, next: after };
  });
  const pageSize = Math.min(limit, Math.max(sourcePageMin, Math.ceil((2 * limit) / sources.length)));
  const left = timeLeft(dependencies.clock, options);
  const refill = async (source: Source): Promise<void> => {
    const operation = { type: 'links', creatorId, afterRevision: source.after, limit: pageSize } as const;
    const [result] = await dependencies.shards.read(source.shard, [operation], left());
    assert(result?.kind === 'links', 'a read of links is answered with links');
    source.links = result.links;
    source.taken = 0;
    source.next = result.nextRevision;
    // A page of a shard may be empty and not the last one.
    if (isWaiting(source)) source.after = result.nextRevision ?? source.after;
  };
  const page: OpenPage = { limit, maxBytes, links: [], bytes: 0, isFull: false };
  for (let refills = 0; refills < refillsMax && !page.isFull; refills++) {
    await Promise.all(sources.filter(isWaiting).map(refill));
    mergeByTime(sources, page);
    if (sources.every(isEnded)) return { links: page.links, cursor: undefined };
  }
  const next = new Map(sources.map((source) => [source.shard, source.after]));
  return { links: page.links, cursor: encodeListCursor(dependencies.sha256, creatorId, next) };
}

/** Returns whether the shard must be read again before its next link is known. */
function isWaiting(source: Source): boolean {
  return isDrained(source) && source.next !== undefined;
}

function isEnded(source: Source): boolean {
  return isDrained(source) && source.next === undefined;
}

function isDrained(source: Source): boolean {
  return source.taken === source.links.length;
}

/** Moves links into the page until it is full or a shard must be read again. */
function mergeByTime(sources: readonly Source[], page: OpenPage): void {
  while (!page.isFull && !sources.some(isWaiting)) {
    let first: { readonly source: Source; readonly link: Link } | undefined;
    for (const source of sources) {
      const link = source.links[source.taken];
      if (link !== undefined && (first === undefined || link.createdAtMs < first.link.createdAtMs))
        first = { source, link };
    }
    if (first === undefined) return;
    const { source, link } = first;
    page.bytes += answerBytes(link);
    page.isFull = page.bytes > page.maxBytes;
    if (page.isFull) return;
    page.links.push(link);
    page.isFull = page.links.length === page.limit;
    source.taken++;
    source.after = isWaiting(source) ? (source.next ?? source.after) : link.createRevision;
  }
}
