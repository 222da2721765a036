// SPDX-License-Identifier: Apache-2.0
// Encodes, validates and applies the amounts that a command adds to one series.
import { defined } from '@shortlink/common/assert.ts';
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { addSums } from '../../rows/add-sums.ts';
import { firstProblem } from '../../rows/fields.ts';
import {
  bucketExpiry,
  bucketKey,
  bucketProblem,
  decodeBucket,
  decodeSeriesHead,
  encodeBucket,
  encodeSeriesHead,
  isErasedHead,
  readSums,
  seriesHeadKey,
  seriesIdProblem,
  sumProblem,
  writeSums,
} from '../../rows/series-row.ts';
import type { BucketId, SumCap, Sums } from '../../rows/series-row.ts';
import { readList, readOptionalNumber, writeList, writeOptionalNumber } from '../../rows/wire-fields.ts';
import { commandMaxRows, readBucketId, writeBucketId } from './series-rows.ts';
import type { OpenRecord } from './series-rows.ts';

export interface SeriesDelta {
  readonly series: string;
  readonly caps: readonly SumCap[];
  /** The retention to use if the series has none of its own. */
  readonly defaultRetentionMs: number | undefined;
  readonly totals: Sums;
  readonly buckets: readonly (BucketId & { readonly sums: Sums })[];
}

/** The maximum retention, 100 years. It ensures that expiry times are safe integers. */
export const retentionMaxMs: number = 36_525 * dayMs;
const capsMax = 8;
const capPrefixMaxLength = 16;

export function writeDelta(writer: ByteWriter, delta: SeriesDelta): void {
  writeList(writer.text(delta.series), delta.caps, (_, { prefix, max }) => writer.text(prefix).varint(max));
  writeOptionalNumber(writer, delta.defaultRetentionMs);
  writeSums(writer, delta.totals);
  writeList(writer, delta.buckets, (_, bucket) => {
    writeBucketId(writer, bucket);
    writeSums(writer, bucket.sums);
  });
}

/** @throws DecodeError */
export function readDelta(reader: ByteReader): SeriesDelta {
  return {
    series: reader.text(),
    caps: readList(reader, () => ({ prefix: reader.text(), max: reader.varint() })),
    defaultRetentionMs: readOptionalNumber(reader),
    totals: readSums(reader),
    buckets: readList(reader, () => {
      const { resolution, startMs } = readBucketId(reader);
      return { resolution, startMs, sums: readSums(reader) };
    }),
  };
}

export function deltasProblem(deltas: readonly SeriesDelta[]): string | undefined {
  const rows = deltas.reduce((sum, { buckets }) => sum + 1 + buckets.length, 0);
  if (rows === 0 || rows > commandMaxRows) return `additions must change 1 to ${commandMaxRows} rows, got ${rows}`;
  return firstProblem(deltas, deltaProblem);
}

export function retentionProblem(retentionMs = 0): string | undefined {
  const isValid = Number.isInteger(retentionMs) && retentionMs >= 0 && retentionMs <= retentionMaxMs;
  return isValid ? undefined : `the retention must be 0 to ${retentionMaxMs} ms, got ${retentionMs}`;
}

export function sumsProblem(sums: Iterable<readonly [string, number]>): string | undefined {
  return firstProblem(sums, ([name, amount]) => sumProblem(name, amount));
}

function deltaProblem({ series, caps, defaultRetentionMs, totals, buckets }: SeriesDelta): string | undefined {
  if (caps.length > capsMax || caps.some(({ prefix }) => prefix.length > capPrefixMaxLength || prefix.includes('\0')))
    return `a series has at most ${capsMax} caps, with prefixes of at most ${capPrefixMaxLength} characters`;
  return (
    seriesIdProblem(series) ??
    retentionProblem(defaultRetentionMs) ??
    sumsProblem(totals) ??
    firstProblem(buckets, (bucket) => bucketProblem(bucket) ?? sumsProblem(bucket.sums))
  );
}

/** Returns the record keys that the deltas change: for each series, its head followed by its buckets. */
export function keysOfDeltas(deltas: readonly SeriesDelta[]): Uint8Array[] {
  return deltas.flatMap(({ series, buckets }) => [
    seriesHeadKey(series),
    ...buckets.map((bucket) => bucketKey(series, bucket)),
  ]);
}

/**
 * `records` must correspond to the keys from `keysOfDeltas`. An addition to an expired bucket changes only the totals.
 */
export function applyDeltas(deltas: readonly SeriesDelta[], records: readonly OpenRecord[], timeMs: number): void {
  let next = 0;
  for (const { caps, defaultRetentionMs, totals, buckets } of deltas) {
    const headRecord = defined(records[next++], 'head of a series');
    const stored = headRecord.get();
    if (isErasedHead(stored)) {
      next += buckets.length;
      continue;
    }
    const head = decodeSeriesHead(stored);
    addSums(head.totals, totals, caps);
    headRecord.put(encodeSeriesHead(head), undefined);
    for (const bucket of buckets) {
      const record = defined(records[next++], 'bucket of a series');
      const expiresAtMs = bucketExpiry(bucket, head.retentionMs ?? defaultRetentionMs);
      if (expiresAtMs !== undefined && expiresAtMs <= timeMs) continue;
      const sums = decodeBucket(record.get());
      addSums(sums, bucket.sums, caps);
      record.put(encodeBucket(sums), expiresAtMs);
    }
  }
}
