// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { createLink } from '../harness/links-api.ts';
import { hasten, ringStatus, stateOf } from '../harness/ring.ts';
import { TestCluster, clusterStatus } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { eventually, staysTrueFor } from '../harness/wait.ts';
import { moderatePace, Workload } from '../harness/workload.ts';

/** Short timeouts that still tolerate a two-second stall on a busy machine. */
const shortTimes = ['ring.suspectAfterMs=2000', 'ring.downAfterMs=4000', 'ring.outAfterMs=8000'];
const waitTimeoutMs = 120_000;
/** The timeout is generous because the machine may be busy. */
const limit = { timeout: 600_000 };

/** Returns true if every group has three voters, all on surviving nodes. */
async function isFullyReplicated(survivors: readonly TestNode[]): Promise<boolean> {
  const [queriedNode] = survivors;
  const status = queriedNode === undefined ? undefined : await clusterStatus(queriedNode);
  if (status === undefined) return false;
  const names = new Set(survivors.map((node) => `node${node.index}`));
  const ids = new Set(status.nodes.filter(({ name }) => names.has(name)).map(({ id }) => id));
  return [status.meta, ...status.shards.map(({ replicas }) => replicas)].every(
    (replicas) => replicas.length === 3 && replicas.every(({ nodeId, role }) => role === 'voter' && ids.has(nodeId)),
  );
}

it(
  'if two of five nodes are lost in succession, the cluster recreates their replicas and loses no write',
  limit,
  async () => {
    await using cluster = await TestCluster.start({ nodes: 5, shards: 3, set: shortTimes });
    await using workload = new Workload(cluster.nodes, moderatePace);
    await workload.awaitWrites(50);
    const lost: TestNode[] = [];
    for (let round = 0; round < 2; round++) {
      // The first victim is a leader, so that its loss causes an election as well.
      const victim =
        round === 0
          ? await cluster.leader()
          : defined(
              cluster.nodes.find((node) => !lost.includes(node)),
              'a surviving node',
            );
      await victim.kill();
      lost.push(victim);
      const survivors = cluster.nodes.filter((node) => !lost.includes(node));
      await eventually(
        'every group to have three voters on surviving nodes',
        async () => isFullyReplicated(survivors),
        waitTimeoutMs,
      );
      await workload.awaitWrites(20);
      // Wait separately for the node to be marked OUT, because rebalancing may have moved its replicas before that
      // happens.
      await eventually('the node to be OUT', async () => (await stateOf(cluster, victim)) === 'OUT', waitTimeoutMs);
    }
    const survivors = cluster.nodes.filter((node) => !lost.includes(node));
    const returningNode = defined(lost[0], 'a lost node');
    const known = (await ringStatus(cluster))?.nodes.map(({ id }) => id);
    returningNode.start();
    await eventually(
      'the first lost node to be ALIVE',
      async () => (await stateOf(cluster, returningNode)) === 'ALIVE',
      waitTimeoutMs,
    );
    await cluster.ready([...survivors, returningNode]);
    await workload.stop();
    for (const node of [...survivors, returningNode]) expect(await workload.problems(node)).toEqual([]);
    const status = await ringStatus(cluster);
    expect(status?.nodes.map(({ id }) => id)).toEqual(known);
    expect(status?.events.map(({ kind }) => kind)).toEqual(
      expect.arrayContaining(['nodeOut', 'replicaAdded', 'replicaPromoted', 'replicaRemoved', 'nodeBack']),
    );
    expect(status?.lastChange?.movedShare).toBeLessThanOrEqual(status?.lastChange?.bound ?? 0);
  },
);

it('changes the ring when a node is marked OUT, but not when a node is only briefly DOWN', limit, async () => {
  await using cluster = await TestCluster.start({
    nodes: 3,
    set: ['ring.suspectAfterMs=2000', 'ring.downAfterMs=4000', 'ring.outAfterMs=20000'],
  });
  const [queriedNode, paused, victim] = [cluster.node(0), cluster.node(1), cluster.node(2)];
  paused.signal('SIGSTOP');
  await eventually('the node to be DOWN', async () => (await stateOf(cluster, paused)) === 'DOWN', waitTimeoutMs);
  paused.signal('SIGCONT');
  await eventually('the node to be ALIVE', async () => (await stateOf(cluster, paused)) === 'ALIVE', waitTimeoutMs);
  const before = await ringStatus(cluster);
  expect(before).toMatchObject({ epoch: 1, brake: null });
  expect(before?.events.map(({ kind }) => kind).toSorted()).toEqual(['formed', 'levelRaised']);
  await victim.kill();
  await eventually('the node to be OUT', async () => (await stateOf(cluster, victim)) === 'OUT', waitTimeoutMs);
  expect(await ringStatus(cluster)).toMatchObject({ epoch: 2, brake: null });
  const response = await createLink(queriedNode, { url: 'https://example.com/', code: 'two-of-three' });
  expect(response.status).toBe(201);
  await response.arrayBuffer();
});

it('while two of five nodes are DOWN, ring changes are suspended until "ring hasten" is run', limit, async () => {
  // With one shard, two nodes have no replicas, so every group keeps its quorum when they are killed.
  await using cluster = await TestCluster.start({ nodes: 5, shards: 1, set: shortTimes });
  const status = await clusterStatus(cluster.node(0));
  const busy = new Set([...(status?.meta ?? []), ...(status?.shards[0]?.replicas ?? [])].map(({ nodeId }) => nodeId));
  const isBusy = (node: TestNode): boolean =>
    status?.nodes.some(({ id, name }) => name === `node${node.index}` && busy.has(id)) === true;
  const queriedNode = cluster.nodes.find(isBusy);
  const idle = cluster.nodes.filter((node) => !isBusy(node));
  const [first, second] = idle;
  if (queriedNode === undefined || first === undefined || second === undefined)
    throw new Error('expected two nodes without replicas');
  expect((await cli(cluster, 'ring', 'hasten', `node${first.index}`)).err).toMatch(/is ALIVE/);
  await Promise.all([first.kill(), second.kill()]);
  await eventually(
    'the ring status to report why changes are suspended',
    async () => (await ringStatus(cluster))?.brake?.startsWith('2 of 5 nodes are DOWN') === true,
    waitTimeoutMs,
  );
  await staysTrueFor(12_000, 'the ring does not change', async () => {
    const ring = await ringStatus(cluster);
    return ring === undefined || ring.epoch === 1;
  });
  expect((await ringStatus(cluster))?.epoch).toBe(1);
  expect(await hasten(cluster, first)).toMatchObject({ exitCode: 0 });
  await eventually('the other node to be OUT', async () => (await stateOf(cluster, second)) === 'OUT', waitTimeoutMs);
  expect(await ringStatus(cluster)).toMatchObject({ epoch: 3, brake: null });
});
