// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import { SimObjectStore } from '../../../../sim/object-store/sim-object-store.ts';
import { zlibChunkCodec } from '../../../adapters/system/zlib-chunk-codec.ts';
import { backupManifestName, clusterManifestName } from '../../../core/backup/backup-names.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { putDocument } from '../../cold/object-store/documents.ts';
import { restoreContext } from '../restore/testing/restore-in-memory.ts';
import { readBackupManifest } from './catalog.ts';
import { newBackupGuard, newFormationGuard } from './formation-guard.ts';
import { startBackupCluster } from './testing/backup-cluster.ts';

const clusterId = '7f0e3c1a-0000-4000-8000-000000000001';

/** Creates an empty bucket and a guard, and records the peak number of requests in flight. */
function newGuard() {
  const bucket = new MemoryBucket();
  const requests = { open: 0, mostOpen: 0 };
  const guard = newFormationGuard('s3://links', async () => {
    const timers = { after: () => () => {} };
    const store = new SimObjectStore({ bucket, timers, clock: { nowMs: () => 0, monotonicMs: () => 0 } });
    const list = store.list.bind(store);
    store.list = async (query, options) => {
      requests.mostOpen = Math.max(requests.mostOpen, ++requests.open);
      await new Promise(setImmediate);
      requests.open--;
      return list(query, options);
    };
    return store;
  });
  return { bucket, requests, guard };
}

it('allows formation if the object store is empty, but not if it contains another cluster', async () => {
  const { bucket, guard } = newGuard();
  expect(await guard.rejectionReason()).toBeUndefined();
  bucket.put(clusterManifestName(clusterId, 1), new Uint8Array(1), 0);
  expect((await guard.rejectionReason())?.message).toContain(
    `the object store s3://links already contains cluster ${clusterId}`,
  );
});

it('sends all requests concurrently, so that timeouts do not add up', async () => {
  const { requests, guard } = newGuard();
  await guard.rejectionReason();
  expect(requests.mostOpen).toBe(16);
});

it('blocks formation if the backup store has a backup, even a damaged one, or cannot be read', async () => {
  const bucket = new MemoryBucket();
  const guard = newBackupGuard('s3://backups', async () => restoreContext(bucket, 0).from.objects, zlibChunkCodec);
  expect(await guard.rejectionReason()).toBeUndefined();
  bucket.put(backupManifestName('daily'), new Uint8Array(1), 0);
  expect((await guard.rejectionReason())?.message).toMatch(
    /^formation is refused: the backup store s3:..backups contains backups/,
  );
  const open = async (): Promise<never> => Promise.reject(new ObjectStoreError('unavailable', 'no response'));
  expect((await newBackupGuard('s3://backups', open, zlibChunkCodec).rejectionReason())?.message).toMatch(
    /^the backup store s3:..backups, which may contain .*: no response/,
  );
});

it('names the cluster of the newest backup, which a restore would use', { tags: ['integration'] }, async () => {
  const { bucket, run } = await startBackupCluster();
  await run('create', 'before');
  const store = { objects: restoreContext(bucket, 0).from.objects, codec: zlibChunkCodec };
  const before = await readBackupManifest(store, 'before');
  assert(!(before instanceof Error), 'the backup must be readable');
  const restored = { ...before, clusterId, map: { ...before.map, clusterId }, name: 'later', jobId: before.jobId + 1 };
  await putDocument(store, backupManifestName('later'), restored);
  const guard = newBackupGuard('s3://backups', async () => store.objects, zlibChunkCodec);
  expect((await guard.rejectionReason())?.message).toContain(`backups of cluster ${clusterId}`);
});
