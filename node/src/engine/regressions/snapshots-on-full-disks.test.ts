// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { formedCluster } from '../testing/engine-client.ts';
import { leaveBehind, replicaAt, rolesIn } from './testing/first-shard.ts';
import { HeldSnapshots } from './testing/held-snapshots.ts';

const mib = 2 ** 20;

describe('a node whose disk is full (P-I18, H-I15)', () => {
  it('gets no replicas from rebalancing, and this continues for a while after disk space is freed', async () => {
    const cluster = await formedCluster(3, { initialShards: 4 });
    cluster.shortagesByNode.set(3, 'rows');
    const { replicas } = cluster.start(3);
    await cluster.run(100);
    cluster.shortagesByNode.clear();
    await cluster.run(100);
    expect(replicas.byShard.size).toBe(0);
  });

  it('still gets a replica of an under-replicated shard if no other node is available', async () => {
    const cluster = await formedCluster(1);
    cluster.shortagesByNode.set(1, 'rows');
    const { replicas } = cluster.start(1);
    await cluster.until('a replica', () => replicas.byShard.get(1)?.canRead === true);
    expect(replicas.byShard.size).toBe(2);
  });

  it('accepts a snapshot into its reserved space, but aborts the transfer if too little space remains', async () => {
    const cluster = await formedCluster(3, { compactEntries: 10 });
    const { leader, follower } = await rolesIn(cluster);
    cluster.freeBytesByNode.set(follower, 1000 * mib);
    cluster.shortagesByNode.set(follower, 'rows');
    await leaveBehind(cluster, leader, follower);
    const snapshots = new HeldSnapshots(cluster);
    await cluster.until('the snapshot', () => snapshots.opened === 1);
    cluster.freeBytesByNode.set(follower, 100 * mib);
    snapshots.finish();
    await cluster.run(20);
    expect(snapshots).toMatchObject({ opened: 1, parts: 0 });
    expect(snapshots.rejections[0]).toContain('bytes are free');

    cluster.freeBytesByNode.set(follower, 200 * mib);
    await cluster.until('the next snapshot', () => snapshots.opened === 2);
    snapshots.finish();
    await cluster.run(3);
    expect(replicaAt(cluster, follower).machine.appliedIndex).toBe(replicaAt(cluster, leader).machine.appliedIndex);
  });
});
