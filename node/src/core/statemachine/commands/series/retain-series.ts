// SPDX-License-Identifier: Apache-2.0
// Sets the retention of a series, and applies it to buckets that were written under an earlier retention.
import { defined } from '@shortlink/common/assert.ts';
import {
  bucketExpiry,
  bucketKey,
  bucketProblem,
  decodeSeriesHead,
  encodeSeriesHead,
  seriesHeadKey,
  seriesIdProblem,
  seriesRoutingKey,
} from '../../rows/series-row.ts';
import type { BucketId } from '../../rows/series-row.ts';
import { readList, readOptionalNumber, writeList, writeOptionalNumber } from '../../rows/wire-fields.ts';
import { nextRevision } from '../base/apply-context.ts';
import { readColdLookup, writeColdLookup } from '../base/cold-lookup.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { dedupProblem, readDedup, writeDedup } from '../base/dedup.ts';
import type { Dedup } from '../base/dedup.ts';
import { retentionProblem } from './series-delta.ts';
import {
  coldCheckOfRecords,
  commandMaxRows,
  openRecords,
  readBucketId,
  recordRows,
  writeBucketId,
} from './series-rows.ts';
import type { ColdLookups } from './series-rows.ts';

export interface RetainSeries {
  readonly type: 'retainSeries';
  readonly dedup: Dedup;
  readonly series: string;
  /** 0 means unlimited, and undefined leaves the retention unchanged. */
  readonly retentionMs: number | undefined;
  /** The buckets whose expiry times are recomputed from the retention. Expired buckets stay expired. */
  readonly buckets: readonly BucketId[];
  readonly coldLookups: ColdLookups;
}

export const retainSeries: CommandSpec<RetainSeries> = {
  number: 36,
  write(writer, { dedup, series, retentionMs, buckets, coldLookups }) {
    writeDedup(writer, dedup);
    writeOptionalNumber(writer.text(series), retentionMs);
    writeList(writer, buckets, writeBucketId);
    writeList(writer, coldLookups, writeColdLookup);
  },
  read: (reader) => ({
    type: 'retainSeries',
    dedup: readDedup(reader),
    series: reader.text(),
    retentionMs: readOptionalNumber(reader),
    buckets: readList(reader, readBucketId),
    coldLookups: readList(reader, readColdLookup),
  }),
  problem({ dedup, series, retentionMs, buckets }) {
    if (buckets.length > commandMaxRows) return `more than ${commandMaxRows} buckets`;
    return (
      dedupProblem(dedup) ??
      seriesIdProblem(series) ??
      retentionProblem(retentionMs) ??
      buckets.map(bucketProblem).find((problem) => problem !== undefined)
    );
  },
  rows: (command) => recordRows(keysOf(command)),
  links: undefined,
  adds: () => undefined,
  routingKeys: ({ series }) => [seriesRoutingKey(series)],
  coldCheck: coldCheckOfRecords,
  apply(context, command) {
    const [headRecord, ...records] = openRecords(context, keysOf(command), command.coldLookups) ?? [];
    if (headRecord === undefined) return { kind: 'lookAgain' };
    nextRevision(context);
    const head = decodeSeriesHead(headRecord.get());
    const retentionMs = command.retentionMs ?? head.retentionMs;
    if (retentionMs !== head.retentionMs) headRecord.put(encodeSeriesHead({ ...head, retentionMs }), undefined);
    for (const [i, bucket] of command.buckets.entries()) {
      const record = defined(records[i], 'bucket of a series');
      const value = record.get();
      if (value !== undefined) record.put(value, bucketExpiry(bucket, retentionMs));
    }
    return { kind: 'nothing' };
  },
};

function keysOf({ series, buckets }: RetainSeries): Uint8Array[] {
  return [seriesHeadKey(series), ...buckets.map((bucket) => bucketKey(series, bucket))];
}
