// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, test, vi } from 'vitest';
import { partitionOf, segmentKey } from '../../core/links/clicks/rows/click-records.ts';
import type { Link } from '../../core/links/rows/link.ts';
import { createLink, dedup, updateLink } from '../../core/statemachine/testing/commands.ts';
import { EventService } from '../../services/admin/audit-log/events.ts';
import { fallbackRevision } from '../../services/analytics/click-storage/click-series.ts';
import { eraseClicks } from '../../services/analytics/click-storage/erase-clicks.ts';
import { withFormerUrls } from '../../services/analytics/click-storage/former-urls.ts';
import { StoredClicks } from '../../services/analytics/click-storage/stored-clicks.ts';
import { foldOptions, foldPartitions } from '../../services/analytics/clicks/fold/fold-partitions.ts';
import { newClickReader } from '../../services/analytics/clicks/query/click-reader.ts';
import { periodOf } from '../../services/analytics/clicks/read/click-period.ts';
import { recentTotals } from '../../services/analytics/clicks/read/read-series.ts';
import { ClickRecorder } from '../../services/analytics/clicks/record/click-recorder.ts';
import { reportStore } from '../../services/analytics/shared-reports/storage/report-records.ts';
import { resetClicks } from '../../services/links/retention/reset-clicks.ts';
import { linkSeries } from '../../services/shared/link-series.ts';
import { noMetrics } from '../../telemetry/sink.ts';
import { MetaMachine } from '../machines/meta-machine.ts';
import { checkpointed, retire } from '../recovery/backup/testing/checkpoints.ts';
import { restoreContext, restoreInMemory } from '../recovery/restore/testing/restore-in-memory.ts';
import { linearizable, ReshardingCluster, splitAt, timeout } from './testing/resharding-cluster.ts';

const partition = 7;
/** Two links on either side of the split, whose visits share their segments. */
const links = ['a', 'z'].flatMap((prefix, at) =>
  Array.from({ length: 1000 }, (_, i) => ({ code: `${prefix}${i}`, createRevision: at + 1, creatorId: 'ann' }))
    .filter((link) => partitionOf(linkSeries(link)) === partition)
    .slice(0, 1),
);
const series = links.map(linkSeries);
const visitMs = Date.parse('2020-01-01T12:00Z');
const eventsKeepMs = 100 * 86_400_000;
const report = { utmCampaign: 'sale', title: 'Sale', hash: '', issuerId: '', createdBy: 'ann', createdAtMs: 1 };

async function startWithLinks(options: Parameters<typeof ReshardingCluster.start>[0]): Promise<ReshardingCluster> {
  const cluster = await ReshardingCluster.start(options);
  const results = await cluster.write(...links.map(({ code, creatorId }) => createLink(code, { creatorId })));
  expect(results).toMatchObject(links.map((link) => ({ link })));
  await cluster.chunks.atRest(reportStore(cluster.dependencies).put('id', report, timeout));
  return cluster;
}

async function reportOn({ chunks, dependencies }: ReshardingCluster): Promise<unknown> {
  return (await chunks.atRest(reportStore(dependencies).get('id', linearizable)))?.value;
}

async function resetOn({ chunks, dependencies }: ReshardingCluster): Promise<Link[]> {
  return chunks.atRest(Promise.all(links.map(async ({ code }) => resetClicks(dependencies, code, timeout))));
}

function clicksOn(cluster: ReshardingCluster, visited = links) {
  const ids = visited.map(linkSeries);
  const { chunks } = cluster;
  const tools = { ...cluster.dependencies, timers: cluster.node.context.timers, keepDays: 0, pace: async () => {} };
  const period = periodOf(
    { interval: 'day', from: { ms: visitMs, isDate: true }, to: { ms: visitMs, isDate: true } },
    0,
  );
  const visit = async (): Promise<void> => {
    const recorder = new ClickRecorder({
      ...tools,
      metrics: noMetrics,
      flushMs: 10,
      maxFlushMs: 0,
      maxBytes: 2 ** 20,
      eventsKeepMs,
    });
    for (const link of visited)
      for (const createRevision of [link.createRevision, fallbackRevision])
        recorder.add(
          { ...link, createRevision, reportClicks: true, destinationId: 1, linkUrlId: 2 },
          { kind: 'person', hasReferrer: false },
          visitMs,
        );
    expect(await chunks.atRest(recorder.close(20_000))).toBe(0);
  };
  const fold = async (shard = 0) => chunks.atRest(foldPartitions(tools, shard, [partition]));
  const clicks = async () => {
    const query = { series: ids, period, filter: {}, firstDay: 0, includePrevious: false, mayBePartial: false };
    const { bySeries, stats } = await chunks.atRest(newClickReader(tools).sum(query, timeout));
    expect(stats.fallbacks, 'one visit to the fallback URL per click').toBe(stats.clicks);
    for (const { clicks: count, targets } of bySeries.values())
      expect(
        targets.find(({ name }) => name === '00000001/00000002')?.clicks ?? 0,
        'clicks with their link’s URL',
      ).toBe(count);
    return ids.map((one) => [bySeries.get(one)?.clicks, bySeries.get(one)?.allTime.clicks]).flat();
  };
  const inSegments = async (shard: number) => {
    const found: string[] = [];
    for await (const totals of recentTotals(new StoredClicks(tools.shards, shard, () => foldOptions(tools.clock))))
      found.push(...ids.filter((one) => totals.has(one)));
    return found;
  };
  const reported = async (code?: string) => {
    const query = { types: ['link.clicked'], code, limit: 100 } as const;
    const { events } = await chunks.atRest(new EventService(tools, eventsKeepMs).list(query, timeout));
    return visited.map((link) => events.filter(({ subject }) => subject === link.code).length);
  };
  return { tools, visit, fold, clicks, inSegments, reported };
}

test('a restore keeps folded and unfolded clicks, and does not revive purged ones however old its backup is', async () => {
  const source = await startWithLinks({ sealAfterBytes: 1e9, checkpointEveryMs: 60_000 });
  const { chunks } = source;
  const before = clicksOn(source);
  await before.visit();
  await before.fold(1);
  await before.visit();
  await retire(chunks);
  await before.visit();
  await chunks.atRest(eraseClicks(before.tools, { code: links[0]?.code ?? '', latest: links[0] }, timeout));
  chunks.cluster.nowMs += 60_000;
  await checkpointed(chunks);

  const { platters } = await restoreInMemory(restoreContext(chunks.bucket, chunks.cluster.nowMs), 1);
  const restored = await ReshardingCluster.start({ bucket: chunks.bucket, platters });
  restored.chunks.cluster.nowMs = chunks.cluster.nowMs + 40 * 86_400_000;
  const { visit, fold, clicks, inSegments, reported } = clicksOn(restored);
  await visit();
  expect(await reported(), 'events, of which the erased series gets no further one').toEqual([3, 4]);
  expect(await clicks()).toEqual([0, 0, 4, 4]);
  await fold(1);
  expect([await clicks(), await restored.chunks.atRest(inSegments(1))]).toEqual([[0, 0, 4, 4], []]);
  expect(await reportOn(restored)).toEqual(report);
});

test.each([
  { split: 'copy', config: {} },
  { split: 'division', config: { maxHotBytes: 1 << 30 } },
])(
  'without a fold, segments in both tiers are separated by a $split, reunited by a merge, and folded once',
  async ({ config }) => {
    const cluster = await startWithLinks({ sealAfterBytes: 1, config });
    const { chunks } = cluster;
    const { visit, fold, clicks, inSegments, reported } = clicksOn(cluster);
    await visit();
    await fold(1);
    await visit();
    await cluster.makeCold();
    await visit();
    await cluster.complete(splitAt(1, 'm'));
    expect(await clicks()).toEqual([3, 3, 3, 3]);
    expect([await reported(), await reported(links[1]?.code)]).toEqual([
      [3, 3],
      [0, 3],
    ]);
    expect(await chunks.atRest(Promise.all(cluster.ids.map(inSegments)))).toEqual([[series[0]], [series[1]]]);

    await visit();
    await cluster.complete({ kind: 'merge', shards: [2, 3] });
    expect(await clicks()).toEqual([4, 4, 4, 4]);
    await cluster.makeCold();
    await visit();
    await fold(cluster.ids[0]);
    expect([await clicks(), await chunks.atRest(inSegments(4))]).toEqual([[5, 5, 5, 5], []]);
    expect(await reported()).toEqual([5, 5]);
    expect(await reportOn(cluster)).toEqual(report);
  },
);

test('a reset erases clicks in chunks, and survives a restore and a split', async () => {
  const source = await startWithLinks({ sealAfterBytes: 1e9, checkpointEveryMs: 60_000 });
  const { chunks } = source;
  const before = clicksOn(source);
  await before.visit();
  await before.fold(1);
  await before.visit();
  await retire(chunks);
  const reset = await resetOn(source);
  await clicksOn(source, reset).visit();
  await retire(chunks);
  chunks.cluster.nowMs += 60_000;
  await checkpointed(chunks);

  const { platters } = await restoreInMemory(restoreContext(chunks.bucket, chunks.cluster.nowMs), 1);
  const restored = await ReshardingCluster.start({ bucket: chunks.bucket, platters });
  await restored.complete(splitAt(1, 'm'));
  for (const link of reset) expect(await restored.read({ type: 'link', code: link.code })).toMatchObject({ link });
  const { visit, fold, clicks } = clicksOn(restored, reset);
  await visit();
  for (const shard of restored.ids) await fold(shard);
  expect(await clicks()).toEqual([2, 2, 2, 2]);
  expect(await clicksOn(restored).clicks()).toEqual([0, 0, 0, 0]);

  const again = clicksOn(restored, await resetOn(restored));
  await again.visit();
  expect(await again.clicks()).toEqual([1, 1, 1, 1]);
  expect(await clicks()).toEqual([0, 0, 0, 0]);
});

test('a segment that is folded while its chunk is being divided does not return', async () => {
  const cluster = await startWithLinks({ sealAfterBytes: 1e9, config: { maxHotBytes: 1 << 30 } });
  const { visit, fold, clicks } = clicksOn(cluster);
  await visit();
  await cluster.upload();
  await cluster.begin(splitAt(1, 'm'));
  await fold(1);
  await cluster.untilEnded();
  const gte = segmentKey(partition, 0);
  for (const shard of [2, 3]) {
    const read = cluster.shards.read(shard, [{ type: 'records', gte, limit: 10 }], linearizable);
    const [page] = await cluster.chunks.atRest(read);
    expect(page?.kind === 'records' && page.records.filter(({ id }) => id.startsWith(`0${partition}`))).toEqual([]);
  }
  expect(await clicks()).toEqual([1, 1, 1, 1]);
});

test('snapshots carry clicks and their events, reports, former destinations, and the settings of links and domains', async () => {
  const cluster = await startWithLinks({ nodes: 3, config: { compactEntries: 5 } });
  const { chunks, shards } = cluster;
  const { visit, clicks, reported } = clicksOn(cluster);
  const [code, url] = ['edited', 'https://example.com/first'];
  const domain = {
    name: 'go.example',
    aliases: [],
    primaryHost: 'new.example',
    caseInsensitive: true,
    previewPage: true,
    site: { organization: 'Brand' },
  };
  await chunks.cluster.stop(2);
  await cluster.write(createLink(code, { url, attributes: { redirectStatus: 308 } }));
  await cluster.write(updateLink(code, { url: 'https://example.com/second' }));
  await cluster.write({ type: 'resetClicks', dedup: dedup(), code, ifRevision: undefined });
  const cause = { blockCause: 'owner:ada' };
  await cluster.write({ type: 'blockLink', dedup: dedup(), code, blocked: true, attributes: cause });
  await visit();
  // These writes make both the shard and the meta group compact their logs.
  for (let i = 0; i < 30; i++) {
    await cluster.write(createLink(`link${i}`));
    const written = i === 0 ? domain : { name: `${i}.example`, aliases: [] };
    await cluster.admin({ type: 'changeDomains', command: { type: 'putDomain', domain: written } });
  }
  await chunks.cluster.run(50);

  const engine = chunks.cluster.start(2);
  chunks.restarted(2);
  const machines = () => Array.from(engine.replicas.byShard.values(), ({ machine }) => machine);
  const before = machines();
  expect(before).toHaveLength(2);
  await chunks.untilAtRest('snapshots replace both machines', () => machines().every((one) => !before.includes(one)));
  const read = shards.read.bind(shards);
  vi.spyOn(shards, 'read').mockImplementation(async (shard, operations) =>
    read(shard, operations, { ...timeout, consistency: 'stale', node: engine.nodeId }),
  );
  expect([await clicks(), await reportOn(cluster)]).toEqual([[1, 1, 1, 1], report]);
  expect(await reported(), 'from the index').toEqual([1, 1]);
  expect(await reported(links[1]?.code), 'from the records of a link').toEqual([0, 1]);
  const result = await cluster.read({ type: 'link', code });
  const found = await chunks.atRest(withFormerUrls(shards, result?.kind === 'link' ? [result.link] : [], linearizable));
  expect(found).toMatchObject([
    { ...cause, redirectStatus: 308, resetRevision: expect.any(Number), formerUrls: [url] },
  ]);
  expect(machines().find((one) => one instanceof MetaMachine)?.state.map?.domains).toContainEqual(domain);
});
