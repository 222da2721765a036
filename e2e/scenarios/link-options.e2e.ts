// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hasOpenssl, makePair } from '@shortlink/common/testing/certificates.ts';
import { expect, it } from 'vitest';
import { connect } from '../../client/src/index.ts';
import { checkpointed } from '../harness/checkpointed.ts';
import { cli, withoutAuthentication } from '../harness/command-line.ts';
import { countryFile } from '../harness/country-file.ts';
import { follow, visit, visitWithRetry } from '../harness/links-api.ts';
import { metric } from '../harness/metric.ts';
import { findNginx, startNginx } from '../harness/nginx.ts';
import { directoryStore } from '../harness/object-stores.ts';
import { freeBasePort } from '../harness/ports.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { eventually } from '../harness/wait.ts';

const url = 'https://example.com/secret';
const expiredUrl = 'https://example.com/over';
const linksAt = ({ api }: TestNode) => connect({ nodes: [api], timeoutMs: 60_000 }).links;

async function run(cluster: TestCluster, ...args: readonly string[]): Promise<string> {
  const ran = await cli(cluster, ...args);
  expect(ran, ran.err).toMatchObject({ exitCode: 0 });
  return ran.out + ran.err;
}

async function submit({ redirect }: TestNode, code: string, password: string): Promise<string | number> {
  const body = new URLSearchParams({ password });
  const response = await fetch(`${redirect}/${code}`, { method: 'POST', body, redirect: 'manual' });
  return response.headers.get('location') ?? response.status;
}

/** Returns how many of 100 simultaneous visitors are redirected. */
async function admitted(nodes: readonly TestNode[], code: string): Promise<number> {
  const visitors = nodes.flatMap((node) => Array.from({ length: Math.ceil(100 / nodes.length) }, () => node));
  const results = await Promise.all(visitors.map(async (node) => visit(node, code).catch(() => undefined)));
  return results.filter((result) => result?.location === url).length;
}

async function expectOptions(cluster: TestCluster): Promise<void> {
  for (const node of cluster.nodes) {
    const statuses = [];
    for (const code of ['a-once', 'z-seven', 'early', 'locked', 'purged'])
      statuses.push((await visitWithRetry(node, code)).status);
    expect(statuses).toEqual([410, 410, 404, 200, 410]);
    expect([await submit(node, 'locked', 'wrong'), await submit(node, 'locked', 'sésame')]).toEqual([403, url]);
    expect((await visit(node, 'ended')).location).toBe(expiredUrl);
    expect([(await visit(node, 'mailed')).status, await submit(node, 'mailed', '')]).toEqual([200, url]);
    expect((await visitWithRetry(node, 'template/a')).location).toBe(`${url}?q=a`);
  }
}

it('link options, visit counts and purges survive an upload to chunks, a shard split, kill -9 and a restore', async () => {
  await using store = directoryStore();
  using directory = mkdtempDisposableSync(join(tmpdir(), 'shortlink-options-'));
  const set = [
    `objectStore.url=${store.url}`,
    'chunks.checkpointEveryMs=1000',
    'expiry.collectIntervalMs=200',
    'clicks.enabled=false',
  ];
  await using lost = await TestCluster.start({ nodes: 3, shards: 1, set });
  const links = linksAt(lost.node(0));
  await run(lost, 'link', 'create', url, '--code', 'locked', '--password', 'sésame');
  await run(lost, 'link', 'create', url, '--code', 'a-once', '--max-visits', '1', '--no-confirm-visit');
  await run(lost, 'link', 'create', url, '--code', 'mailed', '--confirm-visit');
  await links.create({ url, code: 'template', urlTemplate: `${url}?q={1}` });
  await links.create({ url, code: 'z-seven', maxVisits: 7, confirmVisit: false });
  await links.create({ url, code: 'early', validFrom: '2090-01-01T00:00:00Z' });
  await links.create({ url, code: 'purged' });
  const soon = new Date(Date.now() + 4000).toISOString();
  await links.create({ url, code: 'ended', expiresAt: soon, expiredUrl });
  await links.create({ url, code: 'started', validFrom: soon });
  await eventually('the link to become valid', async () => (await visit(lost.node(1), 'started')).location === url);
  await eventually('the expired link to be garbage-collected', async () => {
    const [expired, created] = await links.history('ended');
    return expired?.revision !== created?.revision && created !== undefined;
  });
  expect(await admitted(lost.nodes, 'a-once')).toBe(1);
  for (const node of lost.nodes) expect((await visit(node, 'z-seven')).location).toBe(url);
  await run(lost, 'shard', 'upload', '--all', '--wait');
  for (const node of lost.nodes) expect((await visit(node, 'purged')).location).toBe(url);
  expect(await run(lost, 'link', 'purge', 'purged')).toMatch(/object store keeps its data until 20/);
  for (const node of lost.nodes) expect((await visit(node, 'purged')).status).toBe(410);
  await run(lost, 'shard', 'split', '1', '--at', 'm', '--force', '--wait');
  expect(await admitted(lost.nodes, 'z-seven')).toBe(4);
  await expectOptions(lost);

  await checkpointed(lost, 2);
  for (const node of lost.nodes) await node.kill();
  const { basePort } = lost;
  const data = join(directory.path, 'new');
  const rebuild = ['cluster', 'rebuild', '--from', store.url, '--data', data, '--base-port', `${basePort}`];
  expect(await run(lost, ...rebuild, ...withoutAuthentication, ...set.flatMap((one) => ['--set', one]))).toContain(
    'used up work again',
  );
  await using cluster = await TestCluster.open({ data, basePort, nodes: 3 });
  await expectOptions(cluster);
}, 240_000);

it('link options, visit counts and purges survive a Raft snapshot, a salvage and a restore from a backup', async () => {
  await using store = directoryStore();
  await using backups = directoryStore();
  const buckets = [`objectStore.url=${store.url}`, `backup.url=${backups.url}`, 'backup.intervalMs=0'];
  await using lost = await TestCluster.start({ nodes: 3, shards: 1, set: [...buckets, 'raft.compactEntries=20'] });
  const survivor = lost.node(2);
  const { links, api } = connect({ nodes: [lost.node(0).api], timeoutMs: 60_000 });
  await links.create({ url, code: 'purged', title: 'confidential' });
  const matches = async (): Promise<number> => (await api.searchLinks({ q: 'confidential' })).links.length;
  await eventually('the link to be indexed', async () => (await matches()) === 1);
  await survivor.kill();
  await links.create({ url, code: 'locked', password: 'sésame' });
  await links.create({ url, code: 'mailed', confirmVisit: true });
  await links.create({ url, code: 'template', urlTemplate: `${url}?q={1}` });
  await links.create({ url, code: 'early', validFrom: '2090-01-01T00:00:00Z' });
  await links.create({ url, code: 'ended', maxVisits: 1, confirmVisit: false, expiredUrl });
  for (const code of ['a-once', 'z-seven']) await links.create({ url, code, maxVisits: 1, confirmVisit: false });
  for (const code of ['a-once', 'z-seven', 'ended', 'purged'])
    expect((await visitWithRetry(lost.node(0), code)).location).toBe(url);
  expect(await run(lost, 'link', 'purge', 'purged')).toMatch(/Backups keep its data until 20/);
  await eventually('the link to be removed from the search index', async () => (await matches()) === 0);
  for (let i = 0; i < 200; i++) await links.create({ url });
  await survivor.startUntilReady();
  await eventually(
    'a snapshot',
    async () => (await metric(survivor, 'shortlink_node_raft_snapshot_received_bytes_total')) > 0,
  );
  await expectOptions(lost);
  await run(lost, 'backup', 'create', 'all', '--wait');
  await links.create({ url, code: 'late', maxVisits: 1, confirmVisit: false });
  expect((await visit(survivor, 'late')).location).toBe(url);
  expect((await visit(survivor, 'late')).status).toBe(410);
  for (const node of [lost.node(0), lost.node(1)]) await node.kill();

  const salvage = await run(lost, 'cluster', 'salvage', '--lost', 'node0', 'node1');
  expect(salvage).toContain('used up work again');
  await survivor.kill();
  const salvaged = /^shortlink cluster rebuild (.*)$/m.exec(salvage)?.[1]?.replace(' --data DIR', '').split(' ');
  // Without --exact, the restore of the backup would find the later link in the object store.
  for (const [source = [], lateStatus] of [
    [salvaged, 410],
    [['--from', backups.url, '--backup', 'all', '--exact'], 404],
  ] as const) {
    const place = { data: join(lost.data, `new-${lateStatus}`), basePort: await freeBasePort(1), nodes: 1 };
    const flags = ['--data', place.data, '--nodes', '1', '--base-port', `${place.basePort}`];
    expect(await run(lost, 'cluster', 'rebuild', ...source, ...flags, ...withoutAuthentication)).toContain(
      'used up work again',
    );
    await using cluster = await TestCluster.open(place);
    await expectOptions(cluster);
    expect((await visit(cluster.node(0), 'late')).status).toBe(lateStatus);
  }
}, 240_000);

it(
  'visit limits survive a leader crash, and a node without a quorum still enforces limits and passwords',
  { tags: ['smoke'] },
  async () => {
    await using cluster = await TestCluster.start({ nodes: 3, shards: 1 });
    const links = linksAt(cluster.node(0));
    await links.create({ url, code: 'limited', maxVisits: 150, confirmVisit: false });
    await links.create({ url, code: 'once', maxVisits: 1, confirmVisit: false });
    await links.create({ url, code: 'locked', password: 'p' });
    await links.create({ url, code: 'query', forwardQuery: true });
    const leader = await cluster.leader();
    const [survivor = leader, other = leader] = cluster.nodes.filter((node) => node !== leader);
    let redirects = await admitted(cluster.nodes, 'limited');
    const [duringFailover] = await Promise.all([admitted([survivor, other], 'limited'), leader.kill()]);
    redirects += duringFailover;
    while ((await visitWithRetry(survivor, 'limited')).status !== 410) redirects++;
    expect(redirects).toBeLessThanOrEqual(150);

    await other.kill();
    await eventually('a stale redirect', async () => (await follow(survivor, 'query')).isStale);
    expect((await visit(survivor, 'query?a=1')).location).toBe(`${url}?a=1`);
    expect([(await visit(survivor, 'once')).status, (await visit(survivor, 'locked')).status]).toEqual([503, 200]);
    expect([await submit(survivor, 'locked', 'q'), await submit(survivor, 'locked', 'p')]).toEqual([403, url]);
    await other.startUntilReady();
    expect((await visitWithRetry(other, 'once')).location).toBe(url);
  },
);

it('link passwords, country rules and the rate limit on unknown codes work behind nginx', async ({ skip }) => {
  const nginx = await findNginx();
  if ('why' in nginx || !hasOpenssl()) return skip('nginx and openssl are required');
  using directory = mkdtempDisposableSync(join(tmpdir(), 'shortlink-options-'));
  makePair(directory.path, 'shortlink');
  writeFileSync(join(directory.path, 'countries'), countryFile({ '192.0.2.0/24': 'CH' }));
  const set = [
    `redirect.countryFile=${directory.path}/countries`,
    'redirect.trustedProxies=127.0.0.1',
    'redirect.missesPerMinute=1',
  ];
  await using cluster = await TestCluster.start({ nodes: 3, shards: 1, set });
  await using proxy = await startNginx(nginx.path, { folder: directory.path, basePort: cluster.basePort, prefix: '' });
  const send = async (path: string, client: string, body?: string): Promise<string | number | undefined> => {
    const headers = { host: 'go.example.com', 'x-forwarded-for': client };
    const method = body === undefined ? 'GET' : 'POST';
    const sent = request(proxy.url + path, { method, headers, servername: '', rejectUnauthorized: false }).end(body);
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    return response.resume().headers.location ?? response.statusCode;
  };
  await run(cluster, 'link', 'create', url, '--code', 'a', '--password', 'p', '--rule', `country=ch ${url}/ch`);
  expect(await send('/a', '192.0.2.1')).toBe(200);
  expect(await send('/a', '192.0.2.1', 'password=p')).toBe(`${url}/ch`);
  expect(await send('/a', '198.51.100.1', 'password=p')).toBe(url);
  await eventually('the client to be rate-limited', async () => (await send('/unknown', '192.0.2.1')) === 429);
  expect(await send('/a', '198.51.100.1')).toBe(200);
});
