// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { dayMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { settle } from '@shortlink/common/testing/manual-clock.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { SqliteClickStore } from '../../../../adapters/clicks/sqlite-click-store.ts';
import { dayOfClickRow } from '../../../../core/links/clicks/rows/click-records.ts';
import { recordKinds } from '../../../../core/statemachine/rows/record-row.ts';
import { recordsOf } from '../../../data/series/stored-series.ts';
import { linkSeries } from '../../../shared/link-series.ts';
import { overviewSeries } from '../../click-storage/click-series.ts';
import { eraseClicks } from '../../click-storage/erase-clicks.ts';
import { sweepOldClicks } from '../fold/sweep-old-clicks.ts';
import { periodOf } from '../read/click-period.ts';
import { clickCluster, nowMs, options, person } from '../testing/click-cluster.ts';
import { TestIndex } from '../testing/test-index.ts';
import { busyIntervalMs, diskCheckMs, quietSeriesMax, updateIntervalMs } from './click-index.ts';
import type { IndexTools } from './click-index.ts';

const links = ['alpha-link', 'omega-link'].map((code) => ({ code, createRevision: 1, creatorId: 'ann' }));
const limits = { fileBytes: 2 ** 30, memoryBytes: 2 ** 26 };

/** Each of two links, which are in different shards, has one folded click on each of the last ten days. */
async function setUp(settings: Partial<IndexTools> = {}) {
  const cluster = clickCluster();
  const { shards, tools, record, fold } = cluster;
  const index = new TestIndex({ ...tools, readLinks: async () => new Map(), ...settings });
  const visit = async (...daysAgo: number[]) =>
    record(daysAgo.flatMap((days) => links.map((link) => ({ link, visitor: person, atMs: nowMs - days * dayMs }))));
  /** Returns undefined if the index declines. */
  const clicks = async (days = 30, series = links.map(linkSeries)) => {
    const period = periodOf({ interval: 'day', from: { ms: nowMs - (days - 1) * dayMs, isDate: true } }, nowMs);
    const query = { series, period, filter: {}, firstDay: 0, includePrevious: false, mayBePartial: false };
    return (await index.sum(query, options))?.stats.clicks;
  };
  const read = shards.read.bind(shards);
  const seen = { rows: 0, beforeRead: async (): Promise<void> => {} };
  vi.spyOn(shards, 'read').mockImplementation(async (shard, operations, reading) => {
    await seen.beforeRead();
    const results = await read(shard, operations, reading);
    if (operations.some((one) => one.type === 'recordRange' && one.gte[0] === recordKinds.clickRow))
      seen.rows += results.flatMap((one) => (one.kind === 'records' ? one.records : [])).length;
    return results;
  });
  await visit(0, 1, 2, 3, 4, 5, 6, 7, 8, 9);
  await fold();
  return { ...cluster, index, visit, clicks, read, seen, file: join(index.directory, 'index.db') };
}

test('reads no rows again after a restart, only the last day after new visits, and all after late ones', async () => {
  const { index, visit, fold, clicks, seen } = await setUp();
  // The series of the cluster has as many rows as each link.
  expect([await clicks(), seen.rows]).toEqual([20, 30]);
  index.restart();
  expect([await clicks(), seen.rows]).toEqual([20, 30]);
  await visit(0);
  expect([await clicks(), seen.rows]).toEqual([22, 30]);
  await fold();
  expect([await clicks(), seen.rows]).toEqual([22, 33]);
  index.stop();
  await visit(0, 5);
  await fold();
  index.restart();
  expect([await clicks(), seen.rows]).toEqual([26, 66]);
});

test('follows a past day whose row moves to an overflow row', async () => {
  const { record, records, visit, fold, clicks } = await setUp();
  const visitors = Array.from({ length: 1001 }, (_, i) => ({
    ...person,
    hasReferrer: true,
    referrerHost: `r${i}.example`,
  }));
  const visits = links
    .slice(0, 1)
    .flatMap((link) => visitors.map((visitor) => ({ link, visitor, atMs: nowMs - 20 * dayMs })));
  await record(visits.slice(0, 900));
  await fold();
  expect(await clicks()).toBe(920);
  await record(visits.slice(900));
  await visit(0);
  await fold();
  expect((await records('clickRow')).filter(({ id }) => /^alpha-link.*\d{10}$/.test(id))).toHaveLength(1);
  expect([await clicks(), await clicks(30, [overviewSeries(undefined)])]).toEqual([1023, 1023]);
});

test('does not exist until a report has many links, and does no work between updates', async () => {
  const { index, shards, visit, fold, clicks } = await setUp({ minLinks: 2 });
  expect(await clicks(30, links.slice(1).map(linkSeries))).toBeUndefined();
  expect(existsSync(index.directory)).toBe(false);
  expect(await clicks()).toBe(20);
  await visit(0);
  await fold();
  shards.calls.length = 0;
  await index.timers.advance(updateIntervalMs - 1);
  expect(shards.calls).toEqual([]);
});

test('keeps updating at the short interval once it has many series', async () => {
  const { index, shards, record, fold, clicks } = await setUp();
  const many = Array.from({ length: quietSeriesMax }, (_, i) => ({
    code: `m${i}`,
    createRevision: 1,
    creatorId: 'ann',
  }));
  await record(many.map((link) => ({ link, visitor: person, atMs: nowMs })));
  await fold();
  expect(await clicks(1, many.map(linkSeries))).toBe(many.length);
  for (let update = 0; update < 3; update++) {
    shards.calls.length = 0;
    await index.timers.advance(busyIntervalMs - 1);
    expect(shards.calls).toEqual([]);
    await index.timers.advance(1);
    expect(shards.calls).not.toEqual([]);
  }
});

test.each(['fold', 'failure', 'crash'] as const)('stays exact after a %s at any read of an update', async (event) => {
  const { index, shards, visit, fold, clicks, seen } = await setUp();
  let expected = 20;
  for (let step = 0; ; step++) {
    await visit(0);
    await fold();
    await visit(0, 3);
    expected += 6;
    let reads = 0;
    seen.beforeRead = async () => {
      if (reads++ !== step) return;
      if (event === 'failure') throw new ServiceError('unavailable', 'no leader');
      if (event === 'crash') index.restart();
      else await fold();
    };
    const result = await clicks();
    if (reads <= step) break;
    expect(result).toBe(event === 'fold' ? expected : undefined);
    shards.nowMs += 10_000;
    expect(await clicks()).toBe(expected);
  }
  expect(index.discards).toEqual([]);
});

test('completes the copy of a busy series that takes longer than the interval between folds', async () => {
  const { shards, visit, fold, clicks, read } = await setUp();
  const cluster = overviewSeries(undefined);
  const isMidway = ({ id }: { readonly id: string }): boolean =>
    id.startsWith(cluster) && dayOfClickRow(id) === Math.floor(nowMs / dayMs) - 4;
  vi.spyOn(shards, 'read').mockImplementation(async (shard, operations, reading) => {
    const results = await read(shard, operations, reading);
    if (!operations.some((one) => one.type === 'recordRange' && one.gte[0] === recordKinds.clickRow)) return results;
    const pages = results.map(recordsOf).map(({ records }) => {
      return { kind: 'records', records: records.slice(0, 2), next: records[1]?.id } as const;
    });
    if (pages.some(({ records }) => records.some(isMidway))) await visit(0).then(async () => fold());
    return pages;
  });
  expect(await clicks()).toBeGreaterThanOrEqual(20);
  expect([await clicks(), await clicks(30, [cluster])]).toEqual([22, 22]);
});

test('a report that arrives during an update sees the clicks that were committed before it', async () => {
  const { visit, clicks, seen } = await setUp();
  const later = Promise.withResolvers<number | undefined>();
  seen.beforeRead = async () => {
    if (seen.rows === 0) return;
    seen.beforeRead = async () => {};
    await visit(0);
    later.resolve(clicks());
  };
  await clicks();
  expect(await later.promise).toBe(22);
});

test('completes a report that it has started to read, even beyond the time for which it may wait', async () => {
  const { index, clicks } = await setUp();
  const timers = new Set<() => void>();
  vi.spyOn(index.timers, 'after').mockImplementation((_, run) => {
    timers.add(run);
    return () => void timers.delete(run);
  });
  const parts = vi.spyOn(SqliteClickStore.prototype, 'parts').mockImplementationOnce(function (
    this: SqliteClickStore,
    ...args
  ) {
    for (const run of timers) run();
    return this.parts(...args);
  });
  onTestFinished(() => parts.mockRestore());
  expect(await clicks()).toBe(20);
});

test('declines during a slow build, which continues', async () => {
  const { index, shards, clicks } = await setUp();
  const gate = Promise.withResolvers<void>();
  shards.gate = gate.promise;
  const first = clicks();
  await index.timers.advance(200);
  expect([await first, await clicks()]).toEqual([undefined, undefined]);
  gate.resolve();
  await settle();
  expect(await clicks()).toBe(20);
});

test.each([false, true])('erases a purged link from its files without a report (restart: %s)', async (isRestarted) => {
  const { index, tools, clicks, file } = await setUp();
  const contents = () =>
    readdirSync(index.directory).map((name) => readFileSync(join(index.directory, name), 'latin1'));
  await clicks();
  expect(contents().join()).toContain('alpha-link');
  await eraseClicks(tools, { code: 'alpha-link', latest: links[0] }, options);
  if (isRestarted) index.restart();
  await index.timers.advance(isRestarted ? 0 : updateIntervalMs);
  expect(contents().join()).not.toContain('alpha-link');
  expect(await clicks()).toBe(10);
  index.stop();
  using db = new DatabaseSync(file);
  const partBytes = 28;
  expect(db.prepare('SELECT sum(length(value)) AS bytes FROM parts').get()).toEqual({ bytes: 20 * partBytes });
});

test('follows rows that a shorter retention deletes or lets expire', async () => {
  const { shards, tools, visit, fold, clicks } = await setUp();
  await visit(2);
  await fold({ keepDays: 2 });
  expect(await clicks()).toBe(22);
  for (const shard of [1, 2]) await sweepOldClicks({ ...tools, keepDays: 4 }, shard, async () => {});
  expect(await clicks()).toBe(12);
  shards.nowMs += dayMs;
  expect(await clicks()).toBe(8);
});

test.each([
  ['a changed count', "UPDATE parts SET value = CAST(substr(value, 1, 20) || x'86' || substr(value, 22) AS BLOB)"],
  ['a lost part', 'DELETE FROM parts WHERE key = (SELECT max(key) FROM parts)'],
  ['a part that is missing from a shared row', 'UPDATE parts SET value = substr(value, 1, 28)'],
  ['a changed term', "UPDATE terms SET value = replace(value, 'person', 'bot')"],
  ['a changed total', "UPDATE series SET value = replace(value, ',10,', ',11,')"],
  ['a changed link', 'UPDATE links SET value = zeroblob(length(value))'],
  ['a lost series', 'DELETE FROM series WHERE id = 2'],
  ['lost links', 'DELETE FROM links'],
  ['another source', "UPDATE meta SET identity = 'another cluster'"],
  ['a lost second half', undefined],
])('discards and rebuilds a file with %s', async (_, sql) => {
  const { index, clicks, file } = await setUp();
  await clicks();
  index.stop();
  if (sql === undefined) {
    writeFileSync(file, readFileSync(file).subarray(0, statSync(file).size / 2));
  } else {
    using db = new DatabaseSync(file);
    db.exec(sql);
  }
  index.restart();
  expect(await clicks()).toBeOneOf([undefined, 20]);
  expect([await clicks(), index.discards.length]).toEqual([20, 1]);
});

test('on a disk that fills, releases its oldest days and says so, and gets them back once there is room', async () => {
  const { index, visit, fold, clicks, file } = await setUp();
  await visit(...Array.from({ length: 600 }, (_, i) => 10 + i));
  await fold();
  expect([await clicks(700), index.whyFull]).toEqual([1220, undefined]);
  index.restart();
  await clicks();
  const maxBytes = statSync(file).size - 40 * 1024;
  index.budget = { ...index.budget, maxBytes };
  await index.timers.advance(diskCheckMs);
  expect(index.whyFull).toMatch(/has reached its share of the disk \(1MiB\), and lacks the days before 20/);
  expect([await clicks(700), await clicks(30)]).toEqual([undefined, 60]);
  index.restart();
  expect([await clicks(30), index.whyFull]).toEqual([60, expect.stringContaining('lacks the days')]);
  index.budget = { ...index.budget, maxBytes: 2 * maxBytes };
  await index.timers.advance(diskCheckMs);
  expect([await clicks(700), index.whyFull]).toEqual([1220, undefined]);
});

test('reads a day with many series, and rows that need several parts', async () => {
  const { record, fold, clicks } = await setUp();
  const many = Array.from({ length: 2100 }, (_, i) => ({ code: `m${i}`, createRevision: 1, creatorId: 'ann' }));
  const visitor = (i: number) => ({ ...person, hasReferrer: true, referrerHost: `r${i}.example` });
  await record(many.map((link, i) => ({ link, visitor: visitor(i), atMs: nowMs })));
  await fold();
  expect([await clicks(1, many.map(linkSeries)), await clicks(1, [overviewSeries(undefined)])]).toEqual([2100, 2102]);
});

test.each([
  [{ memoryBytes: 100 }, 'node.memoryBytes'],
  [{ fileBytes: 1 }, 'clicks.indexBytes'],
])('deletes itself, pauses and says so if it exceeds %o', async (limit, option) => {
  const { index, clicks } = await setUp({ limits: { ...limits, ...limit } });
  expect([await clicks(), await clicks(), existsSync(index.directory)]).toEqual([undefined, undefined, false]);
  expect(index.discards).toMatchObject([{ name: 'IndexLimitError' }]);
  expect(index.whyFull).toContain(option);
});

test('keeps neither links nor unfolded clicks in its memory', async () => {
  const { record, fold, clicks } = await setUp({ limits: { ...limits, memoryBytes: 1000 } });
  const many = Array.from({ length: 100 }, (_, i) => ({ code: `m${i}`, createRevision: 1, creatorId: 'ann' }));
  await record(many.map((link) => ({ link, visitor: person, atMs: nowMs })));
  expect(await clicks(1, many.map(linkSeries))).toBe(100);
  await fold();
  expect(await clicks(1, many.map(linkSeries))).toBe(100);
});

test('gives way without a report if other data needs the disk, and is built again once there is room', async () => {
  const { index, clicks } = await setUp();
  await clicks();
  const { budget } = index;
  index.budget = { ...budget, maxBytes: 1000, mustGiveWay: true };
  await index.timers.advance(diskCheckMs);
  expect([existsSync(index.directory), index.whyFull]).toEqual([false, expect.stringContaining('other data')]);
  index.budget = budget;
  expect([index.whyFull, await clicks()]).toEqual([undefined, 20]);
});

test('after giving way, is built again within the space that is left', async () => {
  const { index, shards, clicks } = await setUp();
  await clicks();
  index.budget = { ...index.budget, maxBytes: 2 ** 20, mustGiveWay: true };
  await index.timers.advance(diskCheckMs);
  index.budget = { ...index.budget, mustGiveWay: false };
  expect(await clicks()).toBeUndefined();
  shards.nowMs += 60_000;
  expect([await clicks(), index.whyFull]).toEqual([20, undefined]);
});

test('abandons a build that is about to fill the disk', async () => {
  const { index, shards, clicks, seen } = await setUp();
  seen.beforeRead = async () => {
    shards.nowMs += 100;
    index.budget = { ...index.budget, mustGiveWay: seen.rows > 0 };
  };
  expect([await clicks(), existsSync(index.directory)]).toEqual([undefined, false]);
  expect(seen.rows).toBeLessThan(30);
});

test('does not add a purged link whose clicks are still in segments', async () => {
  const { index, tools, visit, clicks } = await setUp();
  await visit(0);
  await eraseClicks(tools, { code: 'alpha-link', latest: links[0] }, options);
  expect(await clicks()).toBe(11);
  for (const name of readdirSync(index.directory))
    expect(readFileSync(join(index.directory, name), 'latin1')).not.toContain('alpha-link');
});
