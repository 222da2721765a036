// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { describe, expect, it } from 'vitest';
import { FakeDisk } from '../../sim/disk/disk.ts';
import { shardStateKey } from '../core/statemachine/rows/keys.ts';
import { decodeShardState, encodeShardState } from '../core/statemachine/state/shard-state.ts';
import { clearDiverged } from './host/mark-diverged.ts';
import { replicaAt, rolesIn, writeLinks } from './regressions/testing/first-shard.ts';
import { readReplicaRecords } from './storage/directory.ts';
import { create, engineAt, formedCluster, read, write } from './testing/engine-client.ts';
import type { TestCluster } from './testing/test-cluster.ts';

/** Corrupts the applied state of a stopped node, as a state machine bug would. */
async function falsify(cluster: TestCluster, i: number): Promise<void> {
  const platter = cluster.platters[i];
  if (platter === undefined) throw new Error(`no platter ${i}`);
  const disk = new FakeDisk(platter);
  const record = readReplicaRecords(disk).find((r) => r.shard === 1);
  if (record === undefined) throw new Error('no replica of shard 1');
  const key = shardStateKey({ shard: 1, slot: record.slot });
  const bytes = disk.get('state', key);
  if (bytes === undefined) throw new Error('no state row');
  const batch = disk.batch();
  batch.put('state', key, encodeShardState({ ...decodeShardState(bytes), stateHash: '0123456789abcdef' }));
  disk.write(batch, { sync: true });
  await disk.close();
}

describe('the state hash (H-I8)', () => {
  it("stops a replica whose hash differs from the leader's, while the other replicas keep serving", async () => {
    // The check must not depend on how often expired links are collected.
    const cluster = await formedCluster(3, { collectTicks: 864_000 });
    await write(cluster, engineAt(cluster, 0), create('before', 'https://b.example/'));
    const victim = cluster.engines.findIndex((engine) => engine.host.replicasByShard.get(1)?.isLeader !== true);
    await cluster.stop(victim);
    await falsify(cluster, victim);
    cluster.start(victim);
    const healthy = (i: number): boolean | undefined => engineAt(cluster, i).host.replicasByShard.get(1)?.healthy;
    const other = (victim + 1) % 3;
    for (let i = 0; i < 200; i++) await write(cluster, engineAt(cluster, other), create(`s${i}`, 'https://s.example/'));
    await cluster.until('the hash mismatch is detected', () => healthy(victim) === false, 600);
    expect([0, 1, 2].filter((i) => i !== victim).map(healthy)).toEqual([true, true]);
    // A request to the diverged node is served by another replica.
    expect((await read(cluster, engineAt(cluster, victim), 's199')).kind).toBe('link');
    // Neither a restart nor an election repairs the state.
    await cluster.run(2);
    await cluster.stop(victim);
    cluster.start(victim);
    expect(healthy(victim)).toBe(false);
    await cluster.run(100);
    expect(engineAt(cluster, victim).host.replicasByShard.get(1)?.isLeader).toBe(false);
    expect((await read(cluster, engineAt(cluster, victim), 's199')).kind).toBe('link');
  });

  it('stops the followers of a corrupt leader; after `clearDiverged`, they can elect a new leader', async () => {
    const cluster = await formedCluster(3);
    const { leader, follower: damaged, other } = await rolesIn(cluster);
    const correct = [leader, other];
    await cluster.stop(damaged);
    await falsify(cluster, damaged);
    cluster.start(damaged);
    await cluster.run(5);
    replicaAt(cluster, leader).raw.transferLeader(replicaAt(cluster, damaged).replicaId);
    await cluster.until('the transfer', () => replicaAt(cluster, damaged).isLeader);
    await writeLinks(cluster, damaged, 80);
    await cluster.run(10);
    const healthy = (): boolean[] => [...correct, damaged].map((i) => replicaAt(cluster, i).healthy);
    const hashOf = (i: number) => replicaAt(cluster, i).machine.status().stateHash;
    expect(healthy()).toEqual([false, false, true]);
    const hash = hashOf(leader);
    expect(hashOf(damaged)).not.toBe(hash);

    await cluster.stop(damaged);
    await cluster.run(60);
    const hasLeader = (): boolean => correct.some((i) => replicaAt(cluster, i).isLeader);
    expect(hasLeader()).toBe(false);
    for (const i of correct) {
      await cluster.stop(i);
      const disk = new FakeDisk(defined(cluster.platters[i], 'platter'));
      expect(clearDiverged(disk, 1)).toBe('cleared');
      await disk.close();
      cluster.start(i);
    }
    await cluster.until('a leader', hasLeader);
    expect(correct.map(hashOf)).toEqual([hash, hash]);
    await writeLinks(cluster, leader, 10);

    cluster.start(damaged);
    await cluster.until('the hash mismatch is detected', () => !replicaAt(cluster, damaged).healthy);
    expect(healthy()).toEqual([true, true, false]);
  });

  it('reports no mismatch while all replicas agree', async () => {
    const cluster = await formedCluster(3);
    for (let i = 0; i < 200; i++) await write(cluster, engineAt(cluster, i % 3), create(`q${i}`, 'https://q.example/'));
    await cluster.run(100);
    const healthy = cluster.engines.map((engine) => engine.host.replicasByShard.get(1)?.healthy);
    expect(healthy).toEqual([true, true, true]);
    const hashes = cluster.engines.map((engine) => engine.host.replicasByShard.get(1)?.machine.status().stateHash);
    expect(new Set(hashes).size).toBe(1);
  });
});
