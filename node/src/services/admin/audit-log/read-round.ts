// SPDX-License-Identifier: Apache-2.0
// Reads one page of events from each shard, merges the pages by position, and advances the cursor's ranges.
import { assert } from '@shortlink/common/assert.ts';
import { compareBytes, emptyBytes, keyAfter, utf8 } from '@shortlink/common/bytes.ts';
import type { ShardInfo } from '../../../core/cluster/cluster-map.ts';
import type { ClusterClock } from '../../../core/cluster/retention-hold.ts';
import type { EventFilter, EventsResult } from '../../../core/statemachine/reads/base/event-page.ts';
import { noEvents } from '../../../core/statemachine/reads/base/event-page.ts';
import { eventPosition, eventRoutingKey } from '../../../core/statemachine/rows/event-row.ts';
import type { AuditEvent } from '../../../core/statemachine/rows/event-row.ts';
import { expiryIndexSuffix } from '../../../core/statemachine/rows/keys.ts';
import type { CallOptions, Shards } from '../../../ports/shards.ts';
import { currentMap, shardOfCode } from '../../shared/find-shard.ts';
import { positionAt, rangesIn } from './event-cursor.ts';
import type { CursorRange } from './event-cursor.ts';
import { readLinkEvents } from './link-events.ts';
import type { NewestEvents } from './newest-events.ts';

export interface RoundQuery extends EventFilter {
  readonly code: string | undefined;
  readonly matches: ((event: AuditEvent) => boolean) | undefined;
  readonly sinceMs: number;
  /** The events at earlier positions have expired. */
  readonly keptSinceMs: number;
  readonly isNewestFirst: boolean;
  readonly ranges: readonly CursorRange[];
  /** The maximum number of events to return. */
  readonly limit: number;
  /** The number of rows to examine in all shards together. */
  readonly scanRows: number;
  readonly newest: Pick<NewestEvents, 'positionIn'> | undefined;
}

export interface Round {
  readonly events: readonly AuditEvent[];
  readonly ranges: readonly CursorRange[];
  /** The position up to which all shards were read. Undefined if they were all read to the end. */
  readonly end: Uint8Array | undefined;
}

const shardMinRows = 16;

export async function readRound(shards: Shards, query: RoundQuery, options: CallOptions): Promise<Round> {
  const order = (a: Uint8Array, b: Uint8Array): number => (query.isNewestFirst ? -1 : 1) * compareBytes(a, b);
  const isAfter = (position: Uint8Array, read: Uint8Array): boolean => read.length === 0 || order(position, read) > 0;
  const pages = await Promise.all(
    currentMap(shards).shards.map(async (shard) => {
      // After a merge, a shard has several ranges. Read from the one that is furthest behind.
      const ranges = rangesIn(query.ranges, shard);
      const from = ranges.map(({ position }) => position).reduce((a, b) => (b.length > 0 && isAfter(b, a) ? a : b));
      return { ranges, ...(await readShard(shards, shard, { ...query, from }, options)) };
    }),
  );
  // The events after the end of a truncated page are unknown, so the merge stops there.
  const [horizon] = pages.flatMap(({ more, last }) => (more && last !== undefined ? [last] : [])).sort(order);
  const found = pages
    .flatMap(({ events, ranges }) => events.map((event) => ({ event, ranges, position: eventPosition(event) })))
    .filter(({ event }) => event.timeMs >= query.sinceMs && (query.matches?.(event) ?? true))
    .filter(({ position }) => horizon === undefined || order(position, horizon) <= 0)
    .filter(({ event, ranges, position }) => isAfter(position, positionAt(ranges, utf8(eventRoutingKey(event)))))
    .sort((a, b) => order(a.position, b.position));
  const end = found.length > query.limit ? found[query.limit - 1]?.position : horizon;
  const ranges = pages.flatMap(({ ranges: before, last }) => {
    // Never advance past a shard's own newest event, because its next event may sort before those of other shards.
    const isCut = end !== undefined && (query.isNewestFirst || (last !== undefined && order(last, end) > 0));
    const reached = isCut ? end : last;
    return before.map((range) =>
      reached && isAfter(reached, range.position) ? { ...range, position: reached } : range,
    );
  });
  return { events: found.slice(0, query.limit).map(({ event }) => event), ranges, end };
}

async function readShard(
  shards: Shards,
  shard: ShardInfo,
  query: RoundQuery & { readonly from: Uint8Array },
  options: CallOptions,
): Promise<EventsResult> {
  const { code, actor, types, isNewestFirst: reverse } = query;
  const map = currentMap(shards);
  const operation = {
    type: 'events',
    ...unreadPositions(query, map.clock),
    reverse,
    limit: code === undefined ? shardMinRows + Math.ceil(query.scanRows / map.shards.length) : query.limit,
    actor,
    types,
  } as const;
  const newest = query.newest?.positionIn(shard.id);
  if (newest !== undefined && compareBytes(newest, operation.gte) < 0) return noEvents;
  if (code !== undefined)
    return shardOfCode(map, code) === shard.id ? readLinkEvents(shards, code, operation, options) : noEvents;
  const [page] = await shards.read(shard.id, [operation], { ...options, consistency: 'linearizable' });
  assert(page?.kind === 'events', 'an events read returns events');
  return page;
}

/**
 * Returns the positions that remain to be read. After a correction of the time, the events since `sinceMs` are in two
 * ranges: those from before the correction, and the later ones, whose positions include its offset. A read that has
 * reached the gap between them skips it.
 */
function unreadPositions(
  { from, sinceMs, keptSinceMs, isNewestFirst }: RoundQuery & { readonly from: Uint8Array },
  clock: ClusterClock | undefined,
): { readonly gte: Uint8Array; readonly lt: Uint8Array | undefined } {
  const { atMs = 0, offsetMs = 0 } = clock?.correction ?? {};
  const gapStart = expiryIndexSuffix(atMs + offsetMs + 1, emptyBytes);
  const gapEnd = expiryIndexSuffix(sinceMs + offsetMs, emptyBytes);
  const skipGap = (position: Uint8Array, to: Uint8Array): Uint8Array =>
    compareBytes(gapStart, position) <= 0 && compareBytes(position, gapEnd) < 0 ? to : position;
  const since = skipGap(expiryIndexSuffix(Math.max(sinceMs, keptSinceMs), emptyBytes), gapEnd);
  if (isNewestFirst) return { gte: since, lt: from.length > 0 ? skipGap(from, gapStart) : undefined };
  return { gte: compareBytes(from, since) < 0 ? since : skipGap(keyAfter(from), gapEnd), lt: undefined };
}
