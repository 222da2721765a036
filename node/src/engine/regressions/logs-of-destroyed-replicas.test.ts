// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { FakeDisk } from '../../../sim/disk/disk.ts';
import { putReplicaRecord, readReplicaRecord } from '../storage/directory.ts';
import { entryKey, entryRange } from '../storage/engine-keys.ts';
import type { ReplicaKey } from '../storage/engine-keys.ts';
import { engineAt, formedCluster } from '../testing/engine-client.ts';
import type { TestCluster } from '../testing/test-cluster.ts';
import { replicaAt, writeLinks } from './testing/first-shard.ts';

function logRows(cluster: TestCluster, i: number, key: ReplicaKey): number {
  return engineAt(cluster, i).deps.kv.scan('raft', entryRange(key, 0, Number.MAX_SAFE_INTEGER), { limit: 100 }).length;
}

it('if a crash leaves behind the log of a destroyed replica, the log is deleted at startup', async () => {
  const cluster = await formedCluster(1);
  await writeLinks(cluster, 0, 5);
  const { key } = replicaAt(cluster, 0);
  await cluster.stop(0);
  const disk = new FakeDisk(defined(cluster.platters[0], 'platter'));
  const batch = disk.batch();
  putReplicaRecord({ ...defined(readReplicaRecord(disk, 1), 'record'), replicaId: undefined }, batch);
  disk.write(batch, { sync: true });
  await disk.close();
  cluster.start(0);
  expect(logRows(cluster, 0, key)).toBe(0);
});

it("startup deletes the log of a shard's older replica, and keeps the log of the current replica", async () => {
  const cluster = await formedCluster(3);
  await writeLinks(cluster, 0, 5);
  await cluster.run(2);
  const newest = Math.max(...[0, 1, 2].map((i) => replicaAt(cluster, i).replicaId));
  const node = [0, 1, 2].findIndex((i) => replicaAt(cluster, i).replicaId === newest);
  const { key } = replicaAt(cluster, node);
  const older = { shard: 1, replicaId: newest - 1 };
  const { kv } = engineAt(cluster, node).deps;
  const batch = kv.batch();
  batch.put('raft', entryKey(older, 7), Uint8Array.of(1));
  kv.write(batch, { sync: true });
  const rows = logRows(cluster, node, key);
  await cluster.stop(node);
  cluster.start(node);
  expect([logRows(cluster, node, older), logRows(cluster, node, key)]).toEqual([0, rows]);
});
