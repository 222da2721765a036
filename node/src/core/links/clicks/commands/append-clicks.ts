// SPDX-License-Identifier: Apache-2.0
// Stores segments of visits exactly once. `appendClicks` carries a numbered batch from one process, like `addCounts`, and
// reads only the series that have events. `appendClicksOnce` carries one series of an import, with an idempotency key.
import { defined } from '@shortlink/common/assert.ts';
import { toHex } from '@shortlink/common/bytes.ts';
import { seriesEndMs } from '@shortlink/common/data/series.ts';
import { nextRevision } from '../../../statemachine/commands/base/apply-context.ts';
import type { ApplyContext } from '../../../statemachine/commands/base/apply-context.ts';
import { readColdLookup, writeColdLookup } from '../../../statemachine/commands/base/cold-lookup.ts';
import type { CommandSpec } from '../../../statemachine/commands/base/command-spec.ts';
import { dedupProblem, readDedup, writeDedup } from '../../../statemachine/commands/base/dedup.ts';
import type { Dedup } from '../../../statemachine/commands/base/dedup.ts';
import { replaceRecord } from '../../../statemachine/commands/records/record-rows.ts';
import {
  batchIdProblem,
  readBatchId,
  writeBatchId,
  writerTtlMs,
} from '../../../statemachine/commands/series/add-counts.ts';
import type { BatchId } from '../../../statemachine/commands/series/add-counts.ts';
import { coldCheckOfFirst, openRecords, recordRows } from '../../../statemachine/commands/series/series-rows.ts';
import type { ColdLookups, OpenRecord } from '../../../statemachine/commands/series/series-rows.ts';
import {
  decodeLastBatch,
  countWriterKey,
  encodeLastBatch,
  seriesHeadKey,
  seriesIdProblem,
  seriesRoutingKey,
} from '../../../statemachine/rows/series-row.ts';
import { readList, writeList } from '../../../statemachine/rows/wire-fields.ts';
import { clickPartitions, decodeFloor, encodeFloor, floorKey, partitionOf, segmentKey } from '../rows/click-records.ts';
import {
  clickEventKey,
  clickReportsProblem,
  putClickEvents,
  readClickReports,
  writeClickReports,
} from './click-reports.ts';
import type { ClickReports } from './click-reports.ts';

interface Segment {
  readonly partition: number;
  readonly value: Uint8Array;
}

interface Segments {
  /** The sender's time. */
  readonly slotMs: number;
  readonly segments: readonly Segment[];
}

export interface AppendClicks extends BatchId, Segments {
  readonly type: 'appendClicks';
  /** See `AddCounts.earlier`. */
  readonly earlier: readonly BatchId[];
  /** Absent in the basic form of the command. */
  readonly events?: ClickReports | undefined;
  readonly coldLookups: ColdLookups;
}

export interface AppendClicksOnce {
  readonly type: 'appendClicksOnce';
  readonly dedup: Dedup;
  readonly slotMs: number;
  readonly series: string;
  /** A segment with entries of this series only. */
  readonly value: Uint8Array;
  readonly coldLookups: ColdLookups;
}

export const appendClicks: CommandSpec<AppendClicks> = {
  number: 37,
  isBoundToShard: true,
  isLowPriority: true,
  write(writer, command) {
    writeBatchId(writer, command);
    writeList(writer, command.earlier, writeBatchId);
    writer.varint(command.slotMs);
    writeList(writer, command.segments, (_, { partition, value }) => writer.varint(partition).bytes(value));
    writeList(writer, command.coldLookups, writeColdLookup);
  },
  read: (reader) => ({
    type: 'appendClicks',
    ...readBatchId(reader),
    earlier: readList(reader, readBatchId),
    slotMs: reader.varint(),
    segments: readList(reader, () => ({ partition: reader.varint(), value: reader.bytes() })),
    coldLookups: readList(reader, readColdLookup),
  }),
  extension: {
    isUsed: ({ events }) => events !== undefined,
    write: (writer, { events }) => writeClickReports(writer, defined(events, 'events of the extended form')),
    read: (reader, command) => ({ ...command, events: readClickReports(reader) }),
  },
  problem: (command) =>
    [command, ...command.earlier].map(batchIdProblem).find((problem) => problem !== undefined) ??
    segmentsProblem(command) ??
    (command.events && clickReportsProblem(command.events)),
  rows: (command) =>
    recordRows([
      ...keysToRead(command),
      ...keysOf(command, nameOfBatch(command)),
      ...(command.events?.reports.map(clickEventKey) ?? []),
    ]),
  // The sender has grouped the series by shard, and a shard's range never changes.
  links: undefined,
  adds: () => 'counts',
  routingKeys: () => [],
  coldCheck: coldCheckOfFirst((command) => keysToRead(command).length),
  apply(context, command) {
    const [floor, ...records] = openRecords(context, keysToRead(command), command.coldLookups) ?? [];
    if (floor === undefined) return { kind: 'lookAgain' };
    const ids = [command, ...command.earlier];
    if (ids.some(({ sequence }, i) => sequence <= decodeLastBatch(records[i]?.get()))) return { kind: 'nothing' };
    putSegments(context, floor, command, nameOfBatch(command));
    const expiresAtMs = context.state.timeMs + writerTtlMs;
    defined(records[0], 'record of the writer').put(encodeLastBatch(command.sequence), expiresAtMs);
    if (command.events !== undefined) putClickEvents(context, command.events, records.slice(ids.length));
    return { kind: 'nothing' };
  },
};

export const appendClicksOnce: CommandSpec<AppendClicksOnce> = {
  number: 38,
  isLowPriority: true,
  write(writer, { dedup, slotMs, series, value, coldLookups }) {
    writeDedup(writer, dedup);
    writeList(writer.varint(slotMs).text(series).bytes(value), coldLookups, writeColdLookup);
  },
  read: (reader) => ({
    type: 'appendClicksOnce',
    dedup: readDedup(reader),
    slotMs: reader.varint(),
    series: reader.text(),
    value: reader.bytes(),
    coldLookups: readList(reader, readColdLookup),
  }),
  problem: (command) =>
    dedupProblem(command.dedup) ?? seriesIdProblem(command.series) ?? segmentsProblem(segmentsOf(command)),
  rows: (command) => recordRows([floorKey, ...keysOf(segmentsOf(command), toHex(command.dedup.key))]),
  links: undefined,
  adds: () => 'counts',
  routingKeys: ({ series }) => [seriesRoutingKey(series)],
  coldCheck: coldCheckOfFirst(() => 1),
  apply(context, command) {
    const [floor] = openRecords(context, [floorKey], command.coldLookups) ?? [];
    if (floor === undefined) return { kind: 'lookAgain' };
    putSegments(context, floor, segmentsOf(command), toHex(command.dedup.key));
    return { kind: 'nothing' };
  },
};

function segmentsOf({ slotMs, series, value }: AppendClicksOnce): Segments {
  return { slotMs, segments: [{ partition: partitionOf(series), value }] };
}

function segmentsProblem({ slotMs, segments }: Segments): string | undefined {
  if (slotMs >= seriesEndMs) return 'the slot of a segment must be before the year 10000';
  const partitions = new Set(segments.map(({ partition }) => partition).filter((one) => one < clickPartitions));
  return partitions.size === segments.length ? undefined : 'each segment must be in a different, valid partition';
}

function nameOfBatch({ writer, sequence }: BatchId): string {
  return `${writer}.${sequence}`;
}

function keysToRead(command: AppendClicks): Uint8Array[] {
  const writers = [command, ...command.earlier].map(({ writer }) => countWriterKey(writer));
  const heads = command.events?.reports.map(({ series }) => seriesHeadKey(series)) ?? [];
  return [floorKey, ...writers, ...heads];
}

function keysOf({ slotMs, segments }: Segments, name: string): Uint8Array[] {
  return segments.map(({ partition }) => segmentKey(partition, slotMs, name));
}

function putSegments(context: ApplyContext, floor: OpenRecord, { slotMs, segments }: Segments, name: string): void {
  const revision = nextRevision(context);
  for (const { partition, value } of segments)
    replaceRecord(context, segmentKey(partition, slotMs, name), undefined, { value, revision, expiresAtMs: undefined });
  const { lateBeforeMs, startsMs } = decodeFloor(floor.get());
  if (slotMs >= lateBeforeMs) return;
  // The new revision of the floor also keeps a running fold from raising it past these segments.
  floor.put(encodeFloor({ lateBeforeMs, startsMs: startsMs.map((ms) => Math.min(ms, slotMs)) }), undefined);
}
