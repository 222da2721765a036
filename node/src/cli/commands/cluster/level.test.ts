// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import { runCli } from '../../testing/fake-io.ts';
import { apiWithBodies } from '../../testing/test-api.ts';

const addresses = { peer: 'p:1', redirect: 'r:1', api: 'a:1', grpc: 'g:1' };
const level = {
  current: 1,
  possible: 1,
  possibleForMs: 0,
  newest: 2,
  behind: [
    { nodeId: 'aa', level: 1 },
    { nodeId: 'bb', level: null },
  ],
};
const cluster = {
  clusterId: 'c',
  self: { nodeId: 'aa' },
  metaLeaderNodeId: 'aa',
  nodes: ['a', 'b'].map((name) => ({ id: name + name, name, zone: '', weight: 100, state: 'active', addresses })),
  meta: [],
  shards: [],
  ring: { epoch: 1, operatorEpoch: 0, brake: null, nodes: [], chunks: {}, lastChange: null, events: [], level },
};

describe('level', () => {
  test('shows the feature level, and names the nodes that do not support the next level', async () => {
    const api = await apiWithBodies(cluster);
    const { out, exitCode } = await runCli(['level', '--api', api.url]);
    expect(exitCode).toBe(0);
    expect(out).toMatch(/^level +1$/m);
    expect(out).toMatch(/^raised by +the nodes, or --raise$/m);
    expect(out).toMatch(/^nodes that do not support it +a \(1\), b \(not responding\)$/m);
  });

  test('with --raise, raises the feature level and then prints it', async () => {
    const api = await apiWithBodies({}, cluster);
    const { out, exitCode } = await runCli(['level', '--raise', '2', '--output', 'json', '--api', api.url]);
    expect(exitCode).toBe(0);
    expect(api.seen[0]).toMatchObject({ method: 'POST', url: '/api/v1/admin/level:raise', body: { level: 2 } });
    expect(JSON.parse(out)).toEqual(level);
  });
});
