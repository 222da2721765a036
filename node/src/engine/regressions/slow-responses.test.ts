// SPDX-License-Identifier: Apache-2.0
// Every quorum check clears Raft's `recentActive` flags until the followers respond. That takes a round trip, so a
// periodic observer of a distant follower can find the flag cleared every time.
import { expect, it, vi } from 'vitest';
import { isCaughtUp } from '../../core/cluster/group-view.ts';
import { observe } from '../cluster/group-control.ts';
import { handOverLeaderships } from '../host/leaderships.ts';
import { engineAt, formedCluster } from '../testing/engine-client.ts';
import { replicaAt, rolesIn } from './testing/first-shard.ts';

/** Returns a cluster in which the leader of shard 1 has just checked its quorum, and has received no response yet. */
async function afterQuorumCheck() {
  const cluster = await formedCluster(3);
  const { leader, follower } = await rolesIn(cluster);
  const replica = replicaAt(cluster, leader);
  const { replicaId } = replicaAt(cluster, follower);
  // Every message now takes one tick.
  const deliver = cluster.network.deliver.bind(cluster.network);
  const delay = vi.spyOn(cluster.network, 'deliver').mockImplementation(() => {});
  await cluster.until('a quorum check', () => {
    if (replica.fullStatus().progress.some(({ id, recentActive }) => id === replicaId && !recentActive)) return true;
    deliver();
    return false;
  });
  delay.mockRestore();
  const isFollowerCaughtUp = () => isCaughtUp({ shard: 1, planned: [], observed: observe(replica, 0) }, replicaId);
  return { cluster, leader, follower, replica, isFollowerCaughtUp };
}

it('a follower counts as caught up until it has been silent for an election timeout', async () => {
  const { cluster, follower, replica, isFollowerCaughtUp } = await afterQuorumCheck();
  expect(isFollowerCaughtUp()).toBe(true);
  cluster.network.cut(engineAt(cluster, follower).nodeId);
  await cluster.run(11);
  expect(replica.isLeader).toBe(true);
  expect(isFollowerCaughtUp()).toBe(false);
});

it('a node that stops just after a quorum check hands over its leadership', async () => {
  const { cluster, leader, replica } = await afterQuorumCheck();
  handOverLeaderships(engineAt(cluster, leader).replicas);
  expect(replica.fullStatus().leadTransferee).not.toBe(0);
});
