// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';
import { moderatePace, Workload } from '../harness/workload.ts';

it('a graceful rolling restart under load loses no write', async () => {
  await using cluster = await TestCluster.start({ nodes: 3, shards: 4, set: ['shutdown.lameDuckMs=500'] });
  await using workload = new Workload(cluster.nodes, moderatePace);
  await workload.awaitWrites(50);
  for (const node of cluster.nodes) {
    const ended = node.terminate();
    // The node immediately reports that it is not ready, so it gets no new requests while it drains.
    await eventually('the node to be not ready', async () => (await node.health())?.ready !== true);
    await ended;
    expect(node.log).toMatch(/node stopped/);
    await workload.awaitWrites(10);
    node.start();
    await cluster.ready();
  }
  await workload.stop();
  for (const node of cluster.nodes) expect(await workload.problems(node)).toEqual([]);
});
