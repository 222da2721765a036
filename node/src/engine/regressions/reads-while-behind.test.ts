// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import type { BarrierOutcome } from '../contract/engine-api.ts';
import { create, engineAt, formedCluster, read, write } from '../testing/engine-client.ts';
import { leaveBehind, replicaAt, rolesIn } from './testing/first-shard.ts';
import { HeldSnapshots } from './testing/held-snapshots.ts';

it('if a node is waiting for a snapshot, it forwards reads until it has caught up (H-I17)', async () => {
  const cluster = await formedCluster(3, { compactEntries: 10 });
  const { leader, follower } = await rolesIn(cluster);
  const engine = engineAt(cluster, follower);
  const barrier = async () => {
    let outcome: BarrierOutcome | undefined;
    engine.barrier(1, 5000, (response) => (outcome = response));
    await cluster.until('a response long before the deadline', () => outcome !== undefined, 5);
    return outcome?.kind;
  };
  const snapshots = new HeldSnapshots(cluster);
  await leaveBehind(cluster, leader, follower);
  await cluster.until('the start of the snapshot', () => snapshots.opened > 0);
  await write(cluster, engineAt(cluster, leader), create('new', 'https://example.com/new'));
  expect(engine.health().ready).toBe(true);

  // The first barrier fails. A serving thread then retries, and is directed to another node.
  expect([await barrier(), await barrier()]).toEqual(['failed', 'elsewhere']);
  expect(await read(cluster, engine, 'new')).toMatchObject({ link: { url: 'https://example.com/new' } });

  snapshots.finish();
  const { appliedIndex } = replicaAt(cluster, leader).machine;
  await cluster.until(
    'the follower catches up',
    () => replicaAt(cluster, follower).machine.appliedIndex >= appliedIndex,
  );
  expect(await barrier()).toBe('view');
});
