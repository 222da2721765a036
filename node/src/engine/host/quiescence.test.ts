// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import type { PeerFrame } from '../../ports/peers.ts';
import type { Engine } from '../engine.ts';
import { create, formedCluster, write } from '../testing/engine-client.ts';
import type { Replica } from './replica.ts';

const shard = 1;
const replicaOn = (engine: Engine): Replica => defined(engine.replicas.byShard.get(shard), 'a replica');

async function idleCluster() {
  const cluster = await formedCluster(3);
  await cluster.run(20);
  const leader = defined(
    cluster.engines.find(({ replicas }) => replicas.leads(shard)),
    'a leader',
  );
  const followers = cluster.engines.filter((engine) => engine !== leader);
  /** Records the leader's frames. Dropping them leaves the connections open, as a hung process does. */
  const wire = { frames: [] as PeerFrame[], drops: (_frame: PeerFrame): boolean => false };
  const { peers } = leader.deps;
  const send = peers.send.bind(peers);
  peers.send = (to, frame) => {
    wire.frames.push(frame);
    if (!wire.drops(frame)) send(to, frame);
  };
  return { cluster, leader, followers, wire };
}

it('an idle leader sends 6 Raft messages in 30 ticks', async () => {
  const { cluster, followers, wire } = await idleCluster();
  for (let tick = 0; tick < 30; tick++) {
    await cluster.run(1);
    expect(followers.map((engine) => replicaOn(engine).raw.silentTicks)).toEqual([0, 0]);
  }
  expect({
    messages: wire.frames.flatMap(({ raft }) => raft).filter((one) => one.shard === shard).length,
    hasQuietGroups: wire.frames.some(({ quietGroups }) => quietGroups !== undefined),
  }).toEqual({ messages: 6, hasQuietGroups: true });
});

it.each([0, 3, 6, 9])(
  'a leader that fails after %i more ticks is replaced as fast as with all heartbeats',
  { tags: ['integration'] },
  async (ticks) => {
    const failoverMs = async (failure: string): Promise<number> => {
      const { cluster, leader, followers, wire } = await idleCluster();
      for (const [i, engine] of followers.entries()) replicaOn(engine).raw.overrideElectionTimeout(12 + 3 * i);
      await cluster.run(ticks);
      if (failure === 'hang') wire.drops = () => true;
      else if (failure === 'crash') cluster.network.cut(leader.nodeId);
      else replicaOn(leader).healthy = false;
      const startMs = cluster.nowMs;
      await cluster.until('a new leader', () => followers.some(({ replicas }) => replicas.leads(shard)));
      return cluster.nowMs - startMs;
    };
    expect(await failoverMs('hang')).toBe(1200);
    expect(await failoverMs('crash')).toBe(300);
    expect(await failoverMs('divergence')).toBeLessThanOrEqual(1200);
  },
);

it('repairs a lost commit notice at the next tick', async () => {
  const { cluster, leader, followers, wire } = await idleCluster();
  const committed = replicaOn(leader).status().hardState.commit;
  wire.drops = ({ raft }) => raft.some((one) => one.shard === shard && one.message.commit > committed);
  await write(cluster, leader, create('a', 'https://a.example/'));
  await cluster.run(2);
  const applied = (): number[] => followers.map((engine) => replicaOn(engine).machine.appliedIndex - committed);
  expect(applied()).toEqual([0, 0]);
  wire.drops = () => false;
  await cluster.run(1);
  expect(applied()).toEqual([1, 1]);
});

it('a follower that starts a pre-vote follows its quiet leader again within two ticks', async () => {
  const { cluster, leader, followers } = await idleCluster();
  for (const follower of followers.map(replicaOn)) {
    follower.raw.campaign();
    await cluster.run(2);
    expect(follower.lead).toBe(replicaOn(leader).replicaId);
  }
});
