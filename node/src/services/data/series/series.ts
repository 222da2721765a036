// SPDX-License-Identifier: Apache-2.0
// Implements the public API of counters and time series (docs/counters.md).
import { resolutions, seriesEndMs } from '@shortlink/common/data/series.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { encodeCommand } from '../../../core/statemachine/command-codec.ts';
import { retentionMaxMs } from '../../../core/statemachine/commands/series/series-delta.ts';
import { commandMaxRows } from '../../../core/statemachine/commands/series/series-rows.ts';
import { bucketExpiry } from '../../../core/statemachine/rows/series-row.ts';
import type { BucketId } from '../../../core/statemachine/rows/series-row.ts';
import { remainingMs } from '../../../ports/deadline.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import type { MutationOptions, ServiceDependencies, WriteOptions } from '../../shared/dependencies.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { noDedup, ownDedup, requestDedup } from '../../shared/idempotency-keys.ts';
import { proposeCommand } from '../../shared/propose-command.ts';
import { asServiceError, failureOf } from '../../shared/result-errors.ts';
import { checkSeriesName, checkSums, checkTime, rangeOf } from './check-series.ts';
import type { RangeQuery } from './check-series.ts';
import type { CountBuffer } from './count-buffer.ts';
import { PendingSeries } from './pending-series.ts';
import type { CountAddition, SeriesShape } from './pending-series.ts';
import type { SeriesReader, SeriesValues } from './series-reader.ts';
import { readStoredPage } from './stored-series.ts';
import type { BucketRange } from './stored-series.ts';

interface Addition {
  readonly sums: readonly (readonly [name: string, amount: number])[];
  /** Defaults to this node's current time. */
  readonly atMs?: number | undefined;
  readonly wait?: boolean | undefined;
}

export interface SeriesService {
  /** An addition with an idempotency key bypasses the buffer: it is committed, or the call fails. */
  add(name: string, addition: Addition, options: MutationOptions): Promise<'buffered' | 'committed'>;
  read(name: string, query: RangeQuery, options: CallOptions): Promise<SeriesValues>;
  /** A retention of 0 keeps buckets indefinitely. */
  setRetention(name: string, keepSeconds: number, options: WriteOptions): Promise<void>;
}

const shape: SeriesShape = { resolutions, caps: [{ prefix: '', max: limits.seriesMaxSums }] };
/**
 * The maximum time that an addition with `wait` waits for its commit. The wait ends well before the deadlines of the
 * request and the client, so that the caller learns whether the addition is committed or still buffered.
 */
const waitMaxMs = 3000;
const waitShareOfTimeout = 0.8;
const bufferFullRetryMs = 2000;

export function newSeriesService(
  dependencies: ServiceDependencies,
  buffer: CountBuffer,
  reader: SeriesReader,
): SeriesService {
  const { clock } = dependencies;
  return {
    add: async (series, { sums, atMs, wait = false }, options) => {
      checkSeriesName(series);
      checkSums(sums);
      checkTime('time', atMs);
      // The buffer cannot route an addition without a map.
      currentMap(dependencies.shards);
      const addition = { series, shape, sums, atMs: atMs ?? clock.nowMs() };
      if (options.idempotencyKey !== undefined) return addOnce(dependencies, addition, atMs !== undefined, options);
      const waitMs = Math.min(waitMaxMs, remainingMs(clock, options) * waitShareOfTimeout);
      const state = wait ? await buffer.addAndWait(addition, waitMs) : buffer.add(addition) ? 'buffered' : 'dropped';
      if (state !== 'dropped') return state;
      if (buffer.finalError !== undefined)
        throw new ServiceError('unavailable', buffer.finalError.message, { reason: buffer.finalError.reason });
      const message = 'the addition was not counted: this node’s buffer is full (counters.maxBytes) or shutting down';
      throw new ServiceError('overloaded', message, { retryAfterMs: bufferFullRetryMs });
    },
    read: async (series, query, options) => {
      checkSeriesName(series);
      const range = rangeOf(query, clock.nowMs());
      return reader.read(series, range, options);
    },
    setRetention: async (series, keepSeconds, options) => {
      checkSeriesName(series);
      if (keepSeconds * 1000 > retentionMaxMs)
        throw new ServiceError('invalid', 'the retention must be at most 100 years; use 0 for no limit', {
          field: 'keepSeconds',
        });
      await setRetention(dependencies, series, keepSeconds * 1000, options);
    },
  };
}

async function addOnce(
  dependencies: ServiceDependencies,
  addition: CountAddition,
  hasTime: boolean,
  options: MutationOptions,
): Promise<'committed'> {
  const pending = new PendingSeries(addition);
  pending.add(addition);
  const { delta } = pending;
  const command = { type: 'addCountsOnce', dedup: noDedup, delta, coldLookups: [] } as const;
  // A retry can arrive in a later minute. If the client specified no time, the fingerprint therefore excludes the
  // buckets, which depend on the current time.
  const canonical = encodeCommand(hasTime ? command : { ...command, delta: { ...delta, buckets: [] } });
  const dedup = requestDedup(dependencies, options, canonical);
  const result = await proposeCommand(dependencies.shards, { ...command, dedup }, options);
  if (result.kind !== 'nothing') throw failureOf(result);
  return 'committed';
}

/**
 * Sets the retention, then rewrites each bucket whose expiry differs. A retry skips buckets that are already updated.
 */
async function setRetention(
  dependencies: ServiceDependencies,
  series: string,
  retentionMs: number,
  options: WriteOptions,
): Promise<void> {
  const { shards } = dependencies;
  const retain = async (change: { retentionMs: number | undefined; buckets: readonly BucketId[] }) =>
    proposeCommand(
      shards,
      { type: 'retainSeries', dedup: ownDedup(dependencies), series, coldLookups: [], ...change },
      options,
    );
  await retain({ retentionMs, buckets: [] });
  try {
    for (const resolution of resolutions.toReversed())
      for (let fromMs: number | undefined = 0; fromMs !== undefined;) {
        const range: BucketRange = { resolution, fromMs, toMs: seriesEndMs };
        const page = await readStoredPage(shards, { series, range }, { ...options, consistency: 'linearizable' });
        const outdated = page.buckets
          .filter(({ startMs, expiresAtMs }) => expiresAtMs !== bucketExpiry({ resolution, startMs }, retentionMs))
          .map(({ startMs }) => ({ resolution, startMs }));
        while (outdated.length > 0)
          await retain({ retentionMs: undefined, buckets: outdated.splice(0, commandMaxRows) });
        fromMs = page.nextMs;
      }
  } catch (error) {
    const { kind, message } = asServiceError(error);
    throw new ServiceError(
      kind,
      `the retention is set, but some buckets keep their old expiry until you repeat the request: ${message}`,
    );
  }
}
