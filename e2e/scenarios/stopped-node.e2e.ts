// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { TestCluster } from '../harness/test-cluster.ts';
import { Workload } from '../harness/workload.ts';

it('the cluster replaces a hung leader, and stays linearizable when that node resumes', async () => {
  await using cluster = await TestCluster.start({ nodes: 3, set: ['raft.compactEntries=100'] });
  await using workload = new Workload(cluster.nodes);
  await workload.awaitWrites(50);
  const leader = await cluster.leader();
  leader.signal('SIGSTOP');
  const others = cluster.nodes.filter((node) => node !== leader);
  await cluster.ready(others);
  // The log retains fewer entries than these writes add, so the old leader needs a snapshot when it resumes.
  await workload.awaitWrites(500);
  leader.signal('SIGCONT');
  await cluster.ready();
  await workload.awaitWrites(50);
  await workload.stop();
  for (const node of cluster.nodes) expect(await workload.problems(node)).toEqual([]);
});
