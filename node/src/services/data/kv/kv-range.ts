// SPDX-License-Identifier: Apache-2.0
// Lists a key range across shards, with pagination.
import { assert } from '@shortlink/common/assert.ts';
import { compareBytes, concatBytes, copyBytes, emptyBytes, keyAfter } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { kvBoundMaxBytes, limits } from '@shortlink/common/limits.ts';
import type { ShardInfo } from '../../../core/cluster/cluster-map.ts';
import type { KvRow } from '../../../core/statemachine/reads/base/reads.ts';
import { callWithin } from '../../../ports/deadline.ts';
import type { Shards } from '../../../ports/shards.ts';
import { fromBase64Url, toBase64Url } from '../../shared/base64url.ts';
import type { PagedOptions, QueryOptions, ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap, retryMoved } from '../../shared/find-shard.ts';

/** Keys in [gte, lt). */
export interface KvBounds {
  /** If undefined, the range starts at the first key. */
  readonly gte?: Uint8Array | undefined;
  /** If undefined, the range extends to the last key. */
  readonly lt?: Uint8Array | undefined;
}

export interface KvRange extends KvBounds {
  readonly reverse: boolean;
  readonly keysOnly: boolean;
}

export interface KvPageQuery extends KvRange {
  /** The maximum number of rows per page, from 1 to `limits.rangePageMaxRows`. */
  readonly limit: number;
  readonly cursor?: string | undefined;
}

export interface KvPage {
  readonly rows: readonly KvRow[];
  /** Undefined on the last page. */
  readonly cursor: string | undefined;
}

const defaultPageRows = 1000;
/**
 * The first byte of a cursor encodes the direction of the scan, so that a query in the opposite direction rejects the
 * cursor.
 */
const forwardTag = 1;
const reverseTag = 2;

/**
 * Reads one page, which may span shards. The page ends when it has `limit` rows or reaches `limits.rangePageMaxBytes`.
 * It can also end early, in the middle of a long run of deleted keys.
 */
export async function rangePage(
  { shards }: ServiceDependencies,
  query: KvPageQuery,
  options: QueryOptions,
): Promise<KvPage> {
  checkQuery(query);
  return retryMoved(async () => readPage(shards, query, options));
}

async function readPage(shards: Shards, query: KvPageQuery, options: QueryOptions): Promise<KvPage> {
  const range = withShortBounds(afterCursor(query));
  const rows: KvRow[] = [];
  let bytes = 0;
  const inRange = shardsOfRange(currentMap(shards).shards, range);
  for (const shard of range.reverse ? inRange.reverse() : inRange) {
    const limit = query.limit - rows.length;
    const maxBytes = limits.rangePageMaxBytes - bytes;
    const { reverse, keysOnly } = range;
    const operation = { type: 'kvRange', ...withinShard(range, shard), reverse, keysOnly, limit, maxBytes } as const;
    const [part] = await shards.read(shard.id, [operation], options);
    assert(part?.kind === 'kvRange', 'a range read returns rows');
    for (const row of part.rows) {
      rows.push(row);
      bytes += row.key.length + row.value.length;
    }
    const last = part.skippedTo ?? rows.at(-1)?.key;
    const full = rows.length >= query.limit || bytes >= limits.rangePageMaxBytes || part.more;
    if (full && last !== undefined) return { rows, cursor: cursorAfter(last, query.reverse) };
  }
  return { rows, cursor: undefined };
}

export async function* rangePages(
  dependencies: ServiceDependencies,
  range: KvRange & { readonly limit?: number | undefined },
  { pageTimeoutMs, ...options }: PagedOptions,
): AsyncGenerator<readonly KvRow[]> {
  let left = range.limit ?? Number.POSITIVE_INFINITY;
  let cursor: string | undefined;
  do {
    const page: KvPage = await rangePage(
      dependencies,
      { ...range, limit: Math.min(left, defaultPageRows), cursor },
      { ...options, ...callWithin(dependencies.clock, pageTimeoutMs) },
    );
    if (page.rows.length > 0) yield page.rows;
    left -= page.rows.length;
    cursor = page.cursor;
  } while (cursor !== undefined && left > 0);
}

/** Returns the intersection of a range with a shard's range. */
export function withinShard({ gte, lt }: KvBounds, shard: ShardInfo) {
  return { gte: maxKey(gte ?? emptyBytes, shard.start), lt: minKey(lt, shard.end) };
}

export function shardsOfRange(shards: readonly ShardInfo[], { gte, lt }: KvBounds): ShardInfo[] {
  return shards.filter((shard) => {
    const endsBefore = gte !== undefined && shard.end !== undefined && compareBytes(shard.end, gte) <= 0;
    const startsAfter = lt !== undefined && compareBytes(lt, shard.start) <= 0;
    return !endsBefore && !startsAfter;
  });
}

/**
 * Truncates bounds to one byte more than the longest key, which selects the same keys. Each iterator copies its bounds,
 * so a long one would need far more memory than the request has reserved.
 */
function withShortBounds(range: KvRange): KvRange {
  const truncated = (bound: Uint8Array | undefined): Uint8Array | undefined =>
    bound !== undefined && bound.length > kvBoundMaxBytes ? copyBytes(bound.subarray(0, kvBoundMaxBytes)) : bound;
  return { ...range, gte: truncated(range.gte), lt: truncated(range.lt) };
}

function afterCursor(query: KvPageQuery): KvRange {
  if (query.cursor === undefined) return query;
  const bytes = fromBase64Url(query.cursor);
  if (bytes === undefined || bytes[0] !== (query.reverse ? reverseTag : forwardTag)) {
    throw new ServiceError('invalid', 'invalid cursor; use one returned by a previous page of this range', {
      field: 'cursor',
    });
  }
  const last = bytes.subarray(1);
  return query.reverse
    ? { ...query, lt: minKey(query.lt, last) }
    : { ...query, gte: maxKey(query.gte ?? emptyBytes, keyAfter(last)) };
}

function cursorAfter(key: Uint8Array, reverse: boolean): string {
  return toBase64Url(concatBytes(Uint8Array.of(reverse ? reverseTag : forwardTag), key));
}

function checkQuery({ gte, lt, limit }: KvPageQuery): void {
  if (!Number.isInteger(limit) || limit < 1 || limit > limits.rangePageMaxRows) {
    throw new ServiceError('invalid', `limit must be 1 to ${limits.rangePageMaxRows}`, { field: 'limit' });
  }
  if (gte !== undefined && lt !== undefined && compareBytes(gte, lt) > 0) {
    throw new ServiceError('invalid', 'range end must not be before its start', { field: 'lt' });
  }
}

function maxKey(a: Uint8Array, b: Uint8Array): Uint8Array {
  return compareBytes(a, b) >= 0 ? a : b;
}

function minKey(a: Uint8Array | undefined, b: Uint8Array | undefined): Uint8Array | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return compareBytes(a, b) <= 0 ? a : b;
}
