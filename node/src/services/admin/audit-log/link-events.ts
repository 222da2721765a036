// SPDX-License-Identifier: Apache-2.0
// Reads and redacts the events of one link. Their records are adjacent, but not in time order. The event of its creation
// may be in a run instead, with its fields in the link's row or origin.
import { changeTypes } from '@shortlink/common/admin/audit-events.ts';
import { assert } from '@shortlink/common/assert.ts';
import { compareBytes, emptyBytes, keyAfter } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { hasFields, isCount, isText } from '@shortlink/common/shape.ts';
import { levelOf } from '../../../core/cluster/cluster-map.ts';
import { originKey } from '../../../core/links/events/link-origin.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import { matchesEvent, rangesOf } from '../../../core/statemachine/reads/base/event-page.ts';
import type { EventFilter, EventsRead, EventsResult } from '../../../core/statemachine/reads/base/event-page.ts';
import type { ReadOp, ReadResult, RecordEntry } from '../../../core/statemachine/reads/base/reads.ts';
import {
  afterPurge,
  clickIdPrefix,
  decodeEvent,
  encodeEvent,
  eventPosition,
  eventSuffix,
} from '../../../core/statemachine/rows/event-row.ts';
import type { AuditEvent } from '../../../core/statemachine/rows/event-row.ts';
import { eventRunLevel, runKeys } from '../../../core/statemachine/rows/event-run.ts';
import { recordSuffix } from '../../../core/statemachine/rows/record-row.ts';
import { remainingMs } from '../../../ports/deadline.ts';
import type { CallOptions, Consistency, Shards } from '../../../ports/shards.ts';
import { jsonRecords } from '../../records/json-records.ts';
import { changeRecords } from '../../records/record-batches.ts';
import { newRecordStore } from '../../records/records.ts';
import { linearizable } from '../../shared/dependencies.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap, retryMoved, shardOfCode } from '../../shared/find-shard.ts';
import { ownDedup } from '../../shared/idempotency-keys.ts';
import { failureOf } from '../../shared/result-errors.ts';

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
  for await (const events of storedEvents(shards, { ...operation, code }, options)) {
    for (const event of events) {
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

async function* storedEvents(
  shards: Shards,
  query: EventFilter & { readonly code: string },
  options: CallOptions,
): AsyncGenerator<readonly AuditEvent[]> {
  const { code } = query;
  if (rangesOf(query).changes && (await mayHaveRuns(shards, code, options))) {
    const found = await readAbout(shards, code, { type: 'runEvent', code }, options);
    assert(found?.kind === 'events', 'an events read returns events');
    yield found.events;
  }
  for await (const { records } of eventRecords(shards, 'recordRange', query, options))
    yield records.map(({ value }) => decodeEvent(value));
}

/** A node of the previous release rejects the read of a run. The shard may have reached the level before this node's map. */
async function mayHaveRuns(shards: Shards, code: string, options: CallOptions): Promise<boolean> {
  if (levelOf(currentMap(shards)) >= eventRunLevel) return true;
  const first = await readAbout(shards, code, { type: 'records', gte: runKeys.gte, limit: 1 }, options);
  assert(first?.kind === 'records', 'a record read returns records');
  return first.records.length > 0 || first.next !== undefined;
}

async function readAbout(
  shards: Shards,
  code: string,
  operation: ReadOp,
  options: CallOptions,
): Promise<ReadResult | undefined> {
  const [result] = await retryMoved(async () =>
    shards.read(shardOfCode(currentMap(shards), code), [operation], { ...options, consistency: 'linearizable' }),
  );
  return result;
}

/** Returns the position of the shard's newest event, or empty bytes if it has none. */
export async function newestPosition(
  shards: Shards,
  shard: ShardId,
  options: CallOptions,
  consistency: Consistency = 'linearizable',
): Promise<Uint8Array> {
  for (let lt: Uint8Array | undefined; ;) {
    // No event has the empty actor, so the shard returns only positions and looks up no links.
    const operation = { type: 'events', gte: emptyBytes, lt, reverse: true, limit: 16, actor: '' } as const;
    const [page] = await shards.read(shard, [operation], { ...options, consistency });
    assert(page?.kind === 'events', 'an events read returns events');
    if (page.first !== undefined || !page.more) return page.first ?? emptyBytes;
    // The page had only events that were applied during the read.
    lt = page.last;
  }
}

/** Small, because a proposal includes the chunk rows that it replaces. */
const recordsPerProposal = 50;
const proposalsAtOnce = 10;

/**
 * Erases the destinations, creator ID and external ID from a link's events up to `untilRevision`. With `includesClicks`,
 * it also deletes the events of its clicks. Returns whether anything was erased.
 * @throws ServiceError
 */
export async function redactEvents(
  dependencies: ServiceDependencies,
  code: string,
  { untilRevision, includesClicks }: { readonly untilRevision: number; readonly includesClicks: boolean },
  options: CallOptions,
): Promise<boolean> {
  const query = { code, types: includesClicks ? [] : changeTypes };
  const key = originKey(code);
  const origin = await readAbout(
    dependencies.shards,
    code,
    { type: 'storedRecords', gte: key, lt: keyAfter(key) },
    options,
  );
  assert(origin?.kind === 'records', 'a record read returns records');
  const ofOrigin = redactions(dependencies, 'linkOrigin', origin.records, untilRevision);
  let hasRedacted = ofOrigin.length > 0;
  if (hasRedacted) await write(dependencies, code, ofOrigin, options);
  // Expired records are included, because a correction of the time can bring them back.
  for await (const { records } of eventRecords(dependencies.shards, 'storedRecords', query, options)) {
    const commands = redactions(dependencies, 'event', records, untilRevision);
    hasRedacted ||= commands.length > 0;
    for (const some of chunked(commands, recordsPerProposal)) await write(dependencies, code, some, options);
  }
  return hasRedacted;
}

/** A purge that has made progress, and that continues when it is repeated. */
export class UnfinishedPurge extends ServiceError {
  constructor() {
    super('timeout', 'the link has more click events than one request can delete; repeat the purge to continue');
  }
}

/** The click events of the series `revision` are deleted up to the record `after`. */
const purgeProgress = jsonRecords(
  'eventPurge',
  hasFields<{ readonly revision: number; readonly after: string }>({ revision: isCount, after: isText }),
);

/**
 * Deletes a link's click events for up to half of the remaining time. The head of its series `revision` must be erased,
 * so that it gets no further events. The position is stored, because even reading the tombstones of a popular link's
 * events can outlast a request. @throws UnfinishedPurge, ServiceError
 */
export async function deleteClickEvents(
  dependencies: ServiceDependencies,
  code: string,
  revision: number,
  options: CallOptions,
): Promise<void> {
  const { shards, clock } = dependencies;
  const reserveMs = remainingMs(clock, options) / 2;
  const checkTime = (): void => {
    if (remainingMs(clock, options) < reserveMs) throw new UnfinishedPurge();
  };
  const store = newRecordStore(dependencies, purgeProgress);
  let progress = (await store.get(code, linearizable(options)))?.value;
  const after = progress?.revision === revision ? progress.after : undefined;
  const query = { code, after, types: ['link.clicked'] } as const;
  for await (const { records, next } of eventRecords(shards, 'storedRecords', query, options)) {
    const proposals = chunked(redactions(dependencies, 'event', records, Infinity), recordsPerProposal);
    for (const [i, some] of chunked(proposals, proposalsAtOnce).entries()) {
      if (i > 0) checkTime();
      await Promise.all(some.map(async (commands) => write(dependencies, code, commands, options)));
    }
    if (next === undefined) break;
    progress = { revision, after: next };
    await store.put(code, progress, options);
    checkTime();
  }
  if (progress !== undefined)
    await changeRecords(dependencies, 'eventPurge', [{ id: code, value: undefined }], options);
}

function chunked<T>(items: readonly T[], size: number): readonly (readonly T[])[] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, i) => items.slice(i * size, (i + 1) * size));
}

function redactions(
  dependencies: ServiceDependencies,
  kind: 'event' | 'linkOrigin',
  records: readonly RecordEntry[],
  untilRevision: number,
): readonly Command[] {
  return records.flatMap(({ id, value: stored, expiresAtMs }) => {
    const event = decodeEvent(stored);
    const kept = afterPurge(event);
    if (kept === event || event.revision > untilRevision) return [];
    const key = recordSuffix(kind, id);
    const value = kept && encodeEvent(kept);
    // An expired record matches no revision. The check can be omitted, because only redaction changes an event.
    return [
      { type: 'writeRecord', dedup: ownDedup(dependencies), key, value, expiresAtMs, ifRevision: undefined } as const,
    ];
  });
}

async function write(
  { shards }: ServiceDependencies,
  code: string,
  commands: readonly Command[],
  options: CallOptions,
): Promise<void> {
  for (const result of await shards.write(shardOfCode(currentMap(shards), code), commands, options))
    if (result.kind !== 'kv') throw failureOf(result);
}

async function* eventRecords(
  shards: Shards,
  type: 'recordRange' | 'storedRecords',
  { code, after, ...filter }: EventFilter & { readonly code: string; readonly after?: string | undefined },
  options: CallOptions,
): AsyncGenerator<{ readonly records: readonly RecordEntry[]; readonly next: string | undefined }> {
  const { changes, clicks } = rangesOf(filter);
  const lt = clicks ? recordSuffix('event', `${code}\u0001`) : eventSuffix(code, clickIdPrefix);
  const start = eventSuffix(code, changes ? '' : clickIdPrefix);
  for (let gte = after === undefined ? start : keyAfter(recordSuffix('event', after)); ;) {
    const page = await readAbout(shards, code, { type, gte, lt }, options);
    assert(page?.kind === 'records', 'a record read returns records');
    yield page;
    if (page.next === undefined) return;
    gte = keyAfter(recordSuffix('event', page.next));
  }
}
