// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { formedCluster } from '../testing/engine-client.ts';
import { leaveBehind, replicaAt, rolesIn, writeLinks } from './testing/first-shard.ts';
import { HeldSnapshots } from './testing/held-snapshots.ts';

const mib = 2 ** 20;

describe('a node whose disk is full (P-I18, H-I15)', () => {
  it('gets no replicas until it has room', async () => {
    const cluster = await formedCluster(3, { initialShards: 4 });
    cluster.shortagesByNode.set(3, 'rows');
    const { replicas } = cluster.start(3);
    await cluster.run(100);
    expect(replicas.byShard.size).toBe(0);
    cluster.shortagesByNode.clear();
    await cluster.until('a replica', () => [...replicas.byShard.values()].some(({ canRead }) => canRead));
  });

  it('ends the snapshot of a learner, which is given up', async () => {
    const cluster = await formedCluster(1);
    await writeLinks(cluster, 0, 5);
    const snapshots = new HeldSnapshots(cluster);
    const { replicas } = cluster.start(1);
    await cluster.until('the snapshot', () => snapshots.opened > 0);
    cluster.shortagesByNode.set(1, 'rows');
    snapshots.finish();
    expect(snapshots.refusals).toEqual([expect.stringContaining('data.minFreeBytes')]);
    await cluster.until('the end of the learner', () => !replicas.byShard.has(1));
    expect(snapshots.opened).toBe(1);
  });

  it('lets the snapshot of a voter use the reserve, but not the last of it', async () => {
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
    expect(snapshots.refusals[0]).toContain('bytes are free');

    cluster.freeBytesByNode.set(follower, 200 * mib);
    await cluster.until('the next snapshot', () => snapshots.opened === 2);
    snapshots.finish();
    await cluster.run(3);
    expect(replicaAt(cluster, follower).machine.appliedIndex).toBe(replicaAt(cluster, leader).machine.appliedIndex);
  });
});
