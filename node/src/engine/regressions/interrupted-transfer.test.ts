// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { CrashCluster } from './testing/crash-cluster.ts';

it('a leadership transfer to an unreachable node blocks writes only briefly (hashicorp#487, hashicorp#696)', async () => {
  const cluster = await new CrashCluster({ nodes: 3 }).form();
  await cluster.created(cluster.leader(), 'before');
  const leader = cluster.leader();
  const target = (leader + 1) % 3;
  cluster.network.cut(cluster.engine(target).nodeId);
  const responses: string[] = [];
  const toNodeId = cluster.engine(target).nodeId;
  cluster.engine(leader).admin({ type: 'transferLeadership', shard: 1, toNodeId }, ({ type }) => responses.push(type));
  await cluster.until('the response', () => responses.length > 0);
  expect(responses).toEqual(['accepted']);
  // The leader aborts the transfer within two election timeouts.
  await cluster.run(20);
  await cluster.created([0, 1, 2].find((i) => i !== target && cluster.replica(i).isLeader) ?? leader, 'after');
  cluster.network.heal(toNodeId);
  await cluster.until('replication of the write to every node', () =>
    [0, 1, 2].every((i) => cluster.holds(i, 'after')),
  );
});

it('if the target of a leadership transfer fails during a drain, the cluster keeps serving', async () => {
  const cluster = await new CrashCluster({ nodes: 3 }).form();
  await cluster.created(cluster.leader(), 'before');
  const leader = cluster.leader();
  const drained = cluster.engine(leader).drain(5);
  const [other] = [0, 1, 2].filter((i) => i !== leader);
  cluster.network.cut(cluster.engine(other ?? 0).nodeId);
  await cluster.run(40);
  await drained;
  const now = [0, 1, 2].find((i) => i !== other && cluster.replica(i).isLeader);
  expect(now).toBeDefined();
  await cluster.created(now ?? leader, 'after');
});
