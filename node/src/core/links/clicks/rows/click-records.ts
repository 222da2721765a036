// SPDX-License-Identifier: Apache-2.0
// Encodes the records of click statistics (docs/spec/clicks.md): segments, which hold recent visits of many series,
// rows, which hold the folded visits of one series, and the floor, which tells scans where live segments begin.
import { ByteReader } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import type { ClickPosition } from '../../../statemachine/rows/click-position.ts';
import { clickPosition } from '../../../statemachine/rows/click-position.ts';
import type { CopiedRow } from '../../../statemachine/rows/copied-row.ts';
import { hashOfText } from '../../../statemachine/rows/hash-of-text.ts';
import { namespaces } from '../../../statemachine/rows/keys.ts';
import { decodeRecordRow, encodeRecordRow, recordKinds, recordSuffix } from '../../../statemachine/rows/record-row.ts';
import { seriesRoutingKey } from '../../../statemachine/rows/series-row.ts';
import { addBlock, listCells, skipDictionary, writeDictionary } from './click-cells.ts';
import type { CellBlock, CellList, Cells } from './click-cells.ts';

/** Each shard divides its series into this many partitions. A query reads only the segments of its own series. */
export const clickPartitions = 64;
export const allPartitions: readonly number[] = Array.from({ length: clickPartitions }, (_, i) => i);

const slotDigits = 14;
const dayDigits = 7;

/** The visits of one series in one UTC hour. */
export interface SegmentEntry<Form = Cells> {
  readonly series: string;
  readonly cells: Form;
}

export interface StoredEntry extends CellBlock {
  /** Orders the entries of a series as they were committed. */
  readonly position: ClickPosition;
}

export interface SegmentFloor {
  /** A segment with an earlier slot is late, and must rewrite the floor. */
  readonly lateBeforeMs: number;
  /** For each partition, a slot before which it has no live segment. */
  readonly startsMs: readonly number[];
}

/** All links that have used a code are in one partition, so that a purge can find them. */
export function partitionOf(series: string): number {
  return hashOfText(series.slice(0, series.indexOf('\0'))) % clickPartitions;
}

/** Lets a reader skip the entries of other series without decoding their IDs. */
export function tagOf(series: string): number {
  return hashOfText(series) >>> 18;
}

/** The slot is the sender's time. Without a name, the key precedes all segments of the slot. */
export function segmentKey(partition: number, slotMs: number, name = ''): Uint8Array {
  const slot = String(slotMs).padStart(slotDigits, '0');
  return recordSuffix('clickSegment', `${String(partition).padStart(2, '0')}${slot}${name}`);
}

export function partitionOfSegment(segmentId: string): number {
  return Number(segmentId.slice(0, 2));
}

export function slotOf(segmentId: string): number {
  return Number(segmentId.slice(2, 2 + slotDigits));
}

export function encodeSegment(entries: readonly SegmentEntry[]): Uint8Array {
  return encodeCellLists(entries.map(({ series, cells }) => ({ series, cells: listCells(cells) })));
}

/** Like `encodeSegment`, for cells that are already listed. */
export function encodeCellLists(entries: readonly SegmentEntry<CellList>[]): Uint8Array {
  const writer = new ByteWriter();
  const entry = new ByteWriter();
  const writeBlock = writeDictionary(
    writer,
    entries.map(({ cells }) => cells),
  );
  for (const { series, cells } of entries)
    writer.varint(tagOf(series)).bytes(writeBlock(entry.clear().text(series), cells).view());
  // This returns the writer's buffer to the pool.
  entry.finish();
  return writer.finishOwned();
}

/** Returns a copy of a segment in which all entries belong to `series`, without encoding their cells again. */
export function segmentForSeries(segment: Uint8Array, series: string): Uint8Array {
  const reader = new ByteReader(segment);
  skipDictionary(reader);
  const writer = new ByteWriter().raw(segment.subarray(0, reader.offset));
  const tag = tagOf(series);
  const id = new ByteWriter().text(series).finish();
  scanSegment({ value: segment, revision: 0 }, undefined, (_, { bytes }) => {
    writer
      .varint(tag)
      .varint(id.length + bytes.length)
      .raw(id)
      .raw(bytes);
  });
  return writer.finishOwned();
}

/** Calls `visit` for each entry whose tag is in `tags`, or for every entry. @throws DecodeError */
export function scanSegment(
  { value, revision }: { readonly value: Uint8Array; readonly revision: Revision },
  tags: ReadonlySet<number> | undefined,
  visit: (series: string, entry: StoredEntry) => void,
): void {
  const reader = new ByteReader(value);
  const dictionary = skipDictionary(reader);
  const counts = new Map<string, number>();
  while (reader.remaining > 0) {
    const tag = reader.varint();
    const end = reader.varint() + reader.offset;
    if (tags?.has(tag) === false) {
      reader.skip(end - reader.offset);
      continue;
    }
    const series = reader.text();
    const index = counts.get(series) ?? 0;
    counts.set(series, index + 1);
    const position = clickPosition(revision, index);
    visit(series, { position, dictionary: dictionary(), bytes: reader.raw(end - reader.offset) });
  }
}

/**
 * Returns a row as the target of a split or merge stores it. A segment keeps only the target's series, and has no value
 * if there are none. The floor is not inherited.
 */
export function inheritedClicks(row: CopiedRow, owns: (routingKey: Uint8Array) => boolean): CopiedRow | undefined {
  if (!isSegment(row))
    return row.namespace === namespaces.record && row.suffix[0] === recordKinds.clickFloor ? undefined : row;
  const record = decodeRecordRow(row.value);
  if (record === undefined) return row;
  const entries: SegmentEntry[] = [];
  scanSegment(record, undefined, (series, entry) => {
    if (owns(seriesRoutingKey(series))) entries.push({ series, cells: addBlock(new Map(), entry) });
  });
  return {
    ...row,
    value: entries.length > 0 ? encodeRecordRow({ ...record, value: encodeSegment(entries) }) : undefined,
  };
}

export function isSegment({ namespace, suffix }: CopiedRow): boolean {
  return namespace === namespaces.record && suffix[0] === recordKinds.clickSegment;
}

export const floorKey: Uint8Array = recordSuffix('clickFloor', 'floor');

export function encodeFloor({ lateBeforeMs, startsMs }: SegmentFloor): Uint8Array {
  const writer = new ByteWriter().varint(lateBeforeMs);
  for (const startMs of startsMs) writer.varint(startMs);
  return writer.finish();
}

/** @throws DecodeError */
export function decodeFloor(value: Uint8Array | undefined): SegmentFloor {
  const reader = value && new ByteReader(value);
  const next = (): number => reader?.varint() ?? 0;
  return { lateBeforeMs: next(), startsMs: Array.from({ length: clickPartitions }, next) };
}

/** Returns what an overflow row has instead of an hour. Each fold of a series starts from another revision of its head. */
export function overflowNumber(headRevision: Revision): number {
  return 100 + headRevision;
}

/** The rows of a series are ordered by day, and the row of a day precedes its further rows. */
export function clickRowKey(series: string, day: number, hourOfDay?: number): Uint8Array {
  const hour = hourOfDay === undefined ? '' : String(hourOfDay).padStart(2, '0');
  return recordSuffix('clickRow', `${series}\0\0${String(day).padStart(dayDigits, '0')}${hour}`);
}

export function dayOfClickRow(recordId: string): number {
  const start = recordId.lastIndexOf('\0') + 1;
  return Number(recordId.slice(start, start + dayDigits));
}
