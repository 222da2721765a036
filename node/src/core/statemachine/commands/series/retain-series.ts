// SPDX-License-Identifier: Apache-2.0
// Sets the retention of a series, and applies it to buckets that were written under an earlier retention.
import { defined } from '@shortlink/common/assert.ts';
import { commandCodec, field } from '../../rows/fields.ts';
import type { ValueOf } from '../../rows/fields.ts';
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
import { nextRevision } from '../base/apply-context.ts';
import { coldField } from '../base/cold-lookup.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { dedupField } from '../base/dedup.ts';
import { retentionProblem } from './series-delta.ts';
import {
  coldCheckOfRecords,
  commandMaxRows,
  openRecords,
  readBucketId,
  recordRows,
  writeBucketId,
} from './series-rows.ts';

export interface RetainSeries extends ValueOf<typeof codec> {}
const codec = commandCodec('retainSeries', {
  dedup: dedupField,
  series: field.checked(field.text, seriesIdProblem),
  /** 0 means unlimited, and undefined leaves the retention unchanged. */
  retentionMs: field.optional(field.checked(field.varint, retentionProblem)),
  /** The buckets whose expiry times are recomputed from the retention. Expired buckets stay expired. */
  buckets: field.list({ write: writeBucketId, read: readBucketId, problem: bucketProblem }),
  coldLookups: field.list(coldField),
});

export const retainSeries: CommandSpec<RetainSeries> = {
  ...codec,
  number: 36,
  problem: (command) =>
    command.buckets.length > commandMaxRows ? `more than ${commandMaxRows} buckets` : codec.problem(command),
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
