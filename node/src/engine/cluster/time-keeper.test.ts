// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { isText } from '@shortlink/common/shape.ts';
import { expect, it } from 'vitest';
import { MemoryBucket } from '../../../sim/object-store/memory-bucket.ts';
import { keepAll } from '../../core/statemachine/rows/stream-retention.ts';
import { createLink, deleteLink, linkOf, updateLink } from '../../core/statemachine/testing/commands.ts';
import { appendStream, changeStream } from '../../core/statemachine/testing/stream-commands.ts';
import { EventService } from '../../services/admin/audit-log/events.ts';
import type { EventQuery } from '../../services/admin/audit-log/events.ts';
import { jsonRecords } from '../../services/records/json-records.ts';
import { newRecordStore } from '../../services/records/records.ts';
import type { ChunkClusterOptions } from '../cold/testing/chunk-cluster.ts';
import { restoreContext, restoreInMemory } from '../recovery/restore/testing/restore-in-memory.ts';
import { linearizable, ReshardingCluster, splitAt, timeout } from '../resharding/testing/resharding-cluster.ts';
import { lowerLevel } from '../testing/lower-level.ts';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const yearMs = 365 * dayMs;
const accepted = { type: 'accepted' };
const url = 'https://example.com/changed';
const hot = { config: { eventsKeepMs: dayMs }, sealAfterBytes: 2 ** 30 };
const cold: Partial<ChunkClusterOptions> = {
  ...hot,
  config: { ...hot.config, maxHotBytes: 2 ** 30 },
  merges: { maxCandidates: 1, targetBytes: 2 ** 20 },
  collector: { minAgeMs: 0, orphanMinAgeMs: hourMs },
  work: { window: { lengthMs: dayMs, graceMs: 0, sweepEveryMs: 500 } },
};

async function run({ chunks }: ReshardingCluster, ms = 2500): Promise<void> {
  const untilMs = chunks.cluster.nowMs + ms;
  await chunks.until('the time has passed', () => chunks.cluster.nowMs > untilMs);
}

async function setClocks(cluster: ReshardingCluster, aheadMs: number): Promise<void> {
  for (const i of cluster.chunks.nodes.keys()) cluster.chunks.cluster.aheadMsByNode.set(i, aheadMs);
  await run(cluster);
}

function dataObjects({ chunks }: ReshardingCluster): string[] {
  return chunks.objects('').filter((name) => !name.includes('/history/'));
}

function reasons({ node }: ReshardingCluster): string[] {
  return node.engine.member.problems.all.map(({ reason }) => reason);
}

async function events(cluster: ReshardingCluster, query: Partial<EventQuery> = {}) {
  const service = new EventService(cluster.dependencies, dayMs);
  const page = await cluster.chunks.atRest(service.list({ limit: 100, ...query }, timeout));
  return { ...page, subjects: page.events.map(({ subject }) => subject) };
}

/** Writes under a clock that is a year ahead, and then fixes the clock. */
async function misdate(cluster: ReshardingCluster, code: string): Promise<void> {
  await setClocks(cluster, yearMs);
  await cluster.write(createLink(code));
  await setClocks(cluster, 0);
}

it.each([
  { tier: 'hot', options: hot },
  { tier: 'cold', options: cold },
])('a year’s jump deletes no $tier data, and its correction loses no write (T-I1)', async ({ tier, options }) => {
  const cluster = await ReshardingCluster.start(options);
  const { chunks } = cluster;
  const upload = async (): Promise<void> => (tier === 'cold' ? cluster.upload() : undefined);
  const expiresAtMs = chunks.cluster.nowMs + dayMs;
  const reports = newRecordStore(cluster.dependencies, jsonRecords('sharedReport', isText));
  await chunks.atRest(reports.put('kept', 'report', { ...timeout, expiresAtMs }));
  await cluster.write(createLink('expiring', { expiresAtMs }), createLink('edited'), appendStream('log', ['old']));
  await cluster.write(
    updateLink('edited', { url }),
    changeStream('log', 'keep', { retention: { ...keepAll, seconds: 3600 } }),
  );
  await upload();
  await run(cluster);
  const objects = dataObjects(cluster);
  const before = await events(cluster);

  await setClocks(cluster, yearMs);
  expect(reasons(cluster)).toEqual(['RetentionHeld']);
  expect(await cluster.read({ type: 'link', code: 'expiring' })).toMatchObject({ kind: 'gone' });
  await cluster.write(createLink('misdated'), deleteLink('edited'), appendStream('log', ['new']));
  await cluster.write({ type: 'expireLink', code: 'expiring' }, createLink('expiring', { reuseDeadCodes: true }));
  await upload();
  await run(cluster);
  await cluster.complete(splitAt(1, 'm'));
  await setClocks(cluster, 0);
  expect(reasons(cluster)).toEqual(['ShardTimeAhead']);
  expect(await cluster.admin({ type: 'confirmClock' })).toMatchObject({ type: 'refused' });

  expect(await cluster.admin({ type: 'correctClock' })).toEqual(accepted);
  await cluster.write(updateLink('misdated', { url }));
  await upload();
  await run(cluster);
  expect(reasons(cluster)).toEqual([]);
  expect(chunks.objects('')).toEqual(expect.arrayContaining(objects));
  expect(await cluster.read({ type: 'link', code: 'expiring' })).toMatchObject({ link: { expiresAtMs } });
  expect(await cluster.read({ type: 'link', code: 'misdated' })).toMatchObject({ link: { url } });
  expect(await cluster.read({ type: 'linkHistory', code: 'edited' })).toMatchObject({ versions: { length: 3 } });
  const trash = { type: 'trash', creatorId: undefined, sinceMs: 0, before: undefined, limit: 10 } as const;
  expect(await chunks.atRest(cluster.shards.read(2, [trash], linearizable))).toMatchObject([
    { removals: { length: 1 } },
  ]);
  const stream = await cluster.read({ type: 'stream', name: 'log', from: 1, maxBytes: 1000 });
  expect(stream).toMatchObject({ head: { first: 1 }, batches: { length: 2 } });
  expect(await chunks.atRest(reports.get('kept', linearizable))).toMatchObject({ value: 'report' });
  expect((await events(cluster)).events.slice(0, 3)).toEqual(before.events);
});

it('old objects are kept after a real downtime until the clock is confirmed', async () => {
  const cluster = await ReshardingCluster.start(cold);
  for (const code of ['a', 'b']) {
    await cluster.write(createLink(code));
    await cluster.upload();
    await run(cluster);
  }
  const objects = dataObjects(cluster);
  const deleted = (): string[] => objects.filter((name) => cluster.chunks.bucket.head(name) === undefined);
  await setClocks(cluster, yearMs);
  await cluster.write(createLink('c'));
  await run(cluster);
  expect(deleted()).toEqual([]);
  expect(await cluster.admin({ type: 'correctClock' })).toMatchObject({ type: 'refused' });
  expect(await cluster.admin({ type: 'confirmClock' })).toEqual(accepted);
  await cluster.chunks.until('a deletion', () => deleted().length > 0);
  expect((await events(cluster)).subjects).toEqual(['c']);
});

it('the window survives a correction, although it contains checkpoints with future dates', async () => {
  const cluster = await ReshardingCluster.start(cold);
  await run(cluster);
  const objects = dataObjects(cluster);
  await setClocks(cluster, yearMs);
  await cluster.write(createLink('a'));
  await run(cluster);
  await setClocks(cluster, 0);
  await cluster.admin({ type: 'correctClock' });
  await cluster.write(createLink('b'));
  await run(cluster);
  expect(cluster.chunks.objects('')).toEqual(expect.arrayContaining(objects));
});

it.each([
  { clock: 'ahead', aheadMs: yearMs },
  { clock: 'behind', aheadMs: -10 * dayMs },
])('the times before and after a clock was $clock can still be restored', async ({ aheadMs }) => {
  const cluster = await ReshardingCluster.start(cold);
  const { chunks } = cluster;
  const write = async (code: string): Promise<number> => {
    await cluster.write(createLink(code));
    await run(cluster);
    return chunks.cluster.nowMs;
  };
  const linksAt = async (atMs: number): Promise<number> => {
    const { nowMs } = chunks.cluster;
    const context = { ...restoreContext(chunks.bucket, nowMs), to: restoreContext(new MemoryBucket(), nowMs).to };
    return (await restoreInMemory(context, 1, { copy: true, atMs })).report.links;
  };
  const beforeMs = await write('before');
  await setClocks(cluster, aheadMs);
  for (const code of ['a', 'b', 'c', 'd', 'e']) await write(code);
  await setClocks(cluster, 0);
  await cluster.admin({ type: 'correctClock' });
  const afterMs = await write('after');
  expect([await linksAt(beforeMs), await linksAt(afterMs)]).toEqual([1, 7]);
});

it.each([
  { ranHours: 70, gapDays: 3, remainingHours: 24 },
  { ranHours: 40, gapDays: 3, remainingHours: 32 },
  { ranHours: 40, gapDays: 8, remainingHours: 72 },
])('after $ranHours hours of a hold and $gapDays days off, $remainingHours hours remain', async (row) => {
  const cluster = await ReshardingCluster.start(hot);
  await setClocks(cluster, 3 * dayMs);
  await cluster.chunks.cluster.pass(row.ranHours * hourMs);
  await run(cluster);
  await setClocks(cluster, (3 + row.gapDays) * dayMs);
  expect(cluster.node.engine.member.problems.all[0]?.message).toContain(`another ${row.remainingHours} h`);
});

it('a hold ends after three days of running time, across restarts and without counting downtime', async () => {
  const cluster = await ReshardingCluster.start(hot);
  const { cluster: engines } = cluster.chunks;
  await setClocks(cluster, 5 * yearMs);
  for (let shift = 0; shift < 6; shift++) {
    expect(reasons(cluster)).toEqual(['RetentionHeld']);
    await engines.pass(12 * hourMs);
    await engines.run(10);
    await engines.stop(0);
    engines.nowMs += 12 * hourMs;
    engines.start(0);
    cluster.chunks.restarted(0);
    await engines.run(30);
  }
  expect(reasons(cluster)).toEqual([]);
});

it('cursors miss no event across corrections, splits and restores (T-I2)', async () => {
  const cluster = await ReshardingCluster.start(cold);
  let { cursor } = await events(cluster);
  const consume = async (from = cluster): Promise<string[]> => {
    const page = await events(from, { cursor });
    ({ cursor } = page);
    return page.subjects;
  };
  for (const round of [1, 2]) {
    await misdate(cluster, `a${round}`);
    await cluster.upload();
    await run(cluster);
    expect(await consume()).toEqual([`a${round}`]);
    const requests = [1, 2].map(async () => cluster.shards.admin({ type: 'correctClock' }, timeout));
    expect(await cluster.chunks.atRest(Promise.all(requests))).toEqual([accepted, accepted]);
    const sinceMs = cluster.chunks.cluster.nowMs;
    if (round === 1) await cluster.complete(splitAt(1, 'm'));
    const codes = [`b${round}`, `z${round}`, `c${round}`];
    for (const code of codes) await cluster.write(createLink(code));
    expect(await consume()).toEqual(codes);
    expect((await events(cluster, { sinceMs })).subjects).toEqual([...['a1', 'a2'].slice(0, round), ...codes]);
  }
  await run(cluster);
  const { nowMs } = cluster.chunks.cluster;
  const bucket = new MemoryBucket();
  const context = { ...restoreContext(cluster.chunks.bucket, nowMs), to: restoreContext(bucket, nowMs).to };
  const { platters } = await restoreInMemory(context, 1, { copy: true });
  const copy = await ReshardingCluster.start({ ...cold, bucket, platters, seed: 9 });
  copy.chunks.cluster.nowMs = nowMs;
  await copy.write(createLink('d'));
  expect(await consume(copy)).toEqual(['d']);
  expect(reasons(copy)).toEqual([]);
});

it.each([
  { clock: 'in 1970', jumpMs: 0, behindMs: 56 * yearMs },
  { clock: 'before the last jump', jumpMs: 3 * dayMs, behindMs: 2 * dayMs },
])('a correction to a time $clock must be forced, and hides no event (T-I4)', async ({ jumpMs, behindMs }) => {
  const cluster = await ReshardingCluster.start(hot);
  const rightMs = 3 * yearMs;
  await setClocks(cluster, rightMs);
  await cluster.admin({ type: 'confirmClock' });
  await setClocks(cluster, rightMs + jumpMs);
  await cluster.write(createLink('before'));
  await setClocks(cluster, rightMs - behindMs);
  const rejection: unknown = expect.stringContaining('cannot be right');
  expect(await cluster.admin({ type: 'previewClock' })).toMatchObject({ preview: { correct: { rejection } } });
  expect(await cluster.admin({ type: 'correctClock' })).toEqual({ type: 'refused', message: rejection });
  // A confirmation cannot be forced, so its error must not suggest that.
  const message: unknown = expect.not.stringContaining('--force');
  expect(await cluster.admin({ type: 'confirmClock' })).toEqual({ type: 'refused', message });
  expect(await cluster.admin({ type: 'previewClock', force: true })).toMatchObject({
    preview: { correct: { changes: true } },
  });
  expect(cluster.node.engine.member.problems.all[0]?.message).toContain('fix the clock');
  expect(await cluster.admin({ type: 'correctClock', force: true })).toEqual(accepted);
  await setClocks(cluster, rightMs - dayMs);
  await cluster.write(...Array.from({ length: 300 }, (_, i) => createLink(`misdated${i}`)));
  await setClocks(cluster, rightMs + jumpMs);
  await cluster.write(createLink('after'));
  // With a limit of 1, a page examines too few rows to pass the misdated events unless it skips them.
  const query = { sinceMs: cluster.chunks.cluster.nowMs + rightMs + jumpMs - hourMs, limit: 1 };
  for (const isNewestFirst of [false, true]) {
    const first = await events(cluster, { ...query, isNewestFirst });
    const second = await events(cluster, { ...query, isNewestFirst, cursor: first.cursor });
    expect([...first.subjects, ...second.subjects]).toEqual(isNewestFirst ? ['after', 'before'] : ['before', 'after']);
  }
});

it.each([56 * 365, 10])('events outlast a wrong correction by %d days', async (behindDays) => {
  const cluster = await ReshardingCluster.start(hot);
  const rightMs = 3 * yearMs;
  await setClocks(cluster, rightMs);
  await cluster.admin({ type: 'confirmClock' });
  await cluster.write(createLink('before'));
  await setClocks(cluster, rightMs - behindDays * dayMs);
  await cluster.admin({ type: 'correctClock', force: true });
  await run(cluster);
  await cluster.write(createLink('during'));
  new EventService(cluster.dependencies, dayMs).record({ type: 'admin.request', subject: 'request', outcome: 'ok' });
  await run(cluster);
  await setClocks(cluster, rightMs);
  await cluster.admin({ type: 'confirmClock' });
  await cluster.write(createLink('after'));
  await run(cluster);
  let cursor: string | undefined;
  for (const subject of ['before', 'during', 'request', 'after']) {
    const page = await events(cluster, { limit: 1, cursor });
    expect(page).toMatchObject({ subjects: [subject], missed: false });
    ({ cursor } = page);
  }
  await setClocks(cluster, rightMs + 2 * dayMs);
  await cluster.admin({ type: 'confirmClock' });
  expect((await events(cluster)).subjects).toEqual([]);
});

it('without a correction, the second page of events reports none as missed', async () => {
  const cluster = await ReshardingCluster.start(hot);
  for (const code of ['a', 'b', 'c', 'd']) await cluster.write(createLink(code));
  const { cursor } = await events(cluster, { limit: 1 });
  expect(await events(cluster, { cursor })).toMatchObject({ subjects: ['b', 'c', 'd'], missed: false });
});

it('events expire as usual after the correction of an unconfirmed jump', async () => {
  const cluster = await ReshardingCluster.start(hot);
  await misdate(cluster, 'misdated');
  await cluster.admin({ type: 'correctClock' });
  await cluster.write(createLink('after'));
  await setClocks(cluster, 2 * dayMs);
  await cluster.admin({ type: 'confirmClock' });
  expect((await events(cluster)).subjects).toEqual(['misdated']);
});

it.each([
  { gapDays: [2.5], config: {}, expires: true },
  { gapDays: [7.2], config: {}, expires: true },
  { gapDays: [5, 5], config: {}, expires: true },
  { gapDays: [8, 2], config: {}, expires: false },
  { gapDays: [2, 8], config: {}, expires: false },
  { gapDays: [3, -1], config: {}, expires: false },
  { gapDays: [2.5], config: { holdLinksAfterMs: 0 }, expires: false },
])('after gaps of $gapDays days with $config, links expire: $expires', async ({ gapDays, config, expires }) => {
  const cluster = await ReshardingCluster.start({
    ...hot,
    config: { ...hot.config, holdLinksAfterMs: 7 * dayMs, ...config },
  });
  await cluster.write(createLink('old'));
  let aheadMs = 0;
  for (const days of gapDays) {
    aheadMs += days * dayMs;
    await setClocks(cluster, aheadMs);
  }
  await cluster.write(createLink('a', { expiresAtMs: cluster.chunks.cluster.nowMs + aheadMs + 500 }));
  await run(cluster);
  expect((await events(cluster, { types: ['link.expired'] })).subjects).toEqual(expires ? ['a'] : []);
  expect(await cluster.write(createLink('a', { reuseDeadCodes: true }))).toMatchObject([
    { kind: expires ? 'link' : 'taken' },
  ]);
  expect((await events(cluster)).subjects).toContain('old');
});

it('idempotency keys survive jumps and corrections, and then expire as usual', async () => {
  const cluster = await ReshardingCluster.start(hot);
  await misdate(cluster, 'a');
  const command = createLink('b');
  const first = await cluster.write(command);
  await cluster.admin({ type: 'correctClock' });
  for (const code of ['x', 'y']) {
    await misdate(cluster, code);
    await cluster.admin({ type: 'correctClock' });
  }
  expect(await cluster.write(command)).toEqual(first);
  for (const code of ['c', 'd']) {
    await cluster.chunks.cluster.pass(60_000);
    const [result] = await cluster.write(createLink(code));
    expect(linkOf(defined(result, 'result')).createdAtMs).toBeLessThanOrEqual(cluster.chunks.cluster.nowMs);
  }
  expect(await cluster.write(command)).toMatchObject([{ kind: 'taken' }]);
});

it('a node names its own wrong clock, and the others stay healthy', async () => {
  const { chunks } = await ReshardingCluster.start({ nodes: 3 });
  chunks.cluster.aheadMsByNode.set(2, 300_000);
  await chunks.cluster.run(40);
  const skewed = { reason: 'ClockSkewed', message: 'this node’s clock is 300 seconds ahead of the other nodes' };
  expect(chunks.nodes.map(({ engine }) => engine.member.problems.all)).toEqual([[], [], [skewed]]);
});

it('shard time that was ahead before the map had a clock can be corrected', async () => {
  const cluster = await ReshardingCluster.start({});
  await misdate(cluster, 'a');
  const { cluster: engines } = cluster.chunks;
  await engines.stop(0);
  await lowerLevel(defined(engines.platters[0], 'a volume'), 8, { clock: undefined });
  engines.start(0);
  cluster.chunks.restarted(0);
  await cluster.chunks.until('readiness', () => cluster.node.engine.health().ready);
  expect(reasons(cluster)).toEqual(['ShardTimeAhead']);
  expect(await cluster.admin({ type: 'correctClock' })).toEqual(accepted);
  expect(reasons(cluster)).toEqual([]);
});
