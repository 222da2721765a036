// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { createLink, visit } from '../harness/links-api.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { eventually } from '../harness/wait.ts';

const url = 'https://example.com/';

async function metric(node: TestNode, name: string): Promise<number> {
  const text = await (await fetch(`${node.ops}/metrics`)).text();
  return Number(new RegExp(`^${name}(?:\\{.*\\})? (\\d+)$`, 'm').exec(text)?.[1] ?? 0);
}

async function followEverywhere(nodes: readonly TestNode[], code: string): Promise<readonly number[]> {
  return Promise.all(nodes.map(async (node) => (await visit(node, code)).status));
}

it('nodes serve redirects from memory under a read lease, and add an Age header after losing quorum', async () => {
  await using cluster = await TestCluster.start({ nodes: 3, set: ['expiry.collectIntervalMs=1000'] });
  const [first, second, last] = [cluster.node(0), cluster.node(1), cluster.node(2)];
  for (const code of ['known', 'deleted']) expect((await createLink(first, { url, code })).status).toBe(201);
  await eventually('read leases', async () => {
    const leases = cluster.nodes.map(async (node) => metric(node, 'shortlink_node_read_lease'));
    return (await Promise.all(leases)).every((lease) => lease === 1);
  });
  expect(await followEverywhere(cluster.nodes, 'known')).toEqual([302, 302, 302]);
  await followEverywhere(cluster.nodes, 'known');
  await eventually(
    'a redirect to be served under a read lease',
    async () => (await metric(last, 'shortlink_node_leased_redirects_total')) > 0,
  );
  const leased = await fetch(`${last.api}/api/v1/links/known`, { headers: { 'x-shortlink-consistency': 'lease' } });
  expect([leased.status, await leased.json()]).toMatchObject([200, { url }]);
  await fetch(`${first.api}/api/v1/links/deleted`, { method: 'DELETE' });
  expect(await followEverywhere(cluster.nodes, 'deleted')).toEqual([410, 410, 410]);

  for (const node of [first, second]) node.signal('SIGKILL');
  let age: string | null = null;
  await eventually('a stale redirect', async () => {
    const response = await fetch(`${last.redirect}/known`, { redirect: 'manual' });
    age = response.headers.get('age');
    return (
      response.status === 302 && age !== null && response.headers.get('cache-control')?.includes('no-store') === true
    );
  });
  expect(Number(age)).toBeGreaterThanOrEqual(1);
  // The node must report that it is not ready, so that traffic moves to nodes with current data (docs/adr/0037).
  expect((await fetch(`${last.ops}/readyz`)).status).toBe(503);
  expect(await followEverywhere([last], 'deleted')).toEqual([503]);
  expect(await followEverywhere([last], 'never-there')).toEqual([503]);
  const link = `${last.api}/api/v1/links/known`;
  await eventually('a rejection that names the cause', async () => {
    const rejection = await createLink(last, { url, code: 'new' });
    return rejection.status === 503 && (await rejection.text()).includes('cannot reach a quorum');
  });
  for (const consistency of ['linearizable', 'lease']) {
    const rejected = await fetch(link, { headers: { 'x-shortlink-consistency': consistency } });
    expect([rejected.status, rejected.headers.get('retry-after')]).toEqual([503, '1']);
  }
  const old = await fetch(link, { headers: { 'x-shortlink-consistency': 'stale' } });
  expect(old.status).toBe(200);
  expect(Number(old.headers.get('age'))).toBeGreaterThanOrEqual(1);
  await eventually('the metrics to count a stale redirect', async () => {
    const text = await (await fetch(`${last.ops}/metrics`)).text();
    return /^shortlink_node_redirects_total\{result="stale"\} [1-9]/m.test(text);
  });
});

it('a node without a replica serves redirects from its cache, and never an outdated one', async () => {
  await using cluster = await TestCluster.start({ nodes: 2, replicas: 1, set: ['clicks.enabled=false'] });
  expect((await createLink(cluster.node(0), { url, code: 'known' })).status).toBe(201);
  let leases: number[] = [];
  await eventually('the replica’s lease', async () => {
    leases = await Promise.all(cluster.nodes.map(async (node) => metric(node, 'shortlink_node_read_lease')));
    return leases.includes(1);
  });
  const leader = cluster.node(leases.indexOf(1));
  const gateway = cluster.node(leases.indexOf(0));
  const destination = async (): Promise<string | null> =>
    (await fetch(`${gateway.redirect}/known`, { redirect: 'manual' })).headers.get('location');
  const untilCached = async (): Promise<void> => {
    const before = await metric(gateway, 'shortlink_node_leased_redirects_total');
    await eventually('redirects from the cache', async () => {
      await destination();
      return (await metric(gateway, 'shortlink_node_leased_redirects_total')) > before;
    });
  };
  const update = async (path: string): Promise<void> => {
    const request = { method: 'PATCH', headers: { 'content-type': 'application/json' } };
    const body = JSON.stringify({ url: url + path });
    expect((await fetch(`${leader.api}/api/v1/links/known`, { ...request, body })).status).toBe(200);
  };

  await untilCached();
  await update('running');
  expect(await destination()).toBe(`${url}running`);

  await untilCached();
  gateway.signal('SIGSTOP');
  await update('frozen').finally(() => gateway.signal('SIGCONT'));
  expect(await destination()).toBe(`${url}frozen`);

  await untilCached();
  expect(await destination()).toBe(`${url}frozen`);
  await fetch(`${leader.api}/api/v1/links/known`, { method: 'DELETE' });
  expect(await followEverywhere([gateway], 'known')).toEqual([410]);
});
