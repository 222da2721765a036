// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import type { RequestOptions } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from '@shortlink/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { countryFile } from '../harness/country-file.ts';
import { metric } from '../harness/metric.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { userAgents } from '../harness/user-agents.ts';
import { eventually } from '../harness/wait.ts';

// The tests run in order on one cluster, which trusts 127.0.0.1 as a proxy.
let cluster: TestCluster;
const apiOf = (index: number) => connect({ nodes: [cluster.node(index).api] }).api;
const visitorAddress = '198.51.100.77';

beforeAll(async () => {
  const data = mkdtempSync(join(tmpdir(), 'shortlink-clicks-'));
  const file = join(data, 'countries.mmdb');
  writeFileSync(file, countryFile({ '198.51.100.0/24': 'DE', '203.0.113.0/24': 'JP' }));
  const set = [
    `redirect.countryFile=${file}`,
    'redirect.trustedProxies=127.0.0.1',
    'links.reuseDeadCodes=true',
    'clicks.foldMs=2s',
    'clicks.ignoreNetworks=192.0.2.0/24',
    'clicks.ignoreParameter=nocount',
  ];
  cluster = await TestCluster.start({ nodes: 3, shards: 2, data, set });
});
afterAll(async () => cluster[Symbol.asyncDispose]());

async function create(code: string): Promise<void> {
  await apiOf(0).createLink({ body: { code, url: 'https://example.com/', tags: ['test'] } });
}

async function visit(node: TestNode, code: string, options: RequestOptions = {}): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    request(`${node.redirect}/${code}`, options, (response) => resolve(response.resume().statusCode))
      .on('error', reject)
      .end();
  });
}

async function expectTotal(code: string, total: number, index = 0): Promise<void> {
  await expect.poll(async () => (await apiOf(index).getClicks({ code })).total, { timeout: 30_000 }).toBe(total);
}

test(
  'a new cluster counts and classifies visits on all nodes, and stores no IP addresses',
  { tags: ['smoke', 'prerequisite'] },
  async () => {
    await create('team/wiki');
    const headers = {
      'user-agent': userAgents.iPhone,
      referer: 'https://www.news.example/private',
      'x-forwarded-for': `203.0.113.1, ${visitorAddress}`,
    };
    await visit(cluster.node(0), 'team/wiki', { headers: { 'user-agent': userAgents.googlebot } });
    await visit(cluster.node(1), 'team/wiki', { headers: { 'user-agent': userAgents.slack } });
    await visit(cluster.node(1), 'team/wiki', { headers, method: 'HEAD' });
    expect(await visit(cluster.node(2), 'missing', { headers })).toBe(404);
    await Promise.all(cluster.nodes.map(async (node) => visit(node, 'team/wiki', { headers })));
    await visit(cluster.node(2), 'team/wiki/?utm_source=x', { headers: { 'user-agent': userAgents.firefox } });
    await expectTotal('team/wiki', 4);
    expect(await apiOf(1).getClicks({ code: 'team/wiki' })).toMatchObject({
      bots: 2,
      previews: 1,
      countries: [
        { name: 'DE', clicks: 3 },
        { name: 'unknown', clicks: 1 },
      ],
      devices: [
        { name: 'mobile', clicks: 3 },
        { name: 'desktop', clicks: 1 },
      ],
      referrers: [
        { name: 'news.example', clicks: 3 },
        { name: 'direct', clicks: 1 },
      ],
    });
    await expect
      .poll(async () => metric(cluster.node(1), 'shortlink_node_visits_total{result="preview"'), { timeout: 30_000 })
      .toBe(1);
    expect(await cli(cluster, 'link', 'stats', 'team/wiki')).toMatchObject({
      exitCode: 0,
      out: expect.stringMatching(/^Safari +3 +#+$/m),
    });

    const files = readdirSync(cluster.node(0).folder, { recursive: true, withFileTypes: true }).filter((entry) =>
      entry.isFile(),
    );
    const stored = Buffer.concat(files.map((file) => readFileSync(join(file.parentPath, file.name))));
    expect(['news.example', visitorAddress, '/private', 'iPhone OS'].filter((text) => stored.includes(text))).toEqual([
      'news.example',
    ]);
  },
);

test('clicks are filtered by the rule that matched, and exported with it', async () => {
  const rule = 'https://apps.example/ios';
  await apiOf(0).createLink({
    body: { code: 'app', url: 'https://example.com/', rules: [{ devices: ['ios'], url: rule }] },
  });
  for (const agent of [userAgents.iPhone, userAgents.iPhone, userAgents.firefox])
    await visit(cluster.node(1), 'app', { headers: { 'user-agent': agent } });
  await expectTotal('app', 3);
  expect(await apiOf(2).getClicks({ code: 'app', rule: [rule] })).toMatchObject({
    period: { clicks: 2 },
    rules: [{ name: rule, clicks: 2 }],
  });
  const { out } = await cli(cluster, 'link', 'export-clicks', 'app', '--rows', 'combinations', '--os', 'ios');
  expect(out).toMatch(
    /^code,deleted,start,.*\napp,false,\S+Z,15,click,,mobile,ios,Safari,,,false,https:\/\/apps\.example\/ios,,[12],https:\/\/apps\.example\/ios,,,,$/m,
  );
  await apiOf(0).deleteLink({ code: 'app' });
});

test('the click count of a reused code starts at zero', async () => {
  await apiOf(0).deleteLink({ code: 'team/wiki' });
  await create('team/wiki');
  await visit(cluster.node(1), 'team/wiki');
  await expectTotal('team/wiki', 1);
});

test('an export of the cluster includes deleted links and earlier links with the same code', async () => {
  const file = join(cluster.node(0).folder, 'clicks.ndjson');
  expect(await cli(cluster, 'link', 'export-clicks', '--format', 'ndjson', '--out', file)).toMatchObject({
    exitCode: 0,
    err: '',
  });
  const text = readFileSync(file, 'utf8');
  expect(
    text
      .trimEnd()
      .split('\n')
      .map((line): unknown => JSON.parse(line)),
  ).toMatchObject([
    { code: 'team/wiki', deleted: false, clicks: 1 },
    { code: 'app', deleted: true, clicks: 3 },
    { code: 'team/wiki', deleted: true, clicks: 4 },
  ]);
  expect((await apiOf(0).getClicks({})).period.clicks).toBe(8);
  expect(await (await fetch(`${cluster.node(0).api}/api/v1/clicks:export?format=ndjson`)).text()).toBe(text);
});

test('a graceful shutdown commits buffered visits, and a crash loses no committed visits', async () => {
  await create('restart');
  const node = cluster.node(2);
  await Promise.all(Array.from({ length: 20 }, async () => visit(node, 'restart')));
  await node.terminate();
  await expectTotal('restart', 20);
  await cluster.node(0).kill();
  node.start({ SHORTLINK_CLICKS_ENABLED: 'false' });
  cluster.node(0).start({ SHORTLINK_CLICKS_QUEUE_BYTES: '64KiB' });
  await cluster.ready();
  await expectTotal('restart', 20);
});

test('if click counting is disabled on a node, the node serves redirects but does not count them', async () => {
  expect(await visit(cluster.node(2), 'restart')).toBe(302);
  await visit(cluster.node(1), 'restart');
  await cluster.node(2).terminate();
  await cluster.node(2).startUntilReady();
  await expectTotal('restart', 21);
});

test('if the click queue is full, redirects still succeed and a metric counts the dropped visits', async () => {
  await create('flood');
  const node = cluster.node(0);
  const headers = { cookie: 'x'.repeat(7000) };
  const statuses = await Promise.all(Array.from({ length: 300 }, async () => visit(node, 'flood', { headers })));
  expect(new Set(statuses)).toEqual(new Set([302]));
  const dropped = async (): Promise<number> => metric(node, 'shortlink_node_visits_dropped_total');
  await eventually(
    'every visit to be counted or dropped',
    async () => (await apiOf(0).getClicks({ code: 'flood' })).total + (await dropped()) === 300,
  );
  expect(await dropped()).toBeGreaterThan(0);
});

test('visits during a quorum loss are counted exactly once after recovery', async () => {
  await create('outage');
  const survivor = cluster.node(1);
  await visit(survivor, 'outage');
  await expectTotal('outage', 1, 1);
  await Promise.all([cluster.node(0).kill(), cluster.node(2).kill()]);
  expect(await Promise.all([1, 2, 3].map(async () => visit(survivor, 'outage')))).toEqual([302, 302, 302]);
  expect(await apiOf(1).getClicks({ code: 'outage' })).toMatchObject({ total: 1, partial: true });
  for (const index of [0, 2]) cluster.node(index).start();
  await cluster.ready();
  await expectTotal('outage', 4);
});

test('search sorts links by click count after the counts have moved to the object store', async () => {
  expect(await cli(cluster, 'shard', 'upload', '--all', '--wait')).toMatchObject({ exitCode: 0 });
  const ranking = async () =>
    (await apiOf(2).searchLinks({ sort: 'clicks' })).links
      .filter(({ code }) => code !== 'flood')
      .map(({ code, clicks }) => `${code} ${clicks}`);
  await expect.poll(ranking, { timeout: 30_000 }).toEqual(['restart 21', 'outage 4', 'team/wiki 1']);
  await visit(cluster.node(0), 'restart');
  await expectTotal('restart', 22);
});

test('clicks stay exact when their shard is split', async () => {
  await Promise.all(cluster.nodes.map(async (node) => visit(node, 'restart')));
  await expectTotal('restart', 25);
  const before = await apiOf(0).exportClicks({ rows: 'combinations', codes: ['outage', 'restart'] });
  expect(await cli(cluster, 'shard', 'split', '2', '--at', 'p', '--force', '--wait')).toMatchObject({
    exitCode: 0,
    err: '',
  });
  const after = await apiOf(1).exportClicks({ rows: 'combinations', codes: ['outage', 'restart'] });
  expect(new Set(after.combinations)).toEqual(new Set(before.combinations));
});

test(
  'test visits are ignored or reset on every node, and still use up a visit limit',
  { tags: ['smoke'] },
  async () => {
    const everywhere = async (code: string) => Promise.all(cluster.nodes.map(async (node) => visit(node, code)));
    await create('proof');
    await apiOf(0).createLink({
      body: { code: 'ticket', url: 'https://example.com/', maxVisits: 6, confirmVisit: false },
    });
    for (const code of ['proof', 'ticket']) {
      // These visits fill the caches, and are still buffered at the reset.
      await everywhere(code);
      await connect({ nodes: [cluster.node(1).api] }).links.resetClicks(code);
      expect(await visit(cluster.node(2), `${code}?nocount`)).toBe(302);
      expect(await visit(cluster.node(2), code, { headers: { 'x-forwarded-for': '192.0.2.9' } })).toBe(302);
    }
    expect([await visit(cluster.node(2), 'ticket'), await visit(cluster.node(2), 'ticket')]).toEqual([302, 410]);
    await everywhere('proof?qr');
    await everywhere('proof?qr');
    await expect
      .poll(async () => (await apiOf(0).getClicks({ code: 'proof' })).period, { timeout: 30_000 })
      .toMatchObject({ clicks: 6, scans: 6 });
    await expectTotal('ticket', 1);
    await expect
      .poll(async () => metric(cluster.node(2), 'shortlink_node_visits_ignored_total'), { timeout: 30_000 })
      .toBe(4);
  },
);
