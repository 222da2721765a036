// SPDX-License-Identifier: Apache-2.0
// Reads series. A read is linearizable if the shard has a quorum. Otherwise the read falls back to a stale replica or,
// if that also fails, proceeds without any stored data. This node's uncommitted additions are then added to the result.
// The stored rows may already include some of the batches in flight. To identify those batches, the reader fetches the
// deduplication record of this node's `CountBuffer` (the *writer*) together with the rows.
import { bucketMs, bucketStart, seriesEndMs } from '@shortlink/common/data/series.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { addSums } from '../../../core/statemachine/rows/add-sums.ts';
import {
  bucketExpiry,
  decodeBucket,
  decodeSeriesHead,
  encodeBucket,
  seriesRoutingKey,
} from '../../../core/statemachine/rows/series-row.ts';
import type { SeriesHead, Sums } from '../../../core/statemachine/rows/series-row.ts';
import { shortened } from '../../../ports/deadline.ts';
import type { CallOptions, ReadOptions } from '../../../ports/shards.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap, shardOfKey } from '../../shared/find-shard.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import type { CountBuffer } from './count-buffer.ts';
import { NodeReachability } from './node-reachability.ts';
import type { PendingSeries } from './pending-series.ts';
import { readStoredPage } from './stored-series.ts';
import type { BucketRange, StoredPage } from './stored-series.ts';

/**
 * Why a result may be incomplete:
 * - `nodeUnreachable`: all committed additions are included, but an unreachable node may hold uncommitted ones.
 * - `stale`: the rows come from a replica without a quorum.
 * - `pendingOnly`: no stored rows could be read.
 */
export type PartialReason = 'nodeUnreachable' | 'stale' | 'pendingOnly';

export interface SeriesValues extends SeriesHead {
  /** Buckets with additions, in time order. */
  readonly buckets: readonly { readonly startMs: number; readonly sums: Sums }[];
  readonly partial: PartialReason | undefined;
}

interface EncodedBucket {
  readonly startMs: number;
  readonly value: Uint8Array;
}

interface EncodedValues extends Omit<SeriesValues, 'buckets'> {
  readonly buckets: readonly EncodedBucket[];
}

type Committed = Omit<EncodedValues, 'partial'>;

interface Query {
  readonly series: string;
  readonly range: BucketRange | undefined;
  readonly pending: readonly PendingSeries[];
}

/** The maximum time for the linearizable read attempt, so that a node in a minority partition responds promptly. */
const confirmMaxMs = 2000;
const attemptsMax = 3;

export class SeriesReader {
  readonly #dependencies: Pick<ServiceDependencies, 'shards' | 'clock'>;
  readonly #buffer: CountBuffer;
  readonly #nodes: NodeReachability;

  constructor(dependencies: Pick<ServiceDependencies, 'shards' | 'clock'>, buffer: CountBuffer) {
    this.#dependencies = dependencies;
    this.#buffer = buffer;
    this.#nodes = new NodeReachability(dependencies.shards, dependencies.clock);
  }

  /** Returns the totals, and the buckets that overlap `range`. */
  async read(series: string, range: BucketRange | undefined, options: CallOptions): Promise<SeriesValues> {
    const { buckets, ...values } = await this.#readEncoded(series, range, options);
    return { ...values, buckets: buckets.map(({ startMs, value }) => ({ startMs, sums: decodeBucket(value) })) };
  }

  async #readEncoded(
    series: string,
    range: BucketRange | undefined,
    { deadlineMs }: CallOptions,
  ): Promise<EncodedValues> {
    const { shards, clock } = this.#dependencies;
    // Without a map, the request fails instead of returning a partial result.
    currentMap(shards);
    const query = { series, range: range && wholeBuckets(range), pending: this.#buffer.pendingOf(series) };
    const areAllReachable = this.#nodes.areAllReachable();
    const stored = async (options: ReadOptions) =>
      this.#collect(query, async (rest) =>
        readStoredPage(shards, { series, range: rest, writers: this.#writersOf(query) }, options),
      ).catch(asServiceError);

    const prompt = shortened(clock, { deadlineMs }, { share: 1 / 2, maxMs: confirmMaxMs });
    const confirmed = await stored({ ...prompt, consistency: 'linearizable' });
    if (!(confirmed instanceof ServiceError))
      return { ...confirmed, partial: (await areAllReachable) ? undefined : 'nodeUnreachable' };
    const stale = await stored({ deadlineMs, consistency: 'stale' });
    if (!(stale instanceof ServiceError)) return { ...stale, partial: 'stale' };
    return { ...(await this.#collect(query, async () => emptyPage(this.#writersOf(query)))), partial: 'pendingOnly' };
  }

  /** Returns the writers that have sent the pending additions, or will send them. */
  #writersOf({ series, pending }: Query): string[] {
    if (pending.length === 0) return [];
    const shard = shardOfKey(currentMap(this.#dependencies.shards), seriesRoutingKey(series));
    const earlier = pending.flatMap(({ sentAs }) => sentAs.map(({ writer }) => writer));
    return [...new Set([this.#buffer.writerFor(shard), ...earlier])];
  }

  async #collect(
    { range, pending }: Query,
    readPage: (rest: BucketRange | undefined) => Promise<StoredPage>,
  ): Promise<Committed> {
    const buckets = new Map<number, Uint8Array>();
    for (let rest = range; ;) {
      const page = await unambiguousPage(pending, async () => readPage(rest));
      const missing = pending.filter((item) => inclusionOf(item, page) === 'missing').map(({ delta }) => delta);
      for (const { startMs, value } of page.buckets) buckets.set(startMs, value);
      for (const { caps, buckets: added } of missing)
        for (const { resolution, startMs, sums } of added) {
          if (resolution !== rest?.resolution || startMs < rest.fromMs || startMs >= (page.nextMs ?? rest.toMs))
            continue;
          const bucket = decodeBucket(buckets.get(startMs));
          addSums(bucket, sums, caps);
          buckets.set(startMs, encodeBucket(bucket));
        }
      if (rest !== undefined && page.nextMs !== undefined) {
        rest = { ...rest, fromMs: page.nextMs };
        continue;
      }
      const head = decodeSeriesHead(page.head);
      for (const { totals, caps } of missing) addSums(head.totals, totals, caps);
      return { ...head, buckets: range === undefined ? [] : this.#retained(buckets, range, head) };
    }
  }

  #retained(buckets: ReadonlyMap<number, Uint8Array>, { resolution }: BucketRange, head: SeriesHead): EncodedBucket[] {
    const nowMs = this.#dependencies.clock.nowMs();
    return [...buckets]
      .filter(([startMs]) => (bucketExpiry({ resolution, startMs }, head.retentionMs) ?? Infinity) > nowMs)
      .map(([startMs, value]) => ({ startMs, value }))
      .sort((a, b) => a.startMs - b.startMs);
  }
}

/**
 * Repeats the read if a pending batch was applied while the read was running. After the last attempt, that batch may be
 * missing from the result, but it is never counted twice.
 */
async function unambiguousPage(
  pending: readonly PendingSeries[],
  read: () => Promise<StoredPage>,
): Promise<StoredPage> {
  for (let attempt = 1; ; attempt++) {
    const page = await read();
    if (attempt === attemptsMax || pending.every((item) => inclusionOf(item, page) !== 'unknown')) return page;
  }
}

function inclusionOf({ sentAs }: PendingSeries, { lastBatches }: StoredPage): 'included' | 'missing' | 'unknown' {
  if (sentAs.every(({ writer, sequence }) => sequence > (lastBatches.get(writer)?.after ?? Infinity))) return 'missing';
  return sentAs.some(({ writer, sequence }) => sequence <= (lastBatches.get(writer)?.before ?? 0))
    ? 'included'
    : 'unknown';
}

function emptyPage(writers: readonly string[]): StoredPage {
  const lastBatches = new Map(writers.map((writer) => [writer, { before: 0, after: 0 }]));
  return { head: undefined, buckets: [], nextMs: undefined, lastBatches };
}

function wholeBuckets({ resolution, fromMs, toMs }: BucketRange): BucketRange {
  const startOf = (timeMs: number): number => bucketStart(Math.max(0, Math.min(seriesEndMs, timeMs)), resolution);
  return { resolution, fromMs: startOf(fromMs), toMs: startOf(Math.max(fromMs, toMs + bucketMs[resolution] - 1)) };
}
