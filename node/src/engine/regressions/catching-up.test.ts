// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { describe, expect, it } from 'vitest';
import { encodeCommand } from '../../core/statemachine/command-codec.ts';
import type { PeerFrame } from '../../ports/peers.ts';
import { create, engineAt, formedCluster } from '../testing/engine-client.ts';
import type { TestCluster } from '../testing/test-cluster.ts';
import { encodeList } from '../wire/shard-payload.ts';
import { leaveBehind, replicaAt, rolesIn, writeLinks } from './testing/first-shard.ts';
import { HeldSnapshots } from './testing/held-snapshots.ts';

/**
 * Drops the log entries that shard 1 sends to node `i`, until the returned function is called. Heartbeats are still
 * delivered.
 */
function withholdEntries(cluster: TestCluster, i: number): () => void {
  const engine = engineAt(cluster, i);
  const onFrame = engine.onFrame.bind(engine);
  engine.onFrame = (from, frame) =>
    onFrame(from, { ...frame, raft: frame.raft.filter((m) => m.shard !== 1 || m.message.type !== 'MsgApp') });
  return () => {
    engine.onFrame = onFrame;
  };
}

/**
 * Creates a follower that has just received a snapshot. During the transfer, the leader wrote more than four times the
 * log limit.
 */
async function afterLongSnapshot() {
  const cluster = await formedCluster(3, { compactEntries: 10 });
  const { leader, follower } = await rolesIn(cluster);
  await leaveBehind(cluster, leader, follower);
  const snapshots = new HeldSnapshots(cluster);
  await writeLinks(cluster, leader, 70);
  const release = withholdEntries(cluster, follower);
  snapshots.finish();
  await writeLinks(cluster, leader, 5);
  const { log, machine } = replicaAt(cluster, leader);
  return { cluster, leader, follower, snapshots, release, kept: () => machine.appliedIndex - log.firstIndex() };
}

describe("the leader's log while a follower is lagging (H-I14)", () => {
  it('is retained while the follower catches up after a snapshot, and is then compacted', async () => {
    const { cluster, leader, follower, snapshots, release, kept } = await afterLongSnapshot();
    release();
    await writeLinks(cluster, leader, 5);
    await cluster.run(3);
    expect(snapshots.opened).toBe(1);
    expect(replicaAt(cluster, follower).machine.appliedIndex).toBe(replicaAt(cluster, leader).machine.appliedIndex);
    expect(kept()).toBeLessThan(25);
  });

  it('is compacted when the follower keeps falling further behind', async () => {
    const { cluster, leader, kept } = await afterLongSnapshot();
    await writeLinks(cluster, leader, 45);
    expect(kept()).toBeLessThan(60);
  });

  it('is compacted when the follower stops responding', async () => {
    const { cluster, leader, follower, kept } = await afterLongSnapshot();
    cluster.network.cut(engineAt(cluster, follower).nodeId);
    await cluster.run(60);
    await writeLinks(cluster, leader, 1);
    expect(kept()).toBeLessThan(25);
  });

  it('is compacted when another replica becomes leader', async () => {
    const { cluster, leader, kept } = await afterLongSnapshot();
    const other = (leader + 2) % 3;
    replicaAt(cluster, leader).raw.transferLeader(replicaAt(cluster, other).replicaId);
    await cluster.until('the transfer', () => replicaAt(cluster, other).isLeader);
    await writeLinks(cluster, other, 2);
    expect(kept()).toBeLessThan(25);
  });

  it("is retained if entries are applied between a quorum check and the follower's next response", async () => {
    const cluster = await formedCluster(3, { compactEntries: 10 });
    const { leader, follower } = await rolesIn(cluster);
    await cluster.run(2);
    withholdEntries(cluster, follower);
    const { peers } = engineAt(cluster, follower).deps;
    const send = peers.send.bind(peers);
    const late: [string, PeerFrame][] = [];
    peers.send = (to, frame) => void late.push([to, frame]);
    for (let i = 0; i < 34; i++) {
      await cluster.pass(90);
      for (const engine of cluster.engines) engine.tick();
      const payload = encodeList([create(`late${i}`, 'https://example.com/')], encodeCommand);
      engineAt(cluster, leader).submit({ kind: 'write', shard: 1, payload, timeoutMs: 9000 }, () => {});
      await cluster.pass(5);
      await cluster.pass(5);
      for (const [to, frame] of late.splice(0)) send(to, frame);
    }
    const next = replicaAt(cluster, follower).log.lastIndex() + 1;
    expect(replicaAt(cluster, leader).log.firstIndex()).toBeLessThanOrEqual(next);
  });
});
