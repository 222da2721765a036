// SPDX-License-Identifier: Apache-2.0
// Reads and redacts the events of one link. Their records are adjacent, but not in time order.
import { assert } from '@shortlink/common/assert.ts';
import { compareBytes, emptyBytes, keyAfter } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { matchesEvent, rangesOf } from '../../core/statemachine/reads/event-page.ts';
import type { EventFilter, EventsRead, EventsResult } from '../../core/statemachine/reads/event-page.ts';
import type { RecordEntry } from '../../core/statemachine/reads/reads.ts';
import {
  afterPurge,
  clickIdPrefix,
  decodeEvent,
  encodeEvent,
  eventPosition,
  eventSuffix,
} from '../../core/statemachine/rows/event-row.ts';
import type { AuditEvent } from '../../core/statemachine/rows/event-row.ts';
import { recordSuffix } from '../../core/statemachine/rows/record-row.ts';
import type { CallOptions, Consistency, Shards } from '../../ports/shards.ts';
import type { ServiceDependencies } from '../shared/dependencies.ts';
import { currentMap, retryMoved, shardOfCode } from '../shared/find-shard.ts';
import { ownDedup } from '../shared/idempotency-keys.ts';
import { failureOf } from '../shared/result-errors.ts';

/** Returns what `operation` would return if the shard had only the events of this link. */
export async function readLinkEvents(
  shards: Shards,
  code: string,
  operation: EventsRead,
  options: CallOptions,
): Promise<EventsResult> {
  const { gte, lt, reverse, limit } = operation;
  // The scan takes several reads, so it could see a new event and miss its predecessor. Stop at the newest event that
  // the shard has before the scan. This read also waits until the read lease holders know of that event.
  const newest = await newestPosition(shards, shardOfCode(currentMap(shards), code), options);
  let found: { readonly event: AuditEvent; readonly position: Uint8Array }[] = [];
  for await (const records of eventRecords(shards, 'recordRange', { ...operation, code }, options)) {
    for (const { value } of records) {
      const event = decodeEvent(value);
      const position = eventPosition(event);
      const isInRange = compareBytes(position, gte) >= 0 && (lt === undefined || compareBytes(position, lt) < 0);
      if (isInRange && compareBytes(position, newest) <= 0 && matchesEvent(operation, event))
        found.push({ event, position });
    }
    found = found.sort((a, b) => (reverse ? -1 : 1) * compareBytes(a.position, b.position)).slice(0, limit + 1);
  }
  const page = found.slice(0, limit);
  const events = page.map(({ event }) => event);
  return { kind: 'events', events, first: page[0]?.position, last: page.at(-1)?.position, more: found.length > limit };
}

/** Returns the position of the shard's newest event, or empty bytes if it has none. */
export async function newestPosition(
  shards: Shards,
  shard: ShardId,
  options: CallOptions,
  consistency: Consistency = 'linearizable',
): Promise<Uint8Array> {
  for (let lt: Uint8Array | undefined; ;) {
    const operation = { type: 'events', gte: emptyBytes, lt, reverse: true, limit: 16 } as const;
    const [page] = await shards.read(shard, [operation], { ...options, consistency });
    assert(page?.kind === 'events', 'an events read returns events');
    if (page.first !== undefined || !page.more) return page.first ?? emptyBytes;
    // The page had only events that were applied during the read.
    lt = page.last;
  }
}

/** Small, because a proposal includes the chunk rows that it replaces. */
const recordsPerProposal = 50;

/**
 * Erases the destinations, creator ID and external ID from a link's events up to `untilRevision`, and deletes the events
 * of its clicks. Returns whether anything was erased.
 * @throws ServiceError
 */
export async function redactEvents(
  dependencies: ServiceDependencies,
  code: string,
  untilRevision: number,
  options: CallOptions,
): Promise<boolean> {
  const { shards } = dependencies;
  let hasRedacted = false;
  // Expired records are included, because a correction of the time can bring them back.
  for await (const records of eventRecords(shards, 'storedRecords', { code }, options)) {
    const commands = records.flatMap(({ value: stored, expiresAtMs }) => {
      const event = decodeEvent(stored);
      const kept = afterPurge(event);
      if (kept === event || event.revision > untilRevision) return [];
      const key = eventSuffix(code, event.id);
      const value = kept && encodeEvent(kept);
      // An expired record matches no revision. The check can be omitted, because only redaction changes an event.
      return [
        { type: 'writeRecord', dedup: ownDedup(dependencies), key, value, expiresAtMs, ifRevision: undefined } as const,
      ];
    });
    hasRedacted ||= commands.length > 0;
    for (let at = 0; at < commands.length; at += recordsPerProposal) {
      const some = commands.slice(at, at + recordsPerProposal);
      for (const result of await shards.write(shardOfCode(currentMap(shards), code), some, options))
        if (result.kind !== 'kv') throw failureOf(result);
    }
  }
  return hasRedacted;
}

async function* eventRecords(
  shards: Shards,
  type: 'recordRange' | 'storedRecords',
  { code, ...filter }: EventFilter & { readonly code: string },
  options: CallOptions,
): AsyncGenerator<readonly RecordEntry[]> {
  const { changes, clicks } = rangesOf(filter);
  const lt = clicks ? recordSuffix('event', `${code}\u0001`) : eventSuffix(code, clickIdPrefix);
  for (let gte = eventSuffix(code, changes ? '' : clickIdPrefix); ;) {
    const operations = [{ type, gte, lt } as const];
    const [page] = await retryMoved(async () =>
      shards.read(shardOfCode(currentMap(shards), code), operations, { ...options, consistency: 'linearizable' }),
    );
    assert(page?.kind === 'records', 'a record read returns records');
    yield page.records;
    if (page.next === undefined) return;
    gte = keyAfter(recordSuffix('event', page.next));
  }
}
