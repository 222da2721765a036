// SPDX-License-Identifier: Apache-2.0
// Encodes the records of series (docs/spec/series.md): a head with all-time totals and the retention, one record for
// each time bucket, and one record for each writer, which holds the number of its last batch.
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { emptyBytes, fitsUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { bucketMs, seriesEndMs } from '@shortlink/common/data/series.ts';
import type { Resolution } from '@shortlink/common/data/series.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { ClickPosition } from './click-position.ts';
import { clickPosition, entriesPerSeriesMax, readClickPosition, writeClickPosition } from './click-position.ts';
import { recordSuffix } from './record-row.ts';
import { expectVersion, readOptionalNumber, writeOptionalNumber } from './wire-fields.ts';

export type { Resolution } from '@shortlink/common/data/series.ts';

export type Sums = ReadonlyMap<string, number>;

/** A row holds at most `max` names with this prefix. Amounts for further names are added to `${prefix}other`. */
export interface SumCap {
  readonly prefix: string;
  readonly max: number;
}

export interface BucketId {
  readonly resolution: Resolution;
  readonly startMs: number;
}

export interface SeriesHead {
  /** How long a bucket is kept after its interval ends. 0 means unlimited, and undefined means not set. */
  readonly retentionMs: number | undefined;
  readonly totals: Sums;
  /** Set once a click series has rows: the position of the last entry in them, and the visits that were folded. */
  readonly folded?: { readonly position: ClickPosition; readonly visits: number };
}

const formatVersion = 1;
const separator = '\0';
const bucketDigits = 10;
const seriesIdMaxBytes = 400;
const seriesIdPattern = new RegExp(`^[^${separator}]+(?:${separator}[^${separator}]+)?$`);

/**
 * Returns the ID of an internal series, which clients cannot address. The series is stored in the same shard as the
 * link or key named `routingKey`.
 */
export function internalSeries(routingKey: string, qualifier: string): string {
  return `${routingKey}${separator}${qualifier}`;
}

/** Splits the ID of an internal series into its parts. Returns undefined for a public series. */
export function internalSeriesParts(
  series: string,
): { readonly routingKey: string; readonly qualifier: string } | undefined {
  const at = series.indexOf(separator);
  return at === -1 ? undefined : { routingKey: series.slice(0, at), qualifier: series.slice(at + 1) };
}

/** The qualifiers of the series that sum the clicks of all links, and of one creator's links. */
export const overviewQualifiers = { all: 'all', creator: 'creator' } as const;

export function isOverviewSeries(series: string): boolean {
  const qualifier = internalSeriesParts(series)?.qualifier;
  return qualifier === overviewQualifiers.all || qualifier === overviewQualifiers.creator;
}

export function seriesRoutingKey(series: string): Uint8Array {
  return utf8(internalSeriesParts(series)?.routingKey ?? series);
}

export function seriesIdProblem(series: string): string | undefined {
  const isValid = seriesIdPattern.test(series) && fitsUtf8(series, seriesIdMaxBytes);
  return isValid ? undefined : `a series ID must be one or two non-empty parts of at most ${seriesIdMaxBytes} bytes`;
}

export function sumProblem(name: string, amount: number): string | undefined {
  if (name === '' || !fitsUtf8(name, limits.sumNameMaxBytes) || name.includes(separator) || !name.isWellFormed())
    return `the name of a sum must be 1 to ${limits.sumNameMaxBytes} bytes of UTF-8 without NUL`;
  return Number.isSafeInteger(amount) ? undefined : `an amount must be an integer within ±(2^53 - 1), got ${amount}`;
}

export function bucketProblem({ resolution, startMs }: BucketId): string | undefined {
  const isValid = startMs >= 0 && startMs < seriesEndMs && startMs % bucketMs[resolution] === 0;
  return isValid ? undefined : `${startMs} is not the start of a ${resolution} between 1970 and 9999`;
}

export function seriesHeadKey(series: string): Uint8Array {
  return recordSuffix('seriesHead', series);
}

/** The buckets of one series and resolution are adjacent, in time order. */
export function bucketKey(series: string, { resolution, startMs }: BucketId): Uint8Array {
  const number = String(startMs / bucketMs[resolution]).padStart(bucketDigits, '0');
  return recordSuffix('seriesBucket', `${series}${separator}${separator}${resolution.charAt(0)}${number}`);
}

export function bucketStartOf(recordId: string, resolution: Resolution): number {
  return Number(recordId.slice(-bucketDigits)) * bucketMs[resolution];
}

/** Returns undefined if the bucket never expires. */
export function bucketExpiry({ resolution, startMs }: BucketId, retentionMs: number | undefined): number | undefined {
  return retentionMs === undefined || retentionMs === 0 ? undefined : startMs + bucketMs[resolution] + retentionMs;
}

export function countWriterKey(writer: string): Uint8Array {
  return recordSuffix('countWriter', writer);
}

/**
 * Encodes named sums. The names are joined into one string for faster decoding, because a read of two years of daily
 * buckets decodes about 100,000 names.
 */
export function writeSums(writer: ByteWriter, sums: Sums): void {
  writer.text([...sums.keys()].join(separator));
  for (const amount of sums.values()) {
    // The first byte holds the sign and the low six bits of the amount. Zigzag encoding is not used, because it would
    // exceed the safe integer range.
    const size = Math.abs(amount);
    writer.uint8((amount < 0 ? 0x80 : 0) | (size >= 64 ? 0x40 : 0) | (size % 64));
    if (size >= 64) writer.varint(Math.floor(size / 64));
  }
}

/** @throws DecodeError */
export function readSums(reader: ByteReader): Map<string, number> {
  const sums = new Map<string, number>();
  const names = reader.text();
  if (names === '') return sums;
  for (const name of names.split(separator)) {
    if (name === '') throw new DecodeError('a sum has no name');
    sums.set(name, readAmount(reader));
  }
  return sums;
}

/** @throws DecodeError */
export function readAmount(reader: ByteReader): number {
  const first = reader.uint8();
  const size = (first & 0x3f) + ((first & 0x40) === 0 ? 0 : reader.varint() * 64);
  if (size > Number.MAX_SAFE_INTEGER) throw new DecodeError('a sum exceeds 2^53 - 1');
  return (first & 0x80) === 0 ? size : 0 - size;
}

export function encodeSeriesHead({ retentionMs, totals, folded }: SeriesHead): Uint8Array {
  const writer = new ByteWriter().uint8(formatVersion);
  writeOptionalNumber(writer, retentionMs);
  writeSums(writer, totals);
  if (folded !== undefined) writeClickPosition(writer, folded.position).varint(folded.visits);
  return writer.finish();
}

/** The head of an erased series, which ignores additions. */
export const erasedHead: Uint8Array = emptyBytes;

/** Returns the head of a click series without visits, which counts only the segments after `revision`. */
export function restartedHead(revision: Revision): Uint8Array {
  const folded = { position: clickPosition(revision, entriesPerSeriesMax - 1), visits: 0 };
  return encodeSeriesHead({ retentionMs: undefined, totals: new Map(), folded });
}

export function isErasedHead(bytes: Uint8Array | undefined): boolean {
  return bytes?.length === 0;
}

/** Decodes a series head. A missing or erased record yields an empty head. @throws DecodeError */
export function decodeSeriesHead(bytes: Uint8Array | undefined): SeriesHead & { readonly totals: Map<string, number> } {
  if (bytes === undefined || isErasedHead(bytes)) return { retentionMs: undefined, totals: new Map() };
  const reader = new ByteReader(bytes);
  expectVersion(reader, formatVersion, 'series head');
  const head = { retentionMs: readOptionalNumber(reader), totals: readSums(reader) };
  return reader.remaining === 0
    ? head
    : { ...head, folded: { position: readClickPosition(reader), visits: reader.varint() } };
}

export function encodeBucket(sums: Sums): Uint8Array {
  const writer = new ByteWriter().uint8(formatVersion);
  writeSums(writer, sums);
  return writer.finish();
}

/** @throws DecodeError */
export function decodeBucket(bytes: Uint8Array | undefined): Map<string, number> {
  return bytes === undefined ? new Map() : readSums(bucketReader(bytes));
}

/** Returns a reader positioned at the bucket's sums. @throws DecodeError */
export function bucketReader(bytes: Uint8Array): ByteReader {
  const reader = new ByteReader(bytes);
  expectVersion(reader, formatVersion, 'series bucket');
  return reader;
}

export function encodeLastBatch(sequence: number): Uint8Array {
  return new ByteWriter().varint(sequence).finish();
}

/** Returns 0 for a writer without a record. @throws DecodeError */
export function decodeLastBatch(bytes: Uint8Array | undefined): number {
  return bytes === undefined ? 0 : new ByteReader(bytes).varint();
}
