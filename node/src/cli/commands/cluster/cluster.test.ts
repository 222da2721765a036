// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { runCli } from '../../testing/fake-io.ts';
import { apiWithBodies } from '../../testing/test-api.ts';

function node(id: string, name: string, api = '127.0.0.1:1') {
  return {
    id,
    name,
    zone: 'z',
    state: 'active',
    addresses: { peer: `${name}:8083`, redirect: 'r:1', api, grpc: 'g:1' },
  };
}

const voter = (id: number, nodeId: string) => ({ id, nodeId, role: 'voter' });

function cluster(...nodes: ReturnType<typeof node>[]) {
  const replicas = nodes.map((one, i) => voter(i + 1, one.id));
  return {
    clusterId: 'c',
    self: { nodeId: nodes.at(-1)?.id },
    metaLeaderNodeId: null,
    hasBackupStore: true,
    audit: { problem: null },
    health: { status: 'healthy', problems: [] },
    nodes,
    meta: replicas,
    shards: [{ id: 1, leaderNodeId: 'bb', replicas }],
  };
}

const both = cluster(node('aa', 'a'), node('bb', 'b'));

describe('info', () => {
  test('shows leaders and replica placement', async () => {
    const api = await apiWithBodies(both);
    const { out } = await runCli(['info', '--api', api.url]);
    expect(out).toMatch(/^b +bb +z +active +2 +1 /m);
    expect(out).toMatch(/^1 +b +a, b$/m);
  });

  test.each([
    [null, 'UNREACHABLE'],
    ['ALIVE', 'UNREACHABLE'],
    ['DOWN', 'DOWN'],
  ])('shows a disconnected node with the liveness %s as %s', async (liveness, shown) => {
    const nodes = [{ ...node('aa', 'a'), liveness, isReachable: false }, node('bb', 'b')];
    const api = await apiWithBodies({ ...both, self: { name: 'b' }, nodes });
    const { out, err, exitCode } = await runCli(['info', '--api', api.url]);
    expect(out).toMatch(new RegExp(`^a +aa +z +active ${shown} +2 `, 'm'));
    expect({ err, exitCode }).toEqual({ err: 'shortlink: warning: b cannot reach a', exitCode: 0 });
  });

  test('before the cluster has formed, reports what the node is waiting for', async () => {
    const api = await apiWithBodies({ clusterId: null, self: { waitingFor: 'node c of cluster.initialNodes' } });
    const result = await runCli(['info', '--api', api.url]);
    expect(result.exitCode).toBe(5);
    expect(result.err).toContain('node c of cluster.initialNodes');
  });
});

describe('ping', () => {
  test('reports the nodes that do not respond', async () => {
    const [api, down] = [await apiWithBodies(both), await apiWithBodies(both)];
    down.close();
    const [first, second] = [api, down].map((one) => one.url.slice('http://'.length));
    const other = await apiWithBodies(cluster(node('aa', 'a', first), node('bb', 'b', second)));
    const result = await runCli(['ping', '--api', other.url]);
    expect(result.exitCode).toBe(5);
    expect(result.err).toContain('no response from b');
    expect(result.out).toMatch(/^a +http\S+ +\d+\.\d$/m);
  });
});

describe('remove-node', () => {
  test('accepts a name, starts the removal and waits until the node is gone', async () => {
    const api = await apiWithBodies(both, {}, both, cluster(node('bb', 'b')));
    const result = await runCli(['remove-node', 'a', '--api', api.url]);
    expect(result).toMatchObject({ exitCode: 0, out: 'a is removed' });
    expect(api.seen.map((one) => `${one.method} ${one.url}`)).toEqual([
      'GET /api/v1/cluster',
      'POST /api/v1/admin/nodes/aa:remove',
      'GET /api/v1/cluster',
      'GET /api/v1/cluster',
    ]);
  });

  test('polls other nodes, because the removed node may never learn of its removal', async () => {
    const other = await apiWithBodies(cluster(node('bb', 'b')));
    const second = other.url.slice('http://'.length);
    const removed = await apiWithBodies(cluster(node('bb', 'b', second), node('aa', 'a')));
    const result = await runCli(['remove-node', 'a', '--api', removed.url, '--timeout', '10s']);
    expect(result).toMatchObject({ exitCode: 0, out: 'a is removed' });
  });

  test('on timeout, reports how many replicas remain on the node', { tags: ['slow'] }, async () => {
    const api = await apiWithBodies(both, {}, both);
    const result = await runCli(['remove-node', 'aa', '--timeout', '2000', '--api', api.url]);
    expect(result.exitCode).toBe(5);
    expect(result.err).toContain('a still has 2 replicas');
  });

  test('with --cancel, cancels a removal', async () => {
    const api = await apiWithBodies(both, {});
    const result = await runCli(['remove-node', 'a', '--cancel', '--api', api.url]);
    expect(result).toMatchObject({ exitCode: 0, out: 'a stays' });
    expect(api.seen[1]?.url).toBe('/api/v1/admin/nodes/aa:cancelRemove');
  });

  test('lists the existing nodes if the name is unknown', async () => {
    const api = await apiWithBodies(both);
    const result = await runCli(['remove-node', 'x', '--api', api.url]);
    expect(result.exitCode).toBe(3);
    expect(result.err).toContain('the cluster has a, b');
  });
});

test("transfer resolves a node name to the node's ID", async () => {
  const api = await apiWithBodies(both, {});
  expect(await runCli(['shard', 'transfer', '1', 'b', '--api', api.url])).toMatchObject({ exitCode: 0 });
  expect(api.seen[1]).toMatchObject({ url: '/api/v1/admin/shards/1:transfer', body: { toNodeId: 'bb' } });
});

test("add-node prints the new node's configuration, in which cluster.join lists all members", async () => {
  const api = await apiWithBodies(both);
  const result = await runCli(['add-node', '--name', 'n', '--peer-address', 'n.x:8083', '--api', api.url]);
  expect(parse(result.out)).toMatchObject({
    node: { name: 'n' },
    peer: { advertise: 'n.x:8083' },
    cluster: { join: ['a:8083', 'b:8083'] },
  });
});
