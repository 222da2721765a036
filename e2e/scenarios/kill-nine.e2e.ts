// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';
import { Workload } from '../harness/workload.ts';

/**
 * This limit is longer than the timeouts inside each test, even on a busy machine. An inner timeout therefore fires
 * first, and its error names the condition that was not met.
 */
const limit = { timeout: 600_000 };

/** Runs a test under load, then checks the history and all acknowledged links. */
async function underLoad(run: (cluster: TestCluster, workload: Workload) => Promise<void>, shards = 1): Promise<void> {
  await using cluster = await TestCluster.start({ nodes: 3, shards });
  await using workload = new Workload(cluster.nodes);
  await workload.awaitWrites(50);
  await run(cluster, workload);
  await workload.awaitWrites(50);
  await workload.stop();
  await cluster.ready();
  for (const node of cluster.nodes) expect(await workload.problems(node)).toEqual([]);
}

it('loses no acknowledged write when the leader is killed repeatedly', limit, async () => {
  await underLoad(async (cluster, workload) => {
    for (let round = 0; round < 3; round++) {
      const leader = await cluster.leader();
      await leader.kill();
      await cluster.ready(cluster.nodes.filter((node) => node !== leader));
      await workload.awaitWrites(10);
      leader.start();
      await cluster.ready();
    }
  });
});

it('loses no acknowledged write when the followers are killed in turn', limit, async () => {
  await underLoad(async (cluster, workload) => {
    for (const node of cluster.nodes) {
      if (node === (await cluster.leader())) continue;
      await node.kill();
      await workload.awaitWrites(30);
      node.start();
      await cluster.ready();
    }
  }, 4);
});

it('loses no acknowledged write when all nodes are killed and then restarted in varying order', limit, async () => {
  await underLoad(async (cluster, workload) => {
    for (const order of [
      [0, 1, 2],
      [2, 0, 1],
    ]) {
      await Promise.all(cluster.nodes.map(async (node) => node.kill()));
      for (const i of order) {
        const node = cluster.node(i);
        node.start();
        await eventually(`node ${i} to run`, () => node.isRunning());
      }
      await cluster.ready();
      await workload.awaitWrites(30);
    }
  });
});
