// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { describe, expect, it } from 'vitest';
import { markDiverged } from '../host/mark-diverged.ts';
import type { Replica } from '../host/replica.ts';
import { create, engineAt, formedCluster, write } from '../testing/engine-client.ts';
import type { TestCluster } from '../testing/test-cluster.ts';

const hourMs = 3_600_000;

async function balanced(shards: number): Promise<TestCluster> {
  const cluster = await formedCluster(3, { initialShards: shards });
  await cluster.run(40);
  return cluster;
}

function replicaAt(cluster: TestCluster, node: number, shard: number): Replica {
  return defined(engineAt(cluster, node).replicas.byShard.get(shard), 'replica');
}

/** Returns the index of the node whose replica leads the shard and has not diverged, or -1 if there is no such node. */
function leaderOf(cluster: TestCluster, shard: number): number {
  return [0, 1, 2].findIndex((node) => {
    const { isLeader, healthy } = replicaAt(cluster, node, shard);
    return isLeader && healthy;
  });
}

function diverge(cluster: TestCluster, node: number, shard: number): void {
  markDiverged(replicaAt(cluster, node, shard), engineAt(cluster, node).deps.kv);
}

describe('a replica that cannot lead (P-I17)', () => {
  it('does not become leader after diverging, and is rarely offered leadership', async () => {
    const cluster = await balanced(3);
    const node = leaderOf(cluster, 1);
    for (const shard of [1, 2, 3]) diverge(cluster, node, shard);
    await cluster.until('another leader', () => leaderOf(cluster, 1) >= 0);
    let blockedTicks = 0;
    for (let tick = 0; tick < 300; tick++) {
      await cluster.run(1);
      const leaders = [1, 2, 3].map((shard) => ({ shard, at: leaderOf(cluster, shard) }));
      expect(leaders.filter(({ at }) => at < 0)).toEqual([]);
      if (leaders.some(({ shard, at }) => replicaAt(cluster, at, shard).status().leadTransferee !== 0)) blockedTicks++;
    }
    expect(blockedTicks).toBeLessThan(100);
  });

  it('is rarely offered leadership while its clock is wrong, and leads again once the clock is corrected', async () => {
    const cluster = await balanced(3);
    const node = (leaderOf(cluster, 0) + 1) % 3;
    const terms = (): number =>
      [1, 2, 3].reduce((sum, shard) => sum + replicaAt(cluster, node, shard).status().hardState.term, 0);
    const before = terms();
    cluster.aheadMsByNode.set(node, hourMs);
    await cluster.run(300);
    expect(terms() - before).toBeLessThan(25);
    cluster.aheadMsByNode.clear();
    await cluster.until('the node leads a shard', () => [1, 2, 3].some((shard) => leaderOf(cluster, shard) === node));
  });

  it.each([1, 2])(
    'is not chosen when a leader transfers leadership because of a wrong clock (follower %i has diverged)',
    async (follower) => {
      const cluster = await balanced(1);
      const leader = leaderOf(cluster, 1);
      const successor = (leader + 3 - follower) % 3;
      diverge(cluster, (leader + follower) % 3, 1);
      cluster.aheadMsByNode.set(leader, hourMs);
      await cluster.until('the other follower becomes leader', () => leaderOf(cluster, 1) === successor, 15);
      expect((await write(cluster, engineAt(cluster, successor), create('a', 'https://a.example/'))).kind).toBe('link');
    },
  );
});
