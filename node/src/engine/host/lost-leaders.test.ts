// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, it } from 'vitest';
import { create, engineAt, formedCluster, write } from '../testing/engine-client.ts';

const shard = 1;

it('a new leader is elected quickly when connections to the old one break', async () => {
  for (let seed = 1; seed <= 12; seed++) {
    const cluster = await formedCluster(3, {}, seed);
    const old = cluster.engines.find(({ replicas }) => replicas.leads(shard));
    const others = cluster.engines.filter((engine) => engine !== old);
    if (old === undefined) throw new Error('the shard has no leader');
    cluster.network.cut(old.nodeId);
    const startMs = cluster.nowMs;
    await cluster.until('a new leader', () => others.some(({ replicas }) => replicas.leads(shard)));
    // An election timeout is 1 to 2 s.
    expect(cluster.nowMs - startMs).toBeLessThanOrEqual(1000);
  }
});

it('failover is quick even if the first follower to campaign has a stale log', async () => {
  for (let seed = 1; seed <= 12; seed++) {
    const cluster = await formedCluster(3, {}, seed);
    const old = cluster.engines.find(({ replicas }) => replicas.leads(shard));
    const [ahead, behind] = cluster.engines.filter((engine) => engine !== old);
    if (old === undefined || ahead === undefined || behind === undefined)
      throw new Error('expected a leader and two followers');
    const send = old.deps.peers.send.bind(old.deps.peers);
    old.deps.peers.send = (to, frame) => (to === behind.nodeId ? undefined : send(to, frame));
    await write(cluster, old, create('a', 'https://example.com/'));
    cluster.network.cut(old.nodeId);
    const startMs = cluster.nowMs;
    const isConnected = behind.deps.peers.isConnected.bind(behind.deps.peers);
    behind.deps.peers.isConnected = (node) => cluster.nowMs <= startMs + 200 || isConnected(node);
    await cluster.until('a new leader', () => ahead.replicas.leads(shard));
    expect(cluster.nowMs - startMs).toBeLessThanOrEqual(1000);
  }
});

it('with five replicas, failover is quick even if any two followers lack the last entry', async () => {
  const pairs = [0, 1, 2].flatMap((i) => [1, 2, 3].filter((j) => j > i).map((j) => [i, j]));
  for (const pair of pairs) {
    const cluster = await formedCluster(5, { shardReplicas: 5 });
    const old = cluster.engines.find(({ replicas }) => replicas.leads(shard));
    const others = cluster.engines.filter((engine) => engine !== old);
    if (old === undefined) throw new Error('the shard has no leader');
    const behind = pair.map((i) => others[i]?.nodeId);
    const send = old.deps.peers.send.bind(old.deps.peers);
    old.deps.peers.send = (to, frame) => (behind.includes(to) ? undefined : send(to, frame));
    await write(cluster, old, create('a', 'https://example.com/'));
    cluster.network.cut(old.nodeId);
    const startMs = cluster.nowMs;
    await cluster.until('a new leader', () => others.some(({ replicas }) => replicas.leads(shard)));
    expect(cluster.nowMs - startMs).toBeLessThanOrEqual(1000);
  }
});

it('a candidate does not start a second election while the vote responses are delayed', async () => {
  const cluster = await formedCluster(3);
  const old = cluster.engines.find(({ replicas }) => replicas.leads(shard));
  const others = cluster.engines.filter((engine) => engine !== old);
  if (old === undefined) throw new Error('the shard has no leader');
  const term = (): number =>
    Math.max(...others.map(({ replicas }) => replicas.byShard.get(shard)?.status().hardState.term ?? 0));
  const before = term();
  const late: (() => void)[] = [];
  for (const { deps } of others) {
    const send = deps.peers.send.bind(deps.peers);
    deps.peers.send = (to, frame) => {
      if (frame.raft.some(({ message }) => message.type === 'MsgVoteResp')) late.push(() => send(to, frame));
      else send(to, frame);
    };
  }
  cluster.network.cut(old.nodeId);
  await cluster.until('an election', () => term() > before);
  await cluster.run(7);
  for (const send of late) send();
  await cluster.run(1);
  expect(term()).toBe(before + 1);
  expect(others.some(({ replicas }) => replicas.leads(shard))).toBe(true);
});

it('a single disconnected follower does not disrupt the group', async () => {
  const cluster = await formedCluster(3);
  await write(cluster, engineAt(cluster, 0), create('a', 'https://example.com/'));
  const leader = cluster.engines.find(({ replicas }) => replicas.leads(shard));
  const follower = cluster.engines.find((engine) => engine !== leader);
  const term = leader?.replicas.byShard.get(shard)?.status().hardState.term;
  if (leader === undefined || follower === undefined) throw new Error('expected a leader and a follower');
  cluster.network.cut(follower.nodeId);
  await cluster.run(30);
  cluster.network.heal(follower.nodeId);
  await cluster.run(5);
  expect(leader.replicas.leads(shard)).toBe(true);
  expect(leader.replicas.byShard.get(shard)?.status().hardState.term).toBe(term);
  expect(follower.replicas.byShard.get(shard)?.lead).toBe(leader.replicas.byShard.get(shard)?.key.replicaId);
});

it('followers return to the normal election timeout if the leader reconnects quickly', async () => {
  const cluster = await formedCluster(3);
  const leader = cluster.engines.find(({ replicas }) => replicas.leads(shard));
  if (leader === undefined) throw new Error('the shard has no leader');
  const term = (): number | undefined => leader.replicas.byShard.get(shard)?.status().hardState.term;
  const before = term();
  for (let times = 0; times < 5; times++) {
    cluster.network.cut(leader.nodeId);
    await cluster.run(2);
    cluster.network.heal(leader.nodeId);
    await cluster.run(1);
    // The leader is silent for most of an election timeout.
    const send = leader.deps.peers.send.bind(leader.deps.peers);
    leader.deps.peers.send = () => {};
    await cluster.run(8);
    leader.deps.peers.send = send;
    await cluster.run(10);
  }
  expect(term()).toBe(before);
});
