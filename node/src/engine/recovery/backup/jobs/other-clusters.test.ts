// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { MemoryBucket } from '../../../../../sim/object-store/memory-bucket.ts';
import { objectsOf } from '../../../../core/backup/backup-contents.ts';
import { detectionMs } from '../../../../core/backup/backup-evidence.ts';
import { backupManifestName, backupOfName, supersededName } from '../../../../core/backup/backup-names.ts';
import type { BackupPolicy } from '../../../../core/backup/backup-policy.ts';
import { documentVersion } from '../../../../core/backup/manifests.ts';
import { putDocument } from '../../../cold/object-store/documents.ts';
import { during } from '../../../testing/large-messages.ts';
import { latestBackupName } from '../../restore/testing/latest-backup.ts';
import { restoreContext } from '../../restore/testing/restore-in-memory.ts';
import { readBackupManifest } from '../catalog.ts';
import { startBackupCluster } from '../testing/backup-cluster.ts';
import { namesIn, putKey } from '../testing/keys.ts';

function storeOf(bucket: MemoryBucket) {
  return restoreContext(bucket, 0).to;
}

function copyObjects(from: MemoryBucket, to: MemoryBucket, atMs = 0): void {
  for (const name of namesIn(from)) to.put(name, defined(from.get(name), name), atMs);
}

async function start(seed: number, policy: Partial<BackupPolicy> = {}) {
  const started = await startBackupCluster(policy, { seed });
  const node = defined(started.chunks.nodes[0], 'node');
  return { ...started, node, clusterId: defined(node.context.shards.map(), 'the map').clusterId };
}

it.each([
  ['had its object store here', 'current', ['own', 'late']],
  ['runs elsewhere, and was only restored here by mistake', 'none', ['own', 'late', 'early']],
  ['has moved elsewhere, and left outdated objects here', 'outdated', ['own', 'late', 'early']],
])(
  'replaces and expires the backups of a superseded cluster only if it has stopped: one that %s',
  async (_, objects, kept) => {
    const [own, other] = [await start(1, { keepMs: 60_000 }), await start(2, { keepMs: 60_000 })];
    await putKey(other.chunks, 0, 'early');
    await other.run('create', 'early');
    if (objects === 'outdated') copyObjects(other.chunks.bucket, own.chunks.bucket);
    await putKey(other.chunks, 0, 'late');
    await other.run('create', 'late');
    if (objects === 'current') copyObjects(other.chunks.bucket, own.chunks.bucket);
    copyObjects(other.bucket, own.bucket);
    const marker = { kind: 'superseded', version: documentVersion, by: own.clusterId, atMs: 0 } as const;
    const { clusterId } = other;
    await putDocument(storeOf(own.chunks.bucket), supersededName(clusterId), { ...marker, clusterId });

    await own.run('create', 'own');
    expect(await own.names()).toEqual(kept);
    const manifests = await Promise.all(
      kept.slice(1).map(async (name) => readBackupManifest(storeOf(own.bucket), name)),
    );
    const needed = manifests.flatMap((one) => (one instanceof Error ? [] : objectsOf(one.shards)));
    expect(new Set(namesIn(own.bucket, `${clusterId}/`))).toEqual(new Set(needed.map(({ object }) => object.name)));
    const latest = await latestBackupName(storeOf(own.bucket), undefined).catch(String);
    expect(latest).toMatch(objects === 'current' ? /^own$/ : /2 clusters have backups here/);
  },
);

it('the backups of a replaced cluster are kept for that cluster’s own retention, if it is longer', async () => {
  const [own, other] = [await start(1, { keepMs: 60_000 }), await start(2)];
  for (const name of ['early', 'late']) await other.run('create', name);
  copyObjects(other.chunks.bucket, own.chunks.bucket);
  copyObjects(other.bucket, own.bucket, own.chunks.cluster.nowMs - 86_400_000);
  const marker = { kind: 'superseded', version: documentVersion, by: own.clusterId, atMs: 0 } as const;
  const { clusterId } = other;
  await putDocument(storeOf(own.chunks.bucket), supersededName(clusterId), { ...marker, clusterId });
  await own.run('create', 'own');
  expect(await own.names()).toEqual(['own', 'late', 'early']);
});

it.each([
  [{ early: 4, late: 3 }, ['own', 'late']],
  [{ early: 9, late: 3 }, ['own', 'late', 'early']],
  [{ early: 1.5, late: 0.9 }, ['own', 'late', 'early']],
])('without a recorded retention, replaced backups with the ages %j in days leave %j', async (ages, kept) => {
  const dayMs = 86_400_000;
  const [own, other] = [await start(1, { keepMs: dayMs }), await start(2)];
  for (const [name, days] of Object.entries(ages)) {
    await other.run('create', name);
    const manifest = await readBackupManifest(storeOf(other.bucket), name);
    if (manifest instanceof Error) throw manifest;
    const store = restoreContext(own.bucket, own.chunks.cluster.nowMs - days * dayMs).to;
    await putDocument(store, backupManifestName(name), { ...manifest, keepMs: undefined });
  }
  copyObjects(other.chunks.bucket, own.chunks.bucket);
  const marker = { kind: 'superseded', version: documentVersion, by: own.clusterId, atMs: 0 } as const;
  const { clusterId } = other;
  await putDocument(storeOf(own.chunks.bucket), supersededName(clusterId), { ...marker, clusterId });
  await own.run('create', 'own');
  expect(await own.names()).toEqual(kept);
});

/** The rehearsal is a restore without `--copy`, which has made its first backup in production's backup store. */
async function rehearse(policy: Partial<BackupPolicy> = {}) {
  const [production, rehearsal] = [await start(1, policy), await start(2)];
  await production.run('create', 'production');
  copyObjects(production.bucket, rehearsal.bucket);
  await rehearsal.run('create', 'rehearsal');
  const manifest = await readBackupManifest(storeOf(rehearsal.bucket), 'rehearsal');
  if (manifest instanceof Error) throw manifest;
  const { clusterId } = production;
  const map = { ...manifest.map, policy: { ...manifest.map.policy, rebuilt: { origin: clusterId, count: 1 } } };
  const edited = new MemoryBucket();
  await putDocument(storeOf(edited), backupManifestName('rehearsal'), { ...manifest, map });
  for (const name of namesIn(rehearsal.bucket)) if (backupOfName(name) !== undefined) rehearsal.bucket.delete(name);
  copyObjects(edited, rehearsal.bucket, rehearsal.chunks.cluster.nowMs);
  copyObjects(production.bucket, rehearsal.bucket);
  const marker = { kind: 'superseded', version: documentVersion, by: rehearsal.clusterId, atMs: 0 } as const;
  await putDocument(storeOf(rehearsal.chunks.bucket), supersededName(clusterId), { ...marker, clusterId });
  return { production, rehearsal };
}

it('a rehearsal without --copy deletes production’s newest backup only by the cluster’s ID (M-I20)', async () => {
  const { production, rehearsal } = await rehearse();
  const { clusterId: cluster } = production;
  const remove = async (request: { readonly cluster?: string }) =>
    during(
      rehearsal.chunks,
      rehearsal.node.backups.submit({ kind: 'delete', backup: 'production', ...request }, { deadlineMs: Infinity }),
    );
  for (const request of [{}, { cluster: 'another' }])
    await expect(remove(request)).rejects.toThrow(`backup delete --cluster ${cluster}`);
  await remove({ cluster });
  await rehearsal.chunks.until('the deletion', () => namesIn(rehearsal.bucket, 'backups/').length === 1);
});

it('production responds to a rehearsal’s backup with its own (M-I20)', async () => {
  const { production, rehearsal } = await rehearse({ intervalMs: 86_400_000 });
  copyObjects(rehearsal.bucket, production.bucket);
  expect((await production.names())[0]).toBe('rehearsal');
  production.chunks.cluster.nowMs += detectionMs;
  for (let round = 0; round < 100; round++) await production.chunks.round();
  expect((await production.names()).indexOf('rehearsal')).toBe(1);
});

it('beside a --copy, reports a damaged manifest that stops a restore of its own latest backup', async () => {
  const { bucket, chunks, clusterId, run, status } = await start(1);
  const copy = await start(2);
  await run('create', 'own');
  await copy.run('create', 'copy');
  const manifest = await readBackupManifest(storeOf(copy.bucket), 'copy');
  if (manifest instanceof Error) throw manifest;
  const policy = { ...manifest.map.policy, rebuilt: { origin: clusterId, count: 1, isCopy: true } };
  await putDocument(storeOf(bucket), backupManifestName('copy'), { ...manifest, map: { ...manifest.map, policy } });
  const statusLater = async () => {
    chunks.cluster.nowMs += detectionMs;
    for (let round = 0; round < 10; round++) await chunks.round();
    return status();
  };
  expect(await statusLater()).toMatchObject({ problem: undefined, warning: expect.stringContaining('a copy of') });

  bucket.put(backupManifestName('unknown'), Uint8Array.of(1), chunks.cluster.nowMs);
  await expect(latestBackupName(storeOf(bucket), clusterId)).rejects.toThrow('may be the newest');
  expect((await statusLater()).problem?.message).toContain('shortlink backup delete unknown');
});
