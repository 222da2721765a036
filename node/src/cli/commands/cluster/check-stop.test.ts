// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { runCli } from '../../testing/fake-io.ts';
import { apiWithBodies } from '../../testing/test-api.ts';

/** The status of a node that reports no connections and cannot split shards, as in the first releases. */
function statusOf(self: string, api: string, ids = ['a', 'b', 'c']) {
  return {
    clusterId: 'cluster',
    epoch: 1,
    self: { nodeId: self },
    nodes: ids.map((id) => ({ id, name: id, liveness: 'ALIVE', addresses: { api } })),
    meta: ids.map((nodeId) => ({ nodeId, role: 'voter' })),
    shards: [],
    replicas: [{ shard: 0, commitIndex: 5000, appliedIndex: 5000, healthy: true }],
    ring: { level: null },
  };
}

/** Runs the command against node b. Every advertised address leads to node c, whose statuses have these changes. */
async function check(line: string, ...changes: readonly object[]) {
  const c = await apiWithBodies(...changes.map((change) => ({ ...statusOf('c', ''), ...change })));
  const b = await apiWithBodies(statusOf('b', new URL(c.url).host));
  return runCli(['check-stop', ...line.split(' '), '--api', b.url]);
}

const lagging = { replicas: [{ shard: 0, commitIndex: 1, appliedIndex: 1, healthy: true }] };

test('a node can stop if the other voters respond, even if it does not', async () => {
  expect(await check('a', {})).toMatchObject({ exitCode: 0, out: 'a can be stopped' });
  expect(await check('b', {})).toMatchObject({ exitCode: 5, out: '' });
});

test.each([
  ['b cannot reach c', { epoch: 0, nodes: [{ id: 'b', isReachable: false }] }],
  ['c is not ready', { self: { nodeId: 'c', isReady: false } }],
  ['c has yet to catch up', lagging],
  ['c reports no healthy replica', { clusterId: 'other' }],
])('fails if %s', async (cause, change) => {
  expect(await check('a', change)).toMatchObject({ exitCode: 5, err: expect.stringContaining(cause) });
});

test('fails during a split', async () => {
  const { err } = await check('a', { epoch: 2, ring: { level: { current: 4 } } }, { resharding: { id: 2 } });
  expect(err).toContain('split or merge');
});

test('--wait does not wait for an unknown node, or in a cluster that is too small', async () => {
  expect((await check('x --wait', {})).exitCode).toBe(3);
  expect((await check('b --wait', { ...statusOf('c', '', ['b', 'c']), epoch: 2 })).exitCode).toBe(4);
});

test('--wait repeats the check until it passes or the timeout expires', { tags: ['integration'] }, async () => {
  expect(await check('a --wait', lagging, {})).toMatchObject({ exitCode: 0, err: expect.stringContaining('catch up') });
  expect((await check('a --wait --timeout 300ms', lagging)).exitCode).toBe(5);
});
