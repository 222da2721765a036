// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { isCaughtUp } from '../../core/cluster/group-view.ts';
import { observe } from '../cluster/group-control.ts';
import { formedCluster } from '../testing/engine-client.ts';
import { leaveBehind, replicaAt, rolesIn, writeLinks } from './testing/first-shard.ts';
import { HeldSnapshots } from './testing/held-snapshots.ts';

it('in a small shard, a learner is not promoted while its snapshot is in flight (R-I5)', async () => {
  const cluster = await formedCluster(1);
  await writeLinks(cluster, 0, 5);
  const snapshots = new HeldSnapshots(cluster);
  cluster.start(1);
  await cluster.until('the snapshot', () => snapshots.opened > 0);
  await cluster.run(60);
  const voters = (): number => replicaAt(cluster, 0).fullStatus().confState.voters.length;
  expect(voters()).toBe(1);
  await writeLinks(cluster, 0, 1);
  snapshots.finish();
  await cluster.until('the promotion', () => voters() === 2);
});

it('a replica that is waiting for a snapshot does not count as caught up, even if it has log entries', async () => {
  const cluster = await formedCluster(3, { compactEntries: 10 });
  const { leader, follower } = await rolesIn(cluster);
  await leaveBehind(cluster, leader, follower);
  const snapshots = new HeldSnapshots(cluster);
  await cluster.until('the snapshot', () => snapshots.opened > 0);
  const group = { shard: 1, planned: [], observed: observe(replicaAt(cluster, leader), 0) };
  expect(isCaughtUp(group, replicaAt(cluster, follower).replicaId)).toBe(false);
});
