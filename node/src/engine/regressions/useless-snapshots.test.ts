// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { formedCluster } from '../testing/engine-client.ts';
import { leaveBehind, replicaAt, rolesIn } from './testing/first-shard.ts';
import { HeldSnapshots } from './testing/held-snapshots.ts';

/** Transfers leadership while the old leader's snapshot is in flight. */
async function afterChangeOfLeader() {
  const cluster = await formedCluster(3, { compactEntries: 10 });
  const roles = await rolesIn(cluster);
  await leaveBehind(cluster, roles.leader, roles.follower);
  const snapshots = new HeldSnapshots(cluster);
  await cluster.until('the snapshot', () => snapshots.opened === 1);
  replicaAt(cluster, roles.leader).raw.transferLeader(replicaAt(cluster, roles.other).replicaId);
  await cluster.until('the transfer', () => replicaAt(cluster, roles.other).isLeader);
  return { cluster, snapshots, ...roles };
}

it("a former leader stops sending its snapshot, and the new leader's snapshot arrives", async () => {
  const { cluster, snapshots, follower, other } = await afterChangeOfLeader();
  snapshots.finish();
  expect(snapshots.parts).toBe(0);
  await cluster.until('the next snapshot', () => snapshots.opened === 2);
  snapshots.finish();
  await cluster.run(3);
  expect(replicaAt(cluster, follower).machine.appliedIndex).toBe(replicaAt(cluster, other).machine.appliedIndex);
});

it('a rejected snapshot is retried with a backoff of at most five election timeouts', async () => {
  const { cluster, snapshots } = await afterChangeOfLeader();
  await cluster.run(300);
  expect(snapshots.rejections.length).toBeLessThan(12);
  snapshots.finish();
  await cluster.until('the next snapshot', () => snapshots.opened === 2, 55);
});
