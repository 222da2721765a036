// SPDX-License-Identifier: Apache-2.0
// Tests the procedures in docs/operations/regions.md on real nodes. REGION_PARTITION_S sets the duration of the network
// partition.
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { connect } from '../../client/src/index.ts';
import type { Api } from '../../client/src/index.ts';
import { AuditedData, auditSettings } from '../harness/audited-data.ts';
import { cli } from '../harness/command-line.ts';
import { createLink, follow } from '../harness/links-api.ts';
import { ManagedData } from '../harness/managed-data.ts';
import { metric } from '../harness/metric.ts';
import { freeBasePort } from '../harness/ports.ts';
import { RegionNetwork } from '../harness/region-network.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { userAgents } from '../harness/user-agents.ts';
import { eventually } from '../harness/wait.ts';

const url = 'https://example.com/';
const token = 'admin-test-token';
const partitionMs = 1000 * Number(process.env['REGION_PARTITION_S'] ?? 70);
/** How long a node keeps accepting an API key that it cannot revalidate, plus a safety margin. */
const keyGraceMs = 65_000;
const pollOptions = { timeout: 60_000, interval: 500 };
const regionOf = ({ index }: TestNode): string => (index < 3 ? 'eu' : 'us');

function apiOf(node: TestNode, bearer?: string): Api.Methods {
  return connect({ nodes: [node.api], token: bearer, timeoutMs: 30_000 }).api;
}

function clientOf(node: TestNode): ReturnType<typeof connect> {
  return connect({ nodes: [node.api], token, timeoutMs: 30_000 });
}

function homeOf({ shards }: Api.Cluster, code: string): string | undefined {
  return shards.findLast(({ start }) => start <= Buffer.from(code).toString('hex'))?.home;
}

/** Salvages the region `us` as documented, and starts the new cluster. */
async function salvage(cluster: TestCluster, tokenFile?: string): Promise<TestCluster> {
  const { exitCode, out, err } = await cli(
    { nodes: [cluster.node(3)] },
    'cluster',
    'salvage',
    '--lost',
    'node0,node1,node2',
    ...(tokenFile === undefined ? [] : ['--token', token]),
  );
  expect({ exitCode, out, err }).toMatchObject({
    exitCode: 0,
    out: expect.stringMatching(/^\d+ +node[3-5] .* later writes$/m),
  });
  const [data, basePort] = [join(cluster.data, 'new'), await freeBasePort(1)];
  const words = (/^shortlink (.*)$/m.exec(out)?.[1] ?? '').replace('DIR', data).split(' ');
  const set = tokenFile === undefined ? [] : ['--set', `auth.adminTokenFile=${tokenFile}`];
  expect(await cli(cluster, ...words, ...set, '--nodes', '1', '--base-port', String(basePort))).toMatchObject({
    exitCode: 0,
  });
  return TestCluster.open({ data, basePort, nodes: 1 });
}

it(
  'a read-only region serves reads, and can be used to salvage the cluster if the home region is lost',
  { tags: ['smoke'], timeout: 300_000 },
  async () => {
    await using cluster = await TestCluster.start({ nodes: 4, regions: 'eu:3,us:1', regionDelayMs: 80 });
    await eventually('ready', () => /^ready$/m.test(cluster.output));
    const [eu, us] = [cluster.node(0), cluster.node(3)];
    expect((await cli(cluster, 'region', 'list')).out).toMatch(/^eu +home +node\d, .*\nus +readers +node3 +1\b/m);
    expect(await cli(cluster, 'region', 'set', '--homes', 'eu,us')).toMatchObject({
      exitCode: 4,
      err: expect.stringContaining('region us has too few nodes to be a home: it has 1, and needs 3'),
    });

    const { code: cold } = await apiOf(us).createLink({ body: { url } });
    expect(await cli(cluster, 'shard', 'upload', '--all', '--wait')).toMatchObject({ exitCode: 0 });
    const regionsOfCopies = async () => {
      const { nodes, ring } = await apiOf(eu).getCluster();
      const holders = nodes.filter(({ id }) => ring?.nodes.find((one) => one.id === id)?.chunksHeld === 1);
      return holders.map(({ region }) => region).sort();
    };
    await expect.poll(regionsOfCopies, pollOptions).toEqual(['eu', 'eu', 'us']);
    expect(await follow(us, cold)).toMatchObject({ location: url, isStale: false });
    await apiOf(eu).updateLink({ code: cold, body: { url: `${url}new` } });
    expect(await follow(us, cold)).toMatchObject({ location: `${url}new`, isStale: false });
    expect((await follow(us, 'missing')).status).toBe(404);
    expect(await metric(await cluster.leader(), 'shortlink_node_readers_responding{')).toBe(1);
    await addAttentionEntries(us);
    await expectAttentionEntries(eu);

    const tooMany = await createLink(eu, { url }, { 'x-shortlink-ack': '5' });
    expect(await tooMany.text()).toContain('no shard has more than 4 replicas');

    await us.kill();
    const { code: missed } = await apiOf(eu).createLink({ body: { url } });
    await expect
      .poll(async () => (await apiOf(eu).getCluster()).regions?.list[1]?.maxLagMs, pollOptions)
      .toBeGreaterThan(0);
    const unconfirmed = await cli(cluster, 'link', 'create', url, '--code', 'once', '--ack', 'all', '--timeout', '3s');
    const [, advice = ''] = /add: (--idempotency-key .*)$/m.exec(unconfirmed.err) ?? [];
    expect([unconfirmed.exitCode, advice]).toEqual([5, expect.stringContaining('--idempotency-key')]);
    expect((await cli(cluster, 'link', 'create', url, '--code', 'once', ...advice.split(' '))).exitCode).toBe(0);
    us.start({ SHORTLINK_NODE_REGION: 'eu' });
    await expect.poll(async () => (await us.health())?.waitingFor, pollOptions).toContain('is a member of region us');
    await us.terminate();
    await us.startUntilReady();
    const { code: last } = await apiOf(eu).createLink({ body: { url }, ack: 4 });

    for (const node of cluster.nodes.slice(0, 3)) await node.kill();
    await expect.poll(async () => follow(us, missed), pollOptions).toMatchObject({ location: url, isStale: true });
    expect((await fetch(`${us.ops}/readyz?allow=stale`)).status).toBe(200);
    await expect
      .poll(async () => (await cli({ nodes: [us] }, 'region', 'list')).out, pollOptions)
      .toMatch(/^eu .* unreachable/m);
    await us.kill();
    us.start();
    await expect
      .poll(async () => follow(us, cold), pollOptions)
      .toMatchObject({ location: `${url}new`, isStale: true });
    await us.kill();
    us.start({ SHORTLINK_REDIRECT_STALE_MAX_MS: '1000' });
    await expect.poll(async () => (await follow(us, missed)).status, pollOptions).toBe(503);
    expect((await fetch(`${us.ops}/readyz?allow=stale`)).status).toBe(503);

    await using rebuilt = await salvage(cluster);
    expect(await follow(rebuilt.node(0), last)).toMatchObject({ location: url, isStale: false });
    expect(await follow(rebuilt.node(0), cold)).toMatchObject({ location: `${url}new` });
    expect((await apiOf(rebuilt.node(0)).getCluster()).regions).toBeNull();
    await expectAttentionEntries(rebuilt.node(0));
  },
);

it(
  'a home region can be added and removed under load, and each link is created in the caller’s region',
  { timeout: 400_000 },
  async () => {
    await using cluster = await TestCluster.start({
      nodes: 6,
      regions: 'eu:3,us:3',
      regionDelayMs: 80,
      set: auditSettings,
    });
    const [eu, us] = [cluster.node(0), cluster.node(3)];
    using audited = await AuditedData.write(apiOf(eu), async () => cli(cluster, 'shard', 'upload', '--all', '--wait'));
    const created: string[] = [];
    const stop = new AbortController();
    const writer = (async () => {
      for (const api = apiOf(eu); !stop.signal.aborted; await sleep(100))
        created.push((await api.createLink({ body: { url } })).code);
    })();
    expect(await cli(cluster, 'region', 'set', '--homes', 'eu, us', '--wait')).toMatchObject({ exitCode: 0 });

    const map = await apiOf(us).getCluster();
    for (const node of [eu, us])
      for (let i = 0; i < 5; i++) {
        const printed = await cli({ nodes: [node] }, 'link', 'create', url, '--output', 'json');
        const links = [JSON.parse(printed.out), await (await createLink(node, { url })).json()] as Api.Link[];
        links.push(await apiOf(node).createLink({ body: { url } }));
        expect(links.map(({ code }) => homeOf(map, code))).toEqual(links.map(() => regionOf(node)));
      }
    const near = (await fetch(`${us.api}/api/v1/cluster`)).headers.get('x-shortlink-near') ?? '';
    const request = { body: { url }, idempotencyKey: 'once', near };
    const [first, retry] = await Promise.all([apiOf(us).createLink(request), apiOf(eu).createLink(request)]);
    expect([retry, homeOf(map, first.code)]).toEqual([first, 'us']);

    await audited.expectStored(apiOf(us));

    const [low] = map.shards;
    expect(await cli(cluster, 'shard', 'home', String(low?.id), 'us', '--wait')).toMatchObject({ exitCode: 0 });
    expect(await cli(cluster, 'region', 'set', '--homes', 'eu', '--wait')).toMatchObject({ exitCode: 0 });
    await cluster.node(5).kill();
    for (const node of cluster.nodes.slice(3))
      expect(await cli({ nodes: [eu] }, 'remove-node', node.name)).toMatchObject({ exitCode: 0 });
    await expect.poll(async () => (await cluster.node(4).health())?.waitingFor, pollOptions).toContain('was removed');
    stop.abort();
    await writer;
    for (const code of created) expect(await follow(eu, code)).toMatchObject({ location: url, isStale: false });
    expect((await apiOf(eu).getCluster()).regions?.list).toMatchObject([{ name: 'eu', nodes: 3, readers: 0 }]);
    await audited.expectStored(apiOf(eu));
  },
);

it(
  'if two home regions are partitioned from each other, both keep serving authenticated requests',
  { timeout: partitionMs + 400_000 },
  async () => {
    const data = mkdtempSync(join(tmpdir(), 'shortlink-regions-'));
    writeFileSync(join(data, 'token'), token);
    const set = [`auth.adminTokenFile=${data}/token`];
    await using cluster = await TestCluster.start({
      nodes: 6,
      regions: 'eu:3,us:3',
      shards: 2,
      data,
      set,
      isDetached: true,
    });
    const admin = ['--token', token];
    expect(await cli(cluster, 'region', 'set', '--homes', 'eu,us', '--wait', ...admin)).toMatchObject({ exitCode: 0 });
    const [eu, us] = [apiOf(cluster.node(0), token), apiOf(cluster.node(3), token)];
    const map = await eu.getCluster();
    const managed = await ManagedData.write(cluster.node(0), token, ['', 'us']);
    await managed.expectStored(cluster.node(0));
    using network = await RegionNetwork.insert(cluster, map.nodes, 80);
    const codes = {
      eu: (await eu.createLink({ body: { url } })).code,
      us: (await us.createLink({ body: { url } })).code,
    };
    expect([homeOf(map, codes.eu), homeOf(map, codes.us)]).toEqual(['eu', 'us']);
    const key = (await eu.createApiKey({ body: { name: 'ann', role: 'member' } })).token;
    const keyStatus = async (node: TestNode): Promise<number> =>
      (await createLink(node, { url }, { authorization: `Bearer ${key}` })).status;
    const withKey = [cluster.node(0), cluster.node(3)];
    await eu.putCache({ cache: 'sessions', body: {} });
    // A new cache is unavailable until its owner has claimed it.
    const cache = clientOf(cluster.node(3)).cache('sessions');
    await expect.poll(async () => cache.set('key', 'value').then(() => true), pollOptions).toBe(true);
    for (const node of withKey) expect(await keyStatus(node)).toBe(201);
    await sleep(2000);

    network.partition();
    const startMs = performance.now();
    await sleep(2000);
    expect(await Promise.all(withKey.map(keyStatus))).toEqual([201, 201]);
    let rounds = 0;
    for (; performance.now() - startMs < partitionMs; rounds++) {
      const work = cluster.nodes.map(async (node) => {
        const [own, foreign] = regionOf(node) === 'eu' ? [codes.eu, codes.us] : [codes.us, codes.eu];
        const api = apiOf(node, token);
        expect(homeOf(map, (await api.createLink({ body: { url } })).code)).toBe(regionOf(node));
        await api.updateLink({ code: own, body: { title: `round ${rounds}` } });
        expect(await visitAsBrowser(node, own)).toEqual({ location: url, isStale: false });
        expect(await visitAsBrowser(node, foreign)).toEqual({ location: url, isStale: true });
        expect(await node.isReady()).toBe(true);
      });
      await Promise.all([...work, sleep(5000)]);
    }
    if (partitionMs > keyGraceMs)
      expect((await Promise.all(withKey.map(keyStatus))).toSorted((a, b) => a - b)).toEqual([201, 503]);
    expect((await us.getCluster()).ring).toBeNull();
    expect(await Promise.all(withKey.map(cacheStatus))).toEqual([200, 503]);
    await expectRoomsWithinRegions(cluster);

    network.heal();
    for (const code of Object.values(codes))
      for (const api of [eu, us])
        await expect.poll(async () => (await api.getClicks({ code })).total, pollOptions).toBe(6 * rounds);
    for (const node of cluster.nodes) {
      await expect.poll(async () => keyStatus(node), pollOptions).toBe(201);
      for (const code of Object.values(codes))
        await expect.poll(async () => (await follow(node, code)).isStale, pollOptions).toBe(false);
      await expect.poll(async () => cacheStatus(node), pollOptions).toBe(200);
    }

    for (const node of cluster.nodes.slice(0, 3)) await node.kill();
    await using rebuilt = await salvage(cluster, join(data, 'token'));
    for (const code of Object.values(codes))
      expect(await apiOf(rebuilt.node(0), token).getLink({ code })).toMatchObject({ title: `round ${rounds - 1}` });
    await managed.expectStored(rebuilt.node(0), ['', 'us']);
  },
);

/** Stores each kind of record of Needs attention. The entries of `dismissed` and `scanned` must stay hidden. */
async function addAttentionEntries(node: TestNode): Promise<void> {
  const api = apiOf(node);
  await api.createLinks({ body: { links: ['flyer', 'dead', 'dismissed'].map((code) => ({ code, url })) } });
  await api.updateLink({ code: 'flyer', body: { disabled: true } });
  for (let i = 0; i < 3; i++) for (const code of ['misprint', 'scanned']) await visitAsBrowser(node, code);
  await visitAsBrowser(node, 'flyer');
  await api.dismissAttention({ body: { kind: 'unknownCode', code: 'scanned', permanent: true } });
  await api.reportLinkChecks({ body: { links: ['dead', 'dismissed'].map((code) => ({ code, deadUrls: [url] })) } });
  await api.dismissAttention({ body: { kind: 'deadDestination', code: 'dismissed' } });
}

async function expectAttentionEntries(node: TestNode): Promise<void> {
  const listed = async (): Promise<string[]> =>
    (await apiOf(node).listAttention({ view: 'all' })).entries.map(({ visitors, code }) => `${visitors} ${code}`);
  await expect.poll(listed, pollOptions).toEqual(['3 misprint', '1 flyer', '0 dead']);
}

async function cacheStatus({ api }: TestNode): Promise<number> {
  const response = await fetch(`${api}/api/v1/caches/sessions/keys/key`, {
    headers: { authorization: `Bearer ${token}` },
  });
  await response.arrayBuffer();
  return response.status;
}

async function expectRoomsWithinRegions(cluster: TestCluster): Promise<void> {
  const roomAt = (index: number) => clientOf(cluster.node(index)).room<string>('lobby');
  const signal = AbortSignal.timeout(pollOptions.timeout);
  const firstMessageAt = async (index: number): Promise<string | undefined> => {
    for await (const event of roomAt(index).events({ signal })) if (event.type === 'message') return event.value;
    return undefined;
  };
  const received = Promise.all([firstMessageAt(0), firstMessageAt(3)]);
  for (const index of [1, 4])
    await expect
      .poll(async () => roomAt(index).members(), pollOptions)
      .toMatchObject({ subscribers: 1, isComplete: false });
  expect([await roomAt(1).publish('eu'), await roomAt(4).publish('us')]).toEqual([1, 1]);
  expect(await received).toEqual(['eu', 'us']);
}

/** Visits a link with a browser's user agent, because visits from other clients do not count as clicks. */
async function visitAsBrowser(node: TestNode, code: string) {
  const response = await fetch(`${node.redirect}/${code}`, {
    redirect: 'manual',
    headers: { 'user-agent': userAgents.iPhone },
  });
  await response.arrayBuffer();
  return { location: response.headers.get('location'), isStale: response.headers.has('age') };
}
