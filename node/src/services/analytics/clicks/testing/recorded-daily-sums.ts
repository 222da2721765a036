// SPDX-License-Identifier: Apache-2.0
// Stores daily sums, which nodes read but no longer write. Tests give the sums of each bucket by their stored names.
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect } from 'vitest';
import { SystemRandom } from '../../../../adapters/system/system-random.ts';
import type { Shards } from '../../../../ports/shards.ts';
import { ownDedup } from '../../../shared/idempotency-keys.ts';
import { linkSeries } from '../../../shared/link-series.ts';
import { proposeCommand } from '../../../shared/propose-command.ts';
import { kindSums, overviewSeries } from '../../click-storage/click-series.ts';
import type { CountedLink } from '../../click-storage/click-series.ts';

/** The sums of each UTC day, by its date. */
export type RecordedDays = Readonly<Record<string, Readonly<Record<string, number>>>>;

const caps = [{ prefix: 'r:', max: 50 }];
const tools = { clock: new ManualClock(), random: new SystemRandom() };

export function dateOf(timeMs: number): string {
  return new Date(timeMs).toISOString().slice(0, 10);
}

/** Applies the commands that added these days to the series of the link, of its creator and of the cluster. */
export async function storeDailySums(shards: Shards, link: CountedLink, days: RecordedDays): Promise<void> {
  const buckets = Object.entries(days).map(
    ([date, sums]) => ({ resolution: 'day', startMs: Date.parse(date), sums: new Map(Object.entries(sums)) }) as const,
  );
  const totals = new Map<string, number>();
  for (const name of Object.values(kindSums)) {
    const total = buckets.reduce((sum, { sums }) => sum + (sums.get(name) ?? 0), 0);
    if (total > 0) totals.set(name, total);
  }
  for (const series of [linkSeries(link), overviewSeries(link.creatorId), overviewSeries(undefined)]) {
    const delta = { series, caps, defaultRetentionMs: undefined, totals, buckets };
    const command = { type: 'addCountsOnce', dedup: ownDedup(tools), delta, coldLookups: [] } as const;
    expect(await proposeCommand(shards, command, { deadlineMs: Infinity })).toMatchObject({ kind: 'nothing' });
  }
}
