// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { dayMs, hourMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, test, vi } from 'vitest';
import { addBlock, decodeClickRow } from '../../../core/links/clicks/rows/click-cells.ts';
import { partitionOf } from '../../../core/links/clicks/rows/click-records.ts';
import { noMetrics } from '../../../telemetry/sink.ts';
import { newCountBuffer } from '../../data/series/count-buffer.ts';
import { recordsOf } from '../../data/series/stored-series.ts';
import { linearizable } from '../../shared/dependencies.ts';
import { linkSeries } from '../../shared/link-series.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { fakeDependencies } from '../../testing/fake-shards.ts';
import type { FakeShards } from '../../testing/fake-shards.ts';
import { overviewSeries } from '../click-storage/click-series.ts';
import { eraseClicks } from '../click-storage/erase-clicks.ts';
import { StoredClicks } from '../click-storage/stored-clicks.ts';
import type { Visitor } from '../visitors/visitors.ts';
import { ClickFolder, needsFolder } from './fold/click-folder.ts';
import { foldPartitions } from './fold/fold-partitions.ts';
import { oldestSegments } from './fold/oldest-segments.ts';
import { sweepOldClicks } from './fold/sweep-old-clicks.ts';
import { importVisits } from './record/import-visits.ts';
import { clickCluster, link, nowMs, options, person } from './testing/click-cluster.ts';
import { storeDailySums } from './testing/recorded-daily-sums.ts';

const from = (referrerHost: string): Visitor => ({ ...person, hasReferrer: true, referrerHost });

test('a flush writes segments without reading, and a fold replaces them with one row per series', async () => {
  const { shards, click, fold, records, clicks } = clickCluster();
  await click(2);
  await click(3);
  expect(shards.calls.filter(({ type }) => type === 'read')).toEqual([]);
  expect(await records('seriesHead')).toEqual([]);
  await fold();
  expect([(await records('clickSegment')).length, (await records('clickRow')).length, await clicks()]).toEqual([
    0, 3, 5,
  ]);
});

test('counts each visit once, whichever call of a fold fails, overlaps another fold or precedes a visit', async () => {
  for (const interference of ['failure', 'fold', 'visit'])
    for (let call = 1; call <= 10; call++) {
      const { shards, tools, click, clicks, fold, records } = clickCluster();
      await click(2);
      let calls = 0;
      let expected = 2;
      const after = async <T>(result: T): Promise<T> => {
        if (++calls !== call) return result;
        if (interference === 'failure') throw new ServiceError('timeout', 'the response was lost');
        await click(1);
        expected++;
        if (interference === 'fold') await fold();
        return result;
      };
      const disturbed = Object.assign(Object.create(null) as FakeShards, {
        map: () => shards.map(),
        read: async (...args: Parameters<FakeShards['read']>) => after(await shards.read(...args)),
        write: async (...args: Parameters<FakeShards['write']>) => after(await shards.write(...args)),
      });
      await foldPartitions({ ...tools, shards: disturbed }, 1, [partitionOf(linkSeries(link))]).catch(asServiceError);
      expect(await clicks()).toBe(expected);
      await fold();
      expect([await clicks(), await records('clickSegment')]).toEqual([expected, []]);
    }
});

test.each([1, 2, 3, 4])('a query counts each visit once if a fold follows its read number %i', async (call) => {
  const { shards, click, fold, clicks } = clickCluster();
  await click(2);
  await fold();
  await click(3);
  const read = shards.read.bind(shards);
  let calls = 0;
  vi.spyOn(shards, 'read').mockImplementation(async (...args) => {
    const results = await read(...args);
    if (++calls === call) await fold();
    return results;
  });
  expect(await clicks()).toBe(5);
});

test('scans skip deleted segments, but find one from a node whose clock is behind', async () => {
  const { shards, tools, click, fold, clicks } = clickCluster();
  for (let round = 0; round < 3; round++, shards.nowMs += hourMs) {
    await click();
    await fold();
  }
  const { startsMs } = await new StoredClicks(shards, 1, () => linearizable(options)).floor();
  expect(startsMs[partitionOf(linkSeries(link))]).toBeGreaterThan(nowMs);
  const behind = { ...tools, clock: { ...tools.clock, nowMs: () => nowMs - dayMs } };
  const late = async () =>
    importVisits(behind, [{ link, visits: [{ visitor: person, atMs: nowMs, count: 10 }] }], options);
  await late();
  expect(await clicks()).toBe(13);
  let isFirst = true;
  await foldPartitions({ ...tools, pace: async () => void (isFirst && ((isFirst = false), await late())) }, 1, [
    partitionOf(linkSeries(link)),
  ]);
  expect(await clicks()).toBe(23);
});

test.each([1, 2, 3, 4])('a fold keeps a late segment that arrives after its read number %i', async (call) => {
  const { shards, tools, click, fold, clicks, records } = clickCluster();
  for (let round = 0; round < 3; round++, shards.nowMs += hourMs) {
    await click();
    await fold();
  }
  await click();
  const behind = { ...tools, clock: { ...tools.clock, nowMs: () => nowMs - dayMs } };
  const read = shards.read.bind(shards);
  let calls = 0;
  vi.spyOn(shards, 'read').mockImplementation(async (...args) => {
    const results = await read(...args);
    if (++calls !== call) return results;
    await importVisits(behind, [{ link, visits: [{ visitor: person, atMs: nowMs, count: 10 }] }], options);
    await click();
    return results;
  });
  await foldPartitions(tools, 1, [partitionOf(linkSeries(link))]);
  await fold();
  expect([await clicks(), await records('clickSegment')]).toEqual([15, []]);
});

test('keeps 1,000 combinations per quarter hour, then drops the referrer and the browser of the rarest', async () => {
  const { record, fold, sum, records } = clickCluster();
  const visit = (visitor: Visitor) => ({ link, visitor, atMs: nowMs });
  const hosts = (first: number, count: number) =>
    Array.from({ length: count }, (_, i) =>
      visit({ ...from(`h${first + i}.example`), country: 'DE', browser: `b${(first + i) % 700}` }),
    );
  await record([...hosts(0, 1000), ...hosts(0, 1)]);
  await fold();
  expect((await sum([linkSeries(link)])).stats).toMatchObject({ clicks: 1001, omitted: [], caveats: [] });
  await record([...hosts(0, 1), ...hosts(1000, 4000)]);
  await fold();
  for (const series of [linkSeries(link), overviewSeries('ann'), overviewSeries(undefined)]) {
    const { stats } = await sum([series], { country: ['de'] });
    expect(stats).toMatchObject({
      clicks: 5002,
      omitted: [{ name: 'referrer' }, { name: 'browser' }],
      caveats: [],
    });
    expect(stats.referrers.reduce((all, { clicks }) => all + clicks, 0)).toBe(5002);
  }
  expect((await sum([linkSeries(link)], { referrer: ['h0.example'] })).stats).toMatchObject({
    clicks: 3,
    caveats: ['filterIncomplete'],
  });
  for (const { value } of await records('clickRow'))
    for (const counts of addBlock(new Map(), decodeClickRow(value)).values())
      expect(counts.size).toBeLessThanOrEqual(1401);
});

test('drops the rule only if 1,000 further combinations remain without the other details, and never the country', async () => {
  const { record, fold, sum } = clickCluster();
  const countries = Array.from({ length: 676 }, (_, i) => String.fromCodePoint(65 + (i % 26), 65 + Math.floor(i / 26)));
  const visits = (ruleIds: readonly number[]) =>
    ruleIds.flatMap((ruleId) =>
      countries.map((country) => ({ link, ruleId, atMs: nowMs, visitor: { ...person, country } })),
    );
  const dropped = async () => {
    await fold();
    const { stats } = await sum([overviewSeries(undefined)]);
    expect(stats.countries).toEqual(countries.toSorted().map((name) => ({ name, clicks: stats.clicks / 676 })));
    return stats.omitted.map(({ name }) => name);
  };
  await record(visits([1, 2, 3]));
  expect(await dropped()).toEqual(['referrer', 'browser', 'os']);
  await record(visits([4, 5, 6]));
  expect(await dropped()).toEqual(['referrer', 'browser', 'os', 'rule']);
});

test('folds and reads a series that needs several commands and pages', { tags: ['slow'] }, async () => {
  const { tools, fold, clicks, click, records } = clickCluster();
  for (let hour = 0; hour < 40; hour++) {
    const visits = Array.from({ length: 1000 }, (_, i) => ({
      visitor: from(`${'h'.repeat(50)}${i}.example`),
      atMs: nowMs - hour * hourMs,
      count: 1,
    }));
    await importVisits(tools, [{ link, visits }], options);
  }
  await fold();
  await click(1, nowMs - dayMs);
  expect([await clicks(), (await records('clickSegment')).length]).toEqual([40_001, 3]);
});

test('adds stored daily sums, and reports that they cannot be filtered', async () => {
  const { shards, record, fold, sum, reader } = clickCluster();
  const visit = { link, visitor: { ...person, country: 'DE' }, atMs: nowMs };
  const sums = { '2030-03-12': { n: 1, 'h:12': 1, 'c:DE': 1 } };
  await storeDailySums(shards, link, sums);
  await record([visit]);
  await fold();
  // A log can have daily sums after a fold.
  await storeDailySums(shards, link, sums);
  await fold();
  await record([visit]);
  const series = [linkSeries(link)];
  expect((await sum(series)).stats).toMatchObject({
    clicks: 4,
    countries: [{ name: 'DE', clicks: 4 }],
    omitted: [
      { name: 'os', clicks: 2 },
      { name: 'rule', clicks: 2 },
    ],
    caveats: [],
  });
  expect((await sum(series, { country: ['DE'] })).stats).toMatchObject({ clicks: 2, caveats: ['filterIncomplete'] });
  expect(await reader.totals(series, options)).toEqual([4]);
  const { combinations } = await reader.combinations(
    { series, filter: {}, firstDay: 0, fromMs: 0, toMs: nowMs + dayMs },
    options,
  );
  expect(combinations).toMatchObject([
    { country: 'DE', count: 2 },
    { country: '*', count: 2 },
  ]);
});

test("a purge hides a link's segments at once, and the next fold deletes them and renews the purge marker", async () => {
  const { tools, click, fold, clicks, record, records, sum } = clickCluster();
  await click(2);
  await fold();
  await click(3);
  await record([{ link: { ...link, createRevision: 0 }, visitor: person, atMs: nowMs }]);
  await eraseClicks(tools, { code: link.code, latest: link }, options);
  expect(await clicks()).toBe(0);
  await fold();
  const ids = [...(await records('clickRow')), ...(await records('clickSegment'))].map(({ id }) => id.split('\0')[0]);
  expect([ids, (await records('linkPurge')).map(({ id }) => id)]).toEqual([['ann', 'clicks'], ['a']]);
  expect((await sum([overviewSeries('ann')])).stats.clicks).toBe(6);
});

test('purged clicks stay erased if their fold is delayed for months', async () => {
  const { shards, tools, click, fold, clicks } = clickCluster();
  await click(3);
  await eraseClicks(tools, { code: link.code, latest: link }, options);
  shards.nowMs += 400 * dayMs;
  await click();
  await fold();
  expect(await clicks()).toBe(0);
});

test('a fold renews the marker of a purge that completes just before the segments are deleted', async () => {
  const { shards, tools, click, records } = clickCluster();
  await click();
  const write = shards.write.bind(shards);
  const spy = vi.spyOn(shards, 'write').mockImplementation(async (...args) => {
    if (args[1][0]?.type === 'dropClicks') {
      spy.mockRestore();
      await eraseClicks(tools, { code: link.code, latest: link }, options);
    }
    return write(...args);
  });
  await foldPartitions(tools, 1, [partitionOf(linkSeries(link))]);
  expect((await records('linkPurge')).map(({ id }) => id)).toEqual(['a']);
});

test('a retention deletes older rows and daily sums, but keeps totals and the series of clients', async () => {
  const { shards, tools, click, fold, records, reader } = clickCluster();
  const buffer = newCountBuffer({ ...tools, metrics: noMetrics });
  buffer.add({ series: 'public', shape: { resolutions: ['day'], caps: [] }, atMs: 0, sums: [['n', 1]] });
  await buffer.close(1000);
  await storeDailySums(shards, link, { '2030-03-09': { n: 1, 'h:12': 1 }, '2030-03-10': { n: 1, 'h:12': 1 } });
  for (const daysAgo of [3, 2]) await click(1, nowMs - daysAgo * dayMs);
  await fold();
  const sweep = async () => [
    await sweepOldClicks({ ...tools, keepDays: 2 }, 1, tools.pace),
    (await records('clickRow')).length,
    (await records('seriesBucket')).length,
  ];
  expect(await sweep()).toEqual([false, 3, 4]);
  await click(1, nowMs - 9 * dayMs);
  await click();
  await fold({ keepDays: 2 });
  shards.nowMs += dayMs;
  expect(await sweep()).toEqual([true, 3, 1]);
  await sweepOldClicks({ ...tools, keepDays: 2 }, 2, tools.pace);
  shards.nowMs += 2 * dayMs;
  expect([await records('clickRow'), (await records('seriesBucket')).length]).toEqual([[], 1]);
  expect(await reader.totals([linkSeries(link)], options)).toEqual([6]);
});

test('the leader of a shard with segments folds them in the background, and reports their age until then', async () => {
  const { shards, timers, tools, click, records } = clickCluster();
  expect(await needsFolder(fakeDependencies(shards), 0)).toBe(false);
  await click();
  expect(await needsFolder(fakeDependencies(shards), 0)).toBe(true);
  shards.nowMs += 90_000;
  const write = vi.spyOn(shards, 'write').mockRejectedValue(new ServiceError('unavailable', 'no quorum'));
  const metrics = { set: vi.fn<() => void>() };
  const onError = (error: unknown): void => expect.fail(String(error));
  const clock = { nowMs: () => shards.nowMs, monotonicMs: () => timers.monotonicMs() };
  const folder = new ClickFolder({ ...tools, metrics, clock, foldMs: hourMs, onError });
  const reports = async (seconds: number) =>
    vi.waitFor(
      async () => {
        await timers.advance(20_000);
        expect(metrics.set).toHaveBeenLastCalledWith('shortlink_node_click_fold_lag_seconds', seconds);
      },
      { interval: 1, timeout: 10_000 },
    );
  await reports(90);
  write.mockRestore();
  await reports(0);
  expect(await records('clickSegment')).toEqual([]);
  folder.stop();
});

test('finds the oldest segment of every partition, also behind many deleted ones', async () => {
  const { shards, record, fold, records } = clickCluster();
  const codes = Array.from({ length: 30 }, (_, i) => `a${i}`);
  const visit = async (count: number) => {
    shards.nowMs++;
    await record(codes.slice(0, count).map((code) => ({ link: { ...link, code }, visitor: person, atMs: nowMs })));
  };
  for (let i = 0; i < 20; i++) await visit(30);
  await fold();
  for (let i = 0; i < 20; i++) await visit(i === 19 ? 15 : 5);
  const oldest = await oldestSegments(async (one) =>
    recordsOf(defined((await shards.read(1, [one], linearizable(options)))[0], 'a result')),
  );
  const byPartition = Map.groupBy(await records('clickSegment'), ({ id }) => Number(id.slice(0, 2)));
  expect(oldest).toEqual(new Map([...byPartition].map(([partition, [first]]) => [partition, first])));
});

test('a link stores its destinations, and its owner and the cluster store none', async () => {
  const { record, fold, records } = clickCluster();
  await record([1, 2].map((destinationId) => ({ link, destinationId, visitor: person, atMs: nowMs })));
  await fold();
  expect((await records('clickRow')).map(({ value }) => decodeClickRow(value).dictionary[1])).toEqual([
    ['|00000001', '|00000002'],
    [''],
    [''],
  ]);
});

test('beyond the limit of a quarter hour, clicks lose their destination but are still counted', async () => {
  const { record, sum } = clickCluster();
  await record(Array.from({ length: 2700 }, (_, i) => ({ link, destinationId: i + 1, visitor: person, atMs: nowMs })));
  const { stats, bySeries } = await sum([linkSeries(link)]);
  expect(stats.clicks).toBe(2700);
  expect(bySeries.get(linkSeries(link))?.targets).toContainEqual({ name: '*', clicks: 100 });
});
