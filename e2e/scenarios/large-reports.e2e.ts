// SPDX-License-Identifier: Apache-2.0
// Tests reports and lists with far more links than a query could read, and with more than the search index keeps.
import { connect } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import { expect, test } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { userAgents } from '../harness/user-agents.ts';
import { eventually, staysTrueFor } from '../harness/wait.ts';

const times = <T>(length: number, make: (i: number) => T): T[] => Array.from({ length }, (_, i) => make(i));
const byName = (shares: readonly Api.ClickShare[] = []) =>
  Object.fromEntries(shares.map(({ name, clicks }) => [name, clicks]));

async function visit(cluster: TestCluster, code: string, count: number): Promise<void> {
  const request = { redirect: 'manual', headers: { 'user-agent': userAgents.chrome } } as const;
  for (let i = 0; i < count; i++) await (await fetch(`${cluster.node(0).redirect}/${code}`, request)).arrayBuffer();
}

test('with 100,000 imported links of which 1,000 are clicked, reports are exact', { timeout: 600_000 }, async () => {
  await using cluster = await TestCluster.start({ nodes: 1, shards: 2, set: ['clicks.foldMs=10s'] });
  const { api } = connect({ nodes: [cluster.node(0).api] });
  // The file is sorted newest first, and the links that will be clicked have the lowest imported totals.
  const rows = times(100_000, (i) => ({
    code: `${i % 3 === 0 ? 'a' : 'z'}-${i}`,
    url: `https://example.com/${i}?utm_campaign=c${i % 7}`,
    tags: [`t${i % 3}`],
    clicks: i % 100 === 0 ? 1 : 500,
    createdAt: new Date(Date.UTC(2025, 0) - i * 60_000).toISOString(),
  }));
  for (let i = 0; i < rows.length; i += 500) await api.importLinks({ body: { links: rows.slice(i, i + 500) } });
  const visits = rows.flatMap(({ code }, i) =>
    i % 100 === 0 ? [{ i, code, clicks: i % 10_000 === 0 ? 20 - i / 10_000 : 1 }] : [],
  );
  const sum = (all: readonly { readonly clicks: number }[]): number => all.reduce((n, { clicks }) => n + clicks, 0);
  const groups = (prefix: string, count: number) =>
    Object.fromEntries(times(count, (n) => [`${prefix}${n}`, sum(visits.filter(({ i }) => i % count === n))]));
  for (const { code, clicks } of visits) await visit(cluster, code, clicks);
  await eventually('all clicks', async () => (await api.getClicks({ includeImported: false })).total === sum(visits));

  const expectExact = async (): Promise<void> => {
    await expect
      .poll(async () => api.searchLinks({ limit: 1 }), { timeout: 300_000, interval: 1000 })
      .toMatchObject({ complete: true });
    // The first query after a restart also starts threads and opens chunks.
    await api.getClicks({ top: 1 });
    const all = await api.getClicks({ top: 10, includeImported: true });
    expect(all).toMatchObject({
      total: sum(rows) + sum(visits),
      topLinks: visits.filter(({ clicks }) => clicks > 1).map(({ code, clicks }) => ({ code, clicks })),
      coverage: { links: rows.length, linkClicks: sum(visits), complete: true },
      caveats: [],
    });
    expect([byName(all.topTags), byName(all.utmCampaigns)]).toEqual([groups('t', 3), groups('c', 7)]);
    expect(await api.getClicks({ tag: 't1' })).toMatchObject({
      period: { clicks: groups('t', 3)['t1'] },
      importedClicks: sum(rows.filter((_, i) => i % 3 === 1)),
      caveats: [],
    });
    expect(await api.getClicks({ utmCampaign: 'c2' })).toMatchObject({
      period: { clicks: groups('c', 7)['c2'] },
      coverage: { complete: true },
    });
    expect((await api.searchLinks({ limit: 2 })).links).toMatchObject([{ code: 'a-0' }, { code: 'z-1' }]);
    expect((await api.searchLinks({ limit: 1, sort: 'oldest' })).links).toMatchObject([{ code: 'a-99999' }]);
  };
  await expectExact();
  const file = await fetch(`${cluster.node(0).api}/api/v1/clicks:export?utmCampaign=c2&format=ndjson`);
  const exported = (await file.text())
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { clicks: number });
  expect([exported.length, sum(exported)]).toEqual([14_286, groups('c', 7)['c2']]);
  expect(await cli(cluster, 'shard', 'upload', '--all', '--wait')).toMatchObject({ exitCode: 0 });
  await cluster.node(0).kill();
  cluster.node(0).start();
  await cluster.ready();
  await expectExact();
});

test('links that were visited only outside the period do not affect its ranking', { timeout: 300_000 }, async () => {
  await using cluster = await TestCluster.start({ nodes: 1, shards: 2, set: ['clicks.foldMs=10s'] });
  const { api } = connect({ nodes: [cluster.node(0).api] });
  const links = times(3000, (i) => ({ code: `${i % 2 === 0 ? 'a' : 'z'}${i}`, url: 'https://example.com/' }));
  for (let i = 0; i < links.length; i += 500) await api.importLinks({ body: { links: links.slice(i, i + 500) } });
  const at = new Date(Date.now() - 5 * 86_400_000).toISOString().slice(0, 10);
  const topLinks = ['a0', 'z1'].map((code, i) => ({ code, clicks: 2 - i }));
  for (const { code, clicks } of topLinks) await api.importClicks({ body: { code, visits: [{ at, count: clicks }] } });
  for (const { code } of links.slice(2)) await visit(cluster, code, 1);
  const isExact = async (): Promise<boolean> => {
    const stats = await api.getClicks({ top: 10, from: at, to: at });
    expect(stats.topLinks).toMatchObject(topLinks);
    return stats.total === 3001 && stats.coverage?.complete === true;
  };
  await eventually('an exact ranking', isExact);
  await staysTrueFor(25_000, 'the ranking is exact while clicks are folded', isExact);
  expect(await cli(cluster, 'shard', 'upload', '--all', '--wait')).toMatchObject({ exitCode: 0 });
  expect(await isExact()).toBe(true);
});

test('beyond search.maxLinks, old links are found by code, owner and tag, also through another node', async () => {
  const set = ['search.maxLinks=1000', 'search.nodes=node0'];
  await using cluster = await TestCluster.start({ nodes: 3, shards: 2, set });
  const { api } = connect({ nodes: [cluster.node(1).api] });
  const url = 'https://example.com/';
  const tagged = times(5, (i) => ({ url, code: `tagged${i}`, tags: ['print'] }));
  const owned = times(5, (i) => ({ url, code: `owned${i}`, creatorId: 'ann' }));
  await api.createLinks({ body: { links: [...tagged, ...owned] } });
  for (const { code } of tagged) await visit(cluster, code, 10);
  await visit(cluster, 'owned2', 11);
  for (let i = 0; i < 3; i++) await api.createLinks({ body: { links: times(501, () => ({ url })) } });
  await eventually('all clicks', async () => (await api.getClicks()).total === 61);
  await eventually('a complete tag', async () => (await api.searchLinks({ tag: ['print'] })).complete);

  expect(await api.searchLinks({ q: 'owned3' })).toMatchObject({ links: [{ code: 'owned3' }], truncated: true });
  expect(await api.searchLinks({ creatorId: 'ann' })).toMatchObject({ links: { length: 5 }, complete: true });
  expect((await api.searchLinks({ creatorId: 'ann', sort: 'clicks' })).links[0]).toMatchObject({ clicks: 11 });
  expect(await api.getClicks({ tag: 'print' })).toMatchObject({ total: 50, caveats: [] });
  const topLinks = [{ code: 'owned2' }];
  expect(await api.getClicks({ top: 1, includeImported: false })).toMatchObject({ topLinks, caveats: [] });
  const statusOf = async (path: string) => (await fetch(`${cluster.node(1).api}/api/v1/${path}`)).status;
  for (const [path, status] of Object.entries({
    'clicks:export?format=csv&tag=print': 200,
    'clicks:export?format=csv&domain=default': 200,
    'clicks:export?format=ndjson&rows=combinations': 200,
    'links:export?tag=print': 200,
    'links:export?q=owned3': 200,
    'links:export?domain=default': 200,
  }))
    expect(await statusOf(path), path).toBe(status);
  const { exitCode, out, err } = await cli(cluster, 'link', 'search', '--sort', 'oldest', '--limit', '1');
  expect(exitCode).toBe(1);
  expect(out).toContain('tagged');
  expect(err).toMatch(/created up to \d{4}-.*the search index is full/);
  const isReported = async (): Promise<boolean> =>
    /SearchIndexFull on node0[^]*search\.maxLinks/.test((await cli(cluster, 'info')).out);
  await eventually('the health problem', isReported);
  await cluster.stop();
  for (const node of cluster.nodes) node.start();
  await cluster.ready();
  await eventually('the health problem after a restart, without a search', isReported);
});
