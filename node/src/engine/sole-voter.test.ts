// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it, vi } from 'vitest';
import { leaseLengthMs } from '../core/lease/lease-times.ts';
import { confChangeV2 } from '../core/raft/model/conf-change.ts';
import { updateLink } from '../core/statemachine/testing/commands.ts';
import type { Engine } from './engine.ts';
import { create, engineAt, formedCluster, write } from './testing/engine-client.ts';
import { servingThread } from './testing/serving-thread.ts';
import { testConfig } from './testing/test-cluster.ts';
import type { TestCluster } from './testing/test-cluster.ts';

const shard = 1;
const old = 'https://a.example/old';
const replicaOf = (engine: Engine) => defined(engine.replicas.byShard.get(shard), 'a replica');

/** Kills a node, and runs its first tick after the restart. */
async function restart(cluster: TestCluster, engine: Engine): Promise<Engine> {
  const index = cluster.engines.indexOf(engine);
  cluster.crash(index, Infinity);
  const restarted = cluster.start(index);
  await cluster.run(1);
  return restarted;
}

it('a single node is ready at its first tick, and redirects without waiting for earlier leases', async () => {
  const cluster = await formedCluster(1);
  await cluster.until('a lease', () => replicaOf(engineAt(cluster, 0)).leases.isHeld);
  await write(cluster, engineAt(cluster, 0), create('a', old));
  const engine = await restart(cluster, engineAt(cluster, 0));
  expect(engine.health().ready).toBe(true);
  await cluster.run(2);
  expect(servingThread(cluster, engine).cached('a')).toBe(old);
});

it('a sole voter completes its election although each fsync takes longer than a tick', async () => {
  const cluster = await formedCluster(1);
  cluster.crash(0, Infinity);
  const engine = cluster.start(0);
  const { kv } = engine.deps;
  const writeBatch = kv.write.bind(kv);
  vi.spyOn(kv, 'write').mockImplementation((batch, options) => {
    writeBatch(batch, options);
    if (options.sync) queueMicrotask(() => engine.tick());
  });
  engine.tick();
  await cluster.run(1);
  expect(replicaOf(engine).status().role).toBe('leader');
});

it('one of several voters waits for the election timeout', async () => {
  const cluster = await formedCluster(3);
  for (const index of [1, 2]) await cluster.stop(index);
  const engine = await restart(cluster, engineAt(cluster, 0));
  await cluster.run(2);
  expect(replicaOf(engine).status().role).toBe('follower');
});

it.for([
  { holder: 'gateway', change: undefined },
  { holder: 'learner', change: 'addLearnerNode' },
  { holder: 'removed voter', change: 'removeNode' },
] as const)(
  'a restarted sole voter acknowledges no change while a $holder has an earlier lease',
  { tags: ['integration'] },
  async ({ change }) => {
    const cluster = await formedCluster(3, { shardReplicas: change === undefined ? 1 : 3 });
    await cluster.run(leaseLengthMs / testConfig.tickMs);
    const leader = defined(
      cluster.engines.find(({ replicas }) => replicas.leads(shard)),
      'the leader',
    );
    const others = cluster.engines.filter((engine) => engine !== leader);
    const holder = defined(others[0], 'another node');
    const { acquire, cached } = servingThread(cluster, holder);
    await write(cluster, leader, create('b', old));
    await acquire();
    cluster.network.cut(holder.nodeId);
    if (change !== undefined) {
      const replica = replicaOf(leader);
      replica.raw.proposeConfChange(
        confChangeV2(others.map((other) => ({ type: change, nodeId: replicaOf(other).replicaId }))),
      );
      leader.replicas.activate(replica);
      await cluster.until('a sole voter', () => replica.raw.isOnlyVoter);
    }

    const restarted = await restart(cluster, leader);
    expect([replicaOf(restarted).isLeader, cached('b')]).toEqual([true, old]);
    const url = 'https://a.example/next';
    expect(await write(cluster, restarted, updateLink('b', { url }))).toMatchObject({ link: { url } });
    expect(cached('b')).toBeUndefined();
  },
);
