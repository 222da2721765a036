// SPDX-License-Identifier: Apache-2.0
// Reads how many visitors links have turned away, and how often they have shown their forms.
import type { TurnAwayReason } from '@shortlink/common/analytics/attention.ts';
import { defined } from '@shortlink/common/assert.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import type { RecordEntry } from '../../../core/statemachine/reads/base/reads.ts';
import { bucketKey, bucketStartOf, decodeBucket } from '../../../core/statemachine/rows/series-row.ts';
import type { CallOptions, Shards } from '../../../ports/shards.ts';
import { linearizable } from '../../shared/dependencies.ts';
import { currentMap, retryMoved, shardOfCode } from '../../shared/find-shard.ts';
import { turnedAwaySeries } from '../../shared/link-series.ts';
import type { SeriesLink } from '../../shared/link-series.ts';
import type { Days } from '../click-storage/click-series.ts';
import { StoredClicks } from '../click-storage/stored-clicks.ts';
import type { KeyRange } from '../click-storage/stored-clicks.ts';
import { formMiss, linkMisses } from './record/misses.ts';
import type { LinkMiss } from './record/misses.ts';

interface MissCount {
  /** The start of a UTC day. */
  readonly startMs: number;
  readonly reason: LinkMiss;
  readonly visitors: number;
}

export interface TurnedAway extends MissCount {
  readonly reason: TurnAwayReason;
}

export function isTurnedAway(count: MissCount): count is TurnedAway {
  return count.reason !== formMiss;
}

/** A forwarded read must fit into one peer frame. */
const bucketsPerRead = 7500;
const linksPerReadMax = 250;

/** Returns the counts of each code in time order, and omits links without any. @throws ServiceError */
export async function readMisses(
  shards: Shards,
  links: readonly SeriesLink[],
  days: Days,
  options: CallOptions,
): Promise<ReadonlyMap<string, readonly MissCount[]>> {
  const counts = new Map<string, MissCount[]>();
  if (days.end <= days.first) return counts;
  const linksPerRead = Math.min(linksPerReadMax, Math.ceil(bucketsPerRead / (days.end - days.first)));
  const readBatch = async (stored: StoredClicks, batch: readonly SeriesLink[]): Promise<void> => {
    const pages = await stored.pages(batch.map((link) => rangeOf(link, days)));
    for (const [i, { records, rest }] of pages.entries()) {
      const own = records.flatMap(countsOf);
      for await (const more of stored.scan(rest)) own.push(...more.flatMap(countsOf));
      if (own.length > 0) counts.set(defined(batch[i], 'the link of a page').code, own);
    }
  };
  await retryMoved(async () => {
    for (const [shard, own] of Map.groupBy(links, ({ code }) => shardOfCode(currentMap(shards), code))) {
      const stored = new StoredClicks(shards, shard, () => linearizable(options));
      while (own.length > 0) await readBatch(stored, own.splice(0, linksPerRead));
    }
  });
  return counts;
}

function rangeOf(link: SeriesLink, { first, end }: Days): KeyRange {
  const keyOf = (day: number): Uint8Array =>
    bucketKey(turnedAwaySeries(link), { resolution: 'day', startMs: day * dayMs });
  return { kind: 'seriesBucket', gte: keyOf(first), lt: keyOf(end) };
}

function countsOf({ id, value }: RecordEntry): MissCount[] {
  const sums = decodeBucket(value);
  return linkMisses
    .map((reason) => ({ startMs: bucketStartOf(id, 'day'), reason, visitors: sums.get(reason) ?? 0 }))
    .filter(({ visitors }) => visitors > 0);
}
