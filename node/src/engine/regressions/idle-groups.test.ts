// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { CrashCluster } from './testing/crash-cluster.ts';

/** Runs an idle cluster for `ticks` ticks, and counts the frames and Raft messages that a node receives. */
async function idleTraffic(initialShards: number, ticks: number): Promise<{ frames: number; messages: number }> {
  const cluster = await new CrashCluster({ nodes: 3, config: { initialShards } }).form();
  // Wait until the leaderships are balanced.
  await cluster.run(20 + 4 * initialShards);
  const seen = { frames: 0, messages: 0 };
  cluster.engines.forEach((engine, i) => {
    cluster.network.attach(engine.nodeId, `n${i}:1`, {
      onFrame: (from, frame) => {
        if (frame.raft.length > 0 || frame.quietGroups !== undefined) seen.frames++;
        seen.messages += frame.raft.length;
        engine.onFrame(from, frame);
      },
      onDisconnect: (from) => engine.onDisconnect(from),
      onCall: async (request) => engine.onCall(request),
      onSnapshot: (from, header) => engine.onSnapshot(from, header),
    });
  });
  await cluster.run(ticks);
  return seen;
}

it(
  'idle groups keep sending heartbeats, batched in shared frames (cockroach#9383, cockroach#129688, tikv#16429)',
  { tags: ['integration'] },
  async () => {
    const ticks = 10;
    const few = await idleTraffic(1, ticks);
    const many = await idleTraffic(24, ticks);
    // A leader exchanges a heartbeat and a response with two followers: on every tick in the meta group, and once per
    // election timeout in each shard.
    expect(few.messages).toBe(4 * (ticks + 1));
    expect(many.messages).toBe(4 * (ticks + 24));
    // The three nodes send at most a few frames per tick in each direction, regardless of the number of groups.
    expect(many.frames).toBeLessThanOrEqual(3 * 2 * 4 * ticks);
  },
);

it('every idle group finds a new leader when a node dies (tikv#10017)', async () => {
  const cluster = await new CrashCluster({ nodes: 3, config: { initialShards: 8 } }).form();
  await cluster.run(60);
  const dead = cluster.leader();
  cluster.crash(dead, 0);
  cluster.network.cut(cluster.engine(dead).nodeId);
  const alive = [0, 1, 2].filter((i) => i !== dead).map((i) => cluster.engine(i));
  const led = (): number => {
    const shards = alive.flatMap((engine) => [...engine.host.replicasByShard.values()].filter((r) => r.isLeader));
    return new Set(shards.map((replica) => replica.shard)).size;
  };
  await cluster.until('a leader in every group', () => led() === 9, 100);
  expect(led()).toBe(9);
});
