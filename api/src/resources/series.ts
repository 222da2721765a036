// SPDX-License-Identifier: Apache-2.0
// Operations on counters and time series.
import { resolutions } from '@shortlink/common/data/series.ts';
import { limits } from '@shortlink/common/limits.ts';
import { z } from 'zod';
import { operation } from '../operation.ts';
import { policy } from '../policy.ts';
import { describedEnum, guarded, natural, timestamp, timestampMs } from '../schemas.ts';

const series = z
  .string()
  .meta({ maxLength: limits.seriesNameMaxBytes, description: 'The series name. It may contain slashes.' });
const keepSeconds = natural.describe('How long a bucket is retained after its end; 0 means no limit.');
const sums = z.record(z.string(), z.int());

/** Zod would validate every entry of an oversized object, and would silently omit `__proto__`. */
function sumsProblem(value: unknown): string | undefined {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    return 'must be an object of integer amounts by name, such as {"views": 1}';
  if (Object.hasOwn(value, '__proto__')) return 'must not use the reserved name __proto__';
  const { length } = Object.keys(value);
  return length > limits.seriesMaxSums
    ? `must have at most ${limits.seriesMaxSums} entries, but has ${length}`
    : undefined;
}

const addition = z
  .strictObject({
    sums: guarded(sumsProblem, sums).describe('Positive or negative integer amounts, by the name of the sum.'),
    time: timestampMs.optional().describe('Selects the buckets. Defaults to the current time.'),
    wait: z.boolean().optional().describe('Flushes immediately, and waits up to 3 seconds for the commit.'),
  })
  .meta({ id: 'SeriesAddition' });

const added = z
  .object({
    state: describedEnum({
      buffered: 'the node holds the addition in memory and will commit it, so do not send it again',
      committed: 'the addition is durable on a quorum',
    }),
  })
  .meta({ id: 'SeriesAdded' });

const values = z
  .object({
    name: z.string(),
    totals: sums.describe('The sums of all additions, regardless of the range and the retention.'),
    buckets: z
      .array(z.object({ start: timestamp, sums }))
      .optional()
      .describe('The buckets in the range that have additions, in time order. Present if a resolution is given.'),
    keepSeconds,
    partial: z.boolean().describe('Whether additions may be missing because part of the cluster is unreachable.'),
    partialReason: describedEnum({
      nodeUnreachable: 'an unreachable node may hold buffered additions',
      stale: 'the values come from a replica without a quorum',
      pendingOnly: 'no stored values could be read, so only this node’s buffered additions are included',
    }).optional(),
  })
  .meta({ id: 'Series' });

const retention = z.strictObject({ keepSeconds }).meta({ id: 'SeriesRetention' });

const common = { path: '/api/v1/series/{series}', tag: 'series', access: 'api' } as const;

export const seriesOperations = {
  addToSeries: operation({
    ...common,
    method: 'POST',
    summary: 'Add to the sums of a series',
    description:
      'The first addition creates the series. Without an idempotency key, the node buffers the addition even if it has no quorum, and repeating the request adds again. With a key, the addition is committed directly and can be retried safely.',
    parameters: { series },
    headers: ['idempotencyKey'],
    isKeyExplicit: true,
    body: addition,
    response: { status: 200, description: 'The addition was accepted.', schema: added },
    errors: ['preconditionFailed'],
    permissions: policy.series.add,
  }),
  getSeries: operation({
    ...common,
    method: 'GET',
    summary: 'Get the totals of a series, or a time range',
    description: `Includes the additions that this node has buffered. A series without additions is empty. A range spans at most ${limits.seriesRangeMaxBuckets} buckets, which are aligned to UTC.`,
    parameters: {
      series,
      resolution: z.enum(resolutions).optional().describe('The bucket size. Omit it to get only the totals.'),
      from: timestampMs
        .optional()
        .describe('The start of the range. Defaults to 60 minutes, 24 hours or 30 days before its end.'),
      to: timestampMs.optional().describe('The exclusive end of the range. Defaults to the end of the current bucket.'),
    },
    response: { status: 200, description: 'The sums.', schema: values },
    errors: ['preconditionFailed'],
    permissions: policy.series.read,
  }),
  configureSeries: operation({
    ...common,
    method: 'PATCH',
    summary: 'Set the retention of a series',
    description: 'It also applies to existing buckets. The totals never expire.',
    parameters: { series },
    body: retention,
    response: { status: 200, description: 'The new retention.', schema: z.object({ keepSeconds }) },
    errors: ['preconditionFailed'],
    permissions: policy.series.write,
  }),
};
