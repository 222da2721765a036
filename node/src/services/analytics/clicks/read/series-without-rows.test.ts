// SPDX-License-Identifier: Apache-2.0
import { expect, test, vi } from 'vitest';
import { recordSuffix } from '../../../../core/statemachine/rows/record-row.ts';
import { callWithin } from '../../../../ports/deadline.ts';
import { linkSeries } from '../../../shared/link-series.ts';
import { dayMs } from '../../click-storage/click-series.ts';
import { clickCluster, link, nowMs, options, person } from '../testing/click-cluster.ts';

test('a scan that runs out of time reports only the series that it has passed', async () => {
  const { shards, tools, reader, record, fold } = clickCluster();
  const seriesOf = (code: string): string => linkSeries({ ...link, code });
  const visit = (code: string, daysAgo: number) => ({
    link: { ...link, code },
    visitor: person,
    atMs: nowMs - daysAgo * dayMs,
  });
  // With two rows per page, today's row of `a2` is on the second page.
  const daily = Array.from({ length: 2 }, (_, i) => visit('a2', i));
  await record([visit('a1', 1), ...daily, visit('a3', 1), visit('z', 1)]);
  await fold();
  const first = Math.floor(nowMs / dayMs);
  const query = { series: ['a1', 'a2', 'a3', 'z'].map(seriesOf), days: { first, end: first + 1 } };
  expect(await reader.withoutRows(query, options)).toEqual(new Set(['a1', 'a3', 'z'].map(seriesOf)));
  vi.spyOn(shards, 'read').mockImplementationOnce(async (shard, _, reading) => {
    shards.nowMs += 900;
    return shards.read(shard, [{ type: 'records', gte: recordSuffix('clickRow', ''), limit: 2 }], reading);
  });
  expect(await reader.withoutRows(query, callWithin(tools.clock, 1000))).toEqual(new Set([seriesOf('a1')]));
});
