// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { newestLevel } from '@shortlink/common/levels.ts';
import { expect, test, vi } from 'vitest';
import { FakeDisk, FakePlatter } from '../../../../sim/disk/disk.ts';
import { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import { checkpointPrefix, clusterManifestPrefix, shardManifestPrefix } from '../../../core/backup/backup-names.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { namesIn } from '../backup/testing/keys.ts';
import { pausedCluster } from '../backup/testing/paused-cluster.ts';
import { countRestores } from './count-restores.ts';
import { readNamedBackup } from './open-source.ts';
import { newerCheckpointAtMs, readBackup } from './read-backup.ts';
import { readInventory } from './read-inventory.ts';
import { isSalvageComplete } from './read-salvage.ts';
import { restoreContext, restoreInMemory } from './testing/restore-in-memory.ts';

const open = pausedCluster();
const takeOver = true;

async function start() {
  const cluster = await open();
  const { bucket, nowMs } = cluster;
  const context = restoreContext(bucket, nowMs);
  const elsewhere = { ...context, to: restoreContext(new MemoryBucket(), nowMs).to, toUrl: 's3://new' };
  return { ...cluster, context, elsewhere };
}

test.each([
  [{ copy: true }, '--backup and --copy require objectStore.url'],
  [{ takeOver }, 'has chunks, so the new cluster requires objectStore.url'],
])('a restore with %j needs an object store', async (options, message) => {
  const { context } = await start();
  await expect(restoreInMemory(context, 1, { ...options, hasObjectStore: false })).rejects.toThrow(message);
});

test('a cluster whose manifests are all damaged cannot be restored', async () => {
  const { context, bucket, clusterId } = await start();
  for (const name of namesIn(bucket, clusterManifestPrefix(clusterId))) bucket.corrupt(name, 50);
  await expect(readBackup(context, clusterId)).rejects.toThrow('no intact manifest');
});

test('a backup needs all of its shards and a known feature level', async () => {
  const { context, manifest } = await start();
  await expect(readNamedBackup(context, { ...manifest, shards: [] }, true)).rejects.toThrow('lacks shard');
  const map = { ...manifest.map, level: newestLevel + 1 };
  await expect(readNamedBackup(context, { ...manifest, map }, true)).rejects.toThrow('requires a newer release');
});

test('a shard without documents is restored empty if damage is skipped', async () => {
  const { context, bucket, clusterId } = await start();
  for (const prefix of [shardManifestPrefix(clusterId, 1), checkpointPrefix(clusterId, 1)])
    for (const name of namesIn(bucket, prefix)) bucket.delete(name);
  const { report } = await restoreInMemory(context, 1, { takeOver, skipDamaged: true });
  expect(report.shards[0]).toMatchObject({ chunks: 0, checkpointRows: 0 });
  expect(report.problems.join()).toContain('shard 1 has no manifest');
});

test('a copy can be repeated until its nodes have uploaded something', async () => {
  const { elsewhere } = await start();
  const copy = async () => (await restoreInMemory(elsewhere, 1, { copy: true })).report.clusterId;
  expect(await copy()).not.toBe(await copy());
});

test('only one of two concurrent restores succeeds', async () => {
  const { context } = await start();
  const openVolumes = async () => {
    await restoreInMemory(context, 1, { takeOver });
    return [new FakeDisk(new FakePlatter())];
  };
  await expect(restoreInMemory(context, 1, { takeOver, openVolumes })).rejects.toThrow('another rebuild has created');
});

test('a restore stops if the marker of another has vanished', async () => {
  const { context } = await start();
  vi.spyOn(context.from.objects, 'put').mockResolvedValue('exists');
  await expect(restoreInMemory(context, 1, { takeOver })).rejects.toThrow('was deleted in the meantime');
});

test('neither a bug nor an outage is treated as an unreadable cluster', async () => {
  const { context, clusterId } = await start();
  const stored = await readBackup(context, clusterId);
  vi.spyOn(context.from.objects, 'list').mockRejectedValueOnce(new ObjectStoreError('timeout', 'an outage'));
  await expect(readInventory(context, { cluster: clusterId })).rejects.toThrow('an outage');
  vi.spyOn(context.from.objects, 'get').mockRejectedValue(new TypeError('a bug'));
  await expect(readInventory(context, { cluster: clusterId })).rejects.toThrow('a bug');
  await expect(newerCheckpointAtMs(context, stored)).rejects.toThrow('a bug');
});

test('a salvage that has not started is not complete', async () => {
  const { context, clusterId } = await start();
  expect(await isSalvageComplete({ ...context.from, yieldThread: context.yieldThread, clusterId })).toBe(false);
});

test('the restores of an unrelated cluster in the same store are not counted', async () => {
  const { context, clusterId } = await start();
  await restoreInMemory(context, 1, { takeOver });
  const state = await readBackup(context, clusterId);
  const stored = { ...state, map: { ...state.map, clusterId: 'unrelated' } };
  const inventory = await readInventory(context, { cluster: undefined });
  const { rebuilt } = await countRestores({ context, inventory, stored }, 'new');
  expect(rebuilt).toEqual({ origin: 'unrelated', count: 1 });
});
