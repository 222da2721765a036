// SPDX-License-Identifier: Apache-2.0
// Specifies the read of a page of a shard's events, in the order of their positions (`eventPosition`). It merges the
// index of events with the event runs.
import { eventTypes } from '@shortlink/common/admin/audit-events.ts';
import { compareBytes, concatBytes, utf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { eventsOf, lookupsMax, runEventOf, scanRuns } from '../../links/reads/run-events.ts';
import type { EventRow, RunEvent } from '../../links/reads/run-events.ts';
import { clickIndexPrefix, decodeEvent, encodeEvent } from '../rows/event-row.ts';
import type { AuditEvent } from '../rows/event-row.ts';
import { getUint64, namespaces } from '../rows/keys.ts';
import { decodeRecordRow, unexpired } from '../rows/record-row.ts';
import {
  readFlag,
  readList,
  readName,
  readOptional,
  readPositive,
  writeFlag,
  writeList,
  writeOptional,
} from '../rows/wire-fields.ts';
import { mergePages } from '../state/generations.ts';
import type { HotPage, HotScan } from '../state/generations.ts';
import { matchesEvent, noEvents, rangesOf } from './base/event-page.ts';
import type { EventFilter, EventsRead, EventsResult } from './base/event-page.ts';
import type { ReadSpec, ResultSpec } from './base/read-spec.ts';
import type { ReadOpOf } from './base/reads.ts';
import { scanRows } from './base/tiers.ts';
import type { Tiers } from './base/tiers.ts';

export const eventsRead: ReadSpec<EventsRead> = {
  number: 70,
  write(writer, { gte, lt, reverse, limit, actor, types = [] }) {
    writeOptional(writer.bytes(gte), lt, (end) => writer.bytes(end));
    writeFlag(writer, reverse);
    writeOptional(writer.varint(limit), actor, (name) => writer.text(name));
    writeList(writer, types, (_, type) => writer.uint8(eventTypes.indexOf(type)));
  },
  read: (reader) => ({
    type: 'events',
    gte: reader.bytes(),
    lt: readOptional(reader, () => reader.bytes()),
    reverse: readFlag(reader),
    limit: readPositive(reader, 'limit'),
    actor: readOptional(reader, () => reader.text()),
    types: readList(reader, () => readName(reader, eventTypes)),
  }),
  revealedLink: () => 'any',
  execute(operation, tiers, { state }) {
    const { gte, lt, reverse } = operation;
    if (lt !== undefined && compareBytes(gte, lt) >= 0) return noEvents;
    const size = { limit: Math.min(operation.limit, limits.rangePageMaxRows), maxBytes: limits.rangePageMaxBytes };
    const scan = { gte, lt, reverse, ...size };
    const { changes, clicks } = rangesOf(operation);
    const pages = [changes && scanChanges(tiers, scan, operation), clicks && scanClicks(tiers, scan)];
    const page = mergePages(
      pages.filter((one) => one !== false),
      scan,
    );
    // Entries may be applied during the scan. Their events are left for the next read: they may not be released yet,
    // and some of them may be in a generation that this read does not know.
    const isApplied = ({ key }: HotPage['rows'][number]): boolean => getUint64(key, 8) <= state.revision;
    const rows = page.rows.filter(isApplied);
    const { events, examined } = matchingEvents(tiers, rows, operation, state.heldAtMs ?? state.timeMs);
    if (examined < rows.length)
      return { kind: 'events', events, first: rows[0]?.key, last: rows[examined - 1]?.key, more: true };
    const last = (reverse ? page.rows : rows).at(-1)?.key;
    // A reader that has caught up also passes the other range, so that it gets no old events if it selects more types.
    const passes = !reverse && !page.more && rows.length === page.rows.length && changes !== clicks;
    const rest = { ...size, gte, lt, reverse: true, limit: 1 };
    const scanOther = (): HotPage => (changes ? scanClicks(tiers, rest) : scanChanges(tiers, rest, operation));
    const other = passes ? scanOther().rows.find(isApplied)?.key : undefined;
    return {
      kind: 'events',
      events,
      first: rows[0]?.key,
      last: other !== undefined && (last === undefined || compareBytes(last, other) < 0) ? other : last,
      more: page.more && (reverse || rows.length === page.rows.length),
    };
  },
};

export const runEventRead: ReadSpec<ReadOpOf<'runEvent'>> = {
  number: 78,
  write: (writer, { code }) => void writer.text(code),
  read: (reader) => ({ type: 'runEvent', code: reader.text() }),
  revealedLink: ({ code }) => ({ code }),
  routingKey: ({ code }) => utf8(code),
  execute({ code }, tiers, { state }) {
    const found = runEventOf(tiers, code);
    return found && unexpired(found.run, state.heldAtMs ?? state.timeMs)
      ? { ...noEvents, events: [found.event] }
      : noEvents;
  },
};

/** Returns the retained events that match, among the first `examined` rows. An event of a run costs a lookup of its link. */
function matchingEvents(
  tiers: Tiers,
  rows: readonly EventRow[],
  operation: EventsRead,
  timeMs: number,
): { readonly events: readonly AuditEvent[]; readonly examined: number } {
  const matches: { readonly row: number; readonly event?: AuditEvent }[] = [];
  const wanted: RunEvent[] = [];
  let examined = 0;
  for (const { value, inRun } of rows) {
    if (wanted.length >= lookupsMax(operation.limit)) break;
    const row = examined++;
    const record = unexpired(inRun?.run ?? decodeRecordRow(value), timeMs);
    if (record === undefined) continue;
    if (inRun === undefined) {
      const event = decodeEvent(record.value);
      if (matchesEvent(operation, event)) matches.push({ row, event });
    } else if (matchesEvent(operation, inRun.member)) {
      matches.push({ row });
      wanted.push(inRun);
    }
  }
  const completed = eventsOf(tiers, wanted).values();
  const events: AuditEvent[] = [];
  let bytes = 0;
  for (const { row, event = completed.next().value } of matches) {
    if (bytes > limits.rangePageMaxBytes) return { events, examined: row };
    if (event === undefined) continue;
    events.push(event);
    bytes += (event.otherDestinations ?? []).reduce((sum, { url }) => sum + url.length, event.url?.length ?? 0);
  }
  return { events, examined };
}

function scanChanges(tiers: Tiers, scan: HotScan, filter: EventFilter): HotPage {
  const indexed = scanRows(tiers, namespaces.eventByTime, { ...scan, lt: scan.lt ?? clickIndexPrefix });
  const inRuns = scanRuns(tiers, scan, (member) => matchesEvent(filter, member));
  return mergePages([indexed, inRuns], scan);
}

/** The bounds of `scan` and the keys of the result are positions. */
function scanClicks(tiers: Tiers, scan: HotScan): HotPage {
  const range = { gte: concatBytes(clickIndexPrefix, scan.gte), lt: scan.lt && concatBytes(clickIndexPrefix, scan.lt) };
  const { rows, more } = scanRows(tiers, namespaces.eventByTime, { ...scan, ...range });
  return { rows: rows.map(({ key, value }) => ({ key: key.subarray(clickIndexPrefix.length), value })), more };
}

export const eventsResult: ResultSpec<EventsResult> = {
  number: 70,
  write(writer, { events, first, last, more }) {
    writeList(writer, events, (_, event) => writer.bytes(encodeEvent(event)));
    for (const end of [first, last]) writeOptional(writer, end, (position) => writer.bytes(position));
    writeFlag(writer, more);
  },
  read: (reader) => ({
    kind: 'events',
    events: readList(reader, () => decodeEvent(reader.bytes())),
    first: readOptional(reader, () => reader.bytes()),
    last: readOptional(reader, () => reader.bytes()),
    more: readFlag(reader),
  }),
};
