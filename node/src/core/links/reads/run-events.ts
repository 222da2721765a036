// SPDX-License-Identifier: Apache-2.0
// Reads the events in runs: `scanRuns` finds their positions, and `eventsOf` completes them from their links.
import { compareBytes, emptyBytes, fromUtf8, newBytes } from '@shortlink/common/bytes.ts';
import { getRow, getRows, scanRows } from '../../statemachine/reads/base/tiers.ts';
import type { Tiers } from '../../statemachine/reads/base/tiers.ts';
import { decodeEvent, eventPosition } from '../../statemachine/rows/event-row.ts';
import type { AuditEvent } from '../../statemachine/rows/event-row.ts';
import {
  decodeRun,
  placeOfRun,
  runEventId,
  runEventIdEnd,
  runKey,
  runKeys,
  runSpanRevisions,
  spanOf,
} from '../../statemachine/rows/event-run.ts';
import type { RunMember, RunPlace } from '../../statemachine/rows/event-run.ts';
import { getUint64, linkSuffix, namespaces } from '../../statemachine/rows/keys.ts';
import { decodeRecordRow } from '../../statemachine/rows/record-row.ts';
import type { RecordRow } from '../../statemachine/rows/record-row.ts';
import type { HotPage, HotScan } from '../../statemachine/state/generations.ts';
import type { StateRow } from '../../statemachine/state/state-reader.ts';
import { creationIn, originKey } from '../events/link-origin.ts';

/** What a run records about one event. */
export interface RunEvent {
  readonly member: RunMember;
  readonly subject: string;
  readonly positionMs: number;
  readonly run: RecordRow;
}

/** A row of a page of events, whose key is a position. An event of a run has no `value`. */
export interface EventRow extends StateRow {
  readonly inRun?: RunEvent;
}

/** A first scan takes about three full runs, and the size of a single link's run for every second event. */
const scanBaseBytes = 8 * 1024;
const scanBytesPerEvent = 56;

/** Callers examine about twice as many rows as they need events, so a page ends after half as many lookups of links. */
export function lookupsMax(limit: number): number {
  return Math.ceil(limit / 2);
}

/**
 * Like `scanRows` for the index of events, but ends early if it has enough events that match. A deleted run yields one
 * row without an event.
 */
export function scanRuns(tiers: Tiers, scan: HotScan, matches: (member: RunMember) => boolean): HotPage {
  const range = {
    gte: runKey(placeAt(scan.gte)),
    lt: scan.lt === undefined ? runKeys.lt : keyAfterSpan(placeAt(scan.lt)),
    reverse: scan.reverse,
  };
  for (let factor = 1; ; factor *= 4) {
    const size = {
      limit: factor * (scan.limit + 2),
      maxBytes: factor * (scanBaseBytes + scanBytesPerEvent * scan.limit),
    };
    const page = scanRows(tiers, namespaces.record, { ...range, ...size });
    const spans = spansOf(page.rows);
    // After a merge of shards, the runs of one span can interleave, so only a complete span can be sorted.
    if (page.more) spans.pop();
    const rows: EventRow[] = [];
    let lookups = 0;
    for (const span of spans) {
      if (rows.length >= scan.limit || lookups >= lookupsMax(scan.limit)) return { rows, more: true };
      for (const row of rowsOfSpan(span, scan)) {
        rows.push(row);
        if (row.inRun !== undefined && matches(row.inRun.member)) lookups++;
      }
    }
    if (rows.length > 0 || !page.more) return { rows, more: page.more };
  }
}

/** `position` can be any bound of a scan, including a shortened one. */
function placeAt(position: Uint8Array): RunPlace {
  const padded = newBytes(16).fill(0);
  padded.set(position.subarray(0, padded.length));
  const numberAt = (offset: number): number => Math.min(getUint64(padded, offset), Number.MAX_SAFE_INTEGER);
  return { positionMs: numberAt(0), revision: numberAt(8) };
}

function keyAfterSpan({ positionMs, revision }: RunPlace): Uint8Array {
  return runKey({ positionMs, revision: (spanOf(revision) + 1) * runSpanRevisions });
}

interface StoredRun {
  readonly place: RunPlace;
  readonly value: Uint8Array;
}

/** Groups the runs that have the same time and span of revisions. */
function spansOf(rows: readonly StateRow[]): StoredRun[][] {
  const spans: StoredRun[][] = [];
  let last: RunPlace | undefined;
  for (const { key, value } of rows) {
    const place = placeOfRun(key);
    if (place.positionMs !== last?.positionMs || spanOf(place.revision) !== spanOf(last.revision)) spans.push([]);
    spans.at(-1)?.push({ place, value });
    last = place;
  }
  return spans;
}

function rowsOfSpan(span: readonly StoredRun[], { gte, lt, reverse }: HotScan): readonly EventRow[] {
  const sign = reverse === true ? -1 : 1;
  return span
    .flatMap(rowsOfRun)
    .filter(({ key }) => compareBytes(key, gte) >= 0 && (lt === undefined || compareBytes(key, lt) < 0))
    .sort((a, b) => sign * compareBytes(a.key, b.key));
}

function rowsOfRun({ place: { positionMs, revision: last }, value }: StoredRun): readonly EventRow[] {
  const run = decodeRecordRow(value);
  if (run === undefined) return [{ key: eventPosition({ timeMs: positionMs, revision: last, id: '' }), value }];
  return decodeRun(run).map((member) => {
    const { revision } = member;
    const subject = fromUtf8(member.code);
    const key = eventPosition({ timeMs: positionMs, revision, id: runEventIdEnd(subject) });
    return { key, value: emptyBytes, inRun: { member, subject, positionMs, run } };
  });
}

/**
 * Completes events from their links or origins. An event is undefined if its origin has been removed, which happens
 * when it expires. Links are read before origins, so that a concurrent change cannot hide both.
 */
export function eventsOf(tiers: Tiers, wanted: readonly RunEvent[]): readonly (AuditEvent | undefined)[] {
  const codes = wanted.map(({ member }) => member.code);
  const links = getRows(tiers, namespaces.link, codes);
  return wanted.map((one, i) => {
    const creation = creationOf(tiers, one.subject, links[i]);
    return creation && completed(creation, one);
  });
}

/** Returns the event that a run has for a link, if any. */
export function runEventOf(tiers: Tiers, code: string): { event: AuditEvent; run: RecordRow } | undefined {
  const creation = creationOf(tiers, code, getRow(tiers, namespaces.link, linkSuffix(code)));
  if (creation === undefined) return undefined;
  const place = { positionMs: creation.timeMs + (creation.offsetMs ?? 0), revision: creation.revision };
  const scan = { gte: runKey(place), lt: keyAfterSpan(place), limit: Number.MAX_SAFE_INTEGER, maxBytes: Infinity };
  const rows = spansOf(scanRows(tiers, namespaces.record, scan).rows)
    .flat()
    .flatMap(rowsOfRun);
  const found = rows.find(({ inRun }) => inRun?.subject === code)?.inRun;
  return found && { event: completed(creation, found), run: found.run };
}

function creationOf(tiers: Tiers, code: string, link: Uint8Array | undefined): AuditEvent | undefined {
  // Link rows are never removed, so the lookup in the chunks is pending.
  if (link === undefined) return undefined;
  const creation = creationIn(code, link);
  if (creation !== undefined) return creation.event;
  const origin = decodeRecordRow(getRow(tiers, namespaces.record, originKey(code)));
  return origin && decodeEvent(origin.value);
}

function completed(creation: AuditEvent, { subject, positionMs, member }: RunEvent): AuditEvent {
  const { type, actor, credential, revision } = member;
  return { ...creation, id: runEventId({ positionMs, revision }, subject), type, actor, credential };
}
