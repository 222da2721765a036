// SPDX-License-Identifier: Apache-2.0
// Deletes the statistics of days past `clicks.keepDays`. Records that were written under this option expire on their
// own, so only those from before it was set or lowered need this.
import { dayMs } from '@shortlink/common/durations.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { retentionNowMs } from '../../../../core/cluster/retention-hold.ts';
import { dropCommands } from '../../../../core/links/clicks/commands/drop-clicks.ts';
import { dayOfClickRow } from '../../../../core/links/clicks/rows/click-records.ts';
import { recordKinds, recordSuffix } from '../../../../core/statemachine/rows/record-row.ts';
import { bucketStartOf, isOverviewSeries } from '../../../../core/statemachine/rows/series-row.ts';
import { linkOfSeries } from '../../../shared/link-series.ts';
import { firstKeptDay } from '../../click-storage/click-series.ts';
import { StoredClicks } from '../../click-storage/stored-clicks.ts';
import { foldOptions } from './fold-partitions.ts';
import type { FoldTools } from './fold-partitions.ts';

/** Returns true if every remaining record expires in time, so that no further sweep is needed. @throws ServiceError */
export async function sweepOldClicks(
  { shards, clock, keepDays }: Omit<FoldTools, 'pace'>,
  shard: ShardId,
  pause: () => Promise<void>,
): Promise<boolean> {
  const stored = new StoredClicks(shards, shard, () => foldOptions(clock));
  const firstDay = firstKeptDay(keepDays, retentionNowMs(shards.map(), clock.nowMs()));
  let isFinal = true;
  for (const kind of ['seriesBucket', 'clickRow'] as const) {
    const range = { kind, gte: recordSuffix(kind, ''), lt: Uint8Array.of(recordKinds[kind] + 1) };
    for await (const records of stored.scan(range)) {
      const keys = [];
      for (const { id, expiresAtMs = Infinity } of records) {
        const series = id.slice(0, id.lastIndexOf('\0\0'));
        // Buckets also belong to the series of clients.
        if (!isOverviewSeries(series) && (linkOfSeries(series) ?? linkOfSeries(series, 't')) === undefined) continue;
        const day = kind === 'clickRow' ? dayOfClickRow(id) : bucketStartOf(id, 'day') / dayMs;
        if (day < firstDay) keys.push(recordSuffix(kind, id));
        else isFinal &&= expiresAtMs <= (day + 1 + keepDays) * dayMs;
      }
      for (const command of dropCommands(keys)) await shards.write(shard, [command], foldOptions(clock));
      await pause();
    }
  }
  return isFinal;
}
