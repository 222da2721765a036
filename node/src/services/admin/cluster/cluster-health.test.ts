// SPDX-License-Identifier: Apache-2.0
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, test } from 'vitest';
import { NodeProblems } from '../../../engine/cluster/node-problems.ts';
import type { RingNode } from '../../../ports/ring-report.ts';
import { healthStatus, clusterProblems } from './cluster-health.ts';

const own = { nodeId: 'a', name: 'a', problems: [], map: { nodes: ['a', 'b'].map((id) => ({ id, name: id })) } };
const held = { reason: 'ClicksHeld', message: 'full' } as const;
const other = { id: 'b', state: 'ALIVE' } as const;

test.each<[string, Partial<RingNode>, string[]]>([
  ['reports no problem', { problems: [] }, []],
  ['reports a problem', { problems: [held] }, ['ClicksHeld']],
  ['has become silent', { state: 'SUSPECT', problems: [] }, ['NodeUnknown']],
  ['died with a problem', { state: 'DOWN', problems: [{ reason: 'HistoryDiverged', message: '' }] }, ['NodeUnknown']],
  ['is missing from the report', { id: 'c', problems: [] }, ['NodeUnknown']],
  ['has not reported yet', {}, ['NodeUnknown']],
  ['reports a state of a later release', { problems: [{ reason: 'New', message: '' }] }, ['NodeUnknown']],
])('another node that %s', (_, node, reasons) => {
  const problems = clusterProblems(own, { nodes: [{ ...other, ...node }] });
  expect(problems).toMatchObject(reasons.map((reason) => ({ reason, nodes: ['b'] })));
});

test('without the meta group leader, a node still reports its own problems, and the others are unknown', () => {
  expect(clusterProblems({ ...own, problems: [held] }, undefined)).toMatchObject([
    { ...held, nodes: ['a'] },
    { reason: 'NodeUnknown', nodes: ['b'] },
  ]);
});

test('a thread that stops reporting makes its node unknown', async () => {
  const clock = new ManualClock();
  const problems = new NodeProblems({
    time: { problems: [] },
    clock,
    map: () => undefined,
    replicas: { byShard: new Map() },
    diskSpace: { of: () => undefined },
    quorumLoss: { has: () => false },
  });
  problems.report('chunk', []);
  await clock.advance(61_000);
  expect(problems.all).toEqual([{ reason: 'NodeUnknown', message: 'the chunk thread has stopped reporting' }]);
  problems.report('chunk', []);
  expect(problems.all).toEqual([]);
});

function replicaWith(isHotFull: boolean) {
  return { machine: { status: () => ({ revision: 0, timeMs: 0, stateHash: '', generations: [], isHotFull }) } };
}

test.each([
  { shards: [1], cause: 'no reachable leader' },
  { shards: [2], cause: 'disks are full' },
  { shards: [1, 2, 3], cause: 'too far behind' },
  { shards: [2, 4], cause: undefined },
])('a node is critical only if all of the shards $shards reject writes', ({ shards, cause }) => {
  const { all } = new NodeProblems({
    time: { problems: [] },
    clock: new ManualClock(),
    map: () => ({ shards: shards.map((id) => ({ id })) }),
    replicas: { byShard: new Map(shards.map((id) => [id, replicaWith(id === 3)])) },
    diskSpace: { of: (id) => (id === 2 ? 'rows' : 'streams') },
    quorumLoss: { has: (id) => id === 1 },
  });
  expect(healthStatus(all)).toBe(cause === undefined ? 'healthy' : 'critical');
  expect(all[0]?.message ?? '').toContain(cause ?? '');
});

test('a node stops reporting a leaderless meta group once it has no replica of it', () => {
  const replicas = { byShard: new Map([[0, replicaWith(false)]]) };
  const problems = new NodeProblems({
    time: { problems: [] },
    clock: new ManualClock(),
    map: () => undefined,
    replicas,
    diskSpace: { of: () => undefined },
    quorumLoss: { has: () => true },
  });
  expect(problems.all).toMatchObject([{ reason: 'ShardWithoutLeader' }]);
  replicas.byShard.clear();
  expect(problems.all).toEqual([]);
});
