// SPDX-License-Identifier: Apache-2.0
// Creates a backup. The job copies the chunks and checkpoint parts that the backup store lacks, reads the copies back,
// and stores the manifest last, so a backup never appears in the store until it is complete. Objects are immutable and
// keep their names. Backups can therefore share objects, and a new attempt reuses the objects that an interrupted
// attempt copied.
import { asBackedUp, bytesOf, objectsOf, summaryOf } from '../../../../core/backup/backup-contents.ts';
import type { BackupObject } from '../../../../core/backup/backup-contents.ts';
import { backupManifestName } from '../../../../core/backup/backup-names.ts';
import { documentVersion } from '../../../../core/backup/manifests.ts';
import type { BackupManifest } from '../../../../core/backup/manifests.ts';
import { clusterPrefix, nameInCluster } from '../../../../core/lifecycle/chunk-names.ts';
import { copyObject } from '../../../cold/object-store/copy-object.ts';
import { listObjects, putDocument } from '../../../cold/object-store/documents.ts';
import { ObjectMissingError } from '../../../cold/object-store/object-source.ts';
import { readBackupManifest } from '../catalog.ts';
import { damageIn, damageOfBytes } from '../damage.ts';
import { BackupError } from './backup-ports.ts';
import type { JobRun } from './backup-ports.ts';
import { backupSource } from './backup-source.ts';
import { extendLocks } from './extend-locks.ts';

const deleteTimeoutMs = 20_000;

/** @throws BackupError, ObjectStoreError, SupersededError, ServiceError */
export async function createBackup(run: JobRun): Promise<void> {
  const { clusterId, job, target } = run;
  if ((await readBackupManifest(target, job.backup)) instanceof ObjectMissingError) await copyAndPublish(run);
  // If the manifest was just published, this read also verifies that it was stored correctly.
  const manifest = await readBackupManifest(target, job.backup);
  if (manifest instanceof Error) throw new BackupError(`${manifest.message}; delete backup ${job.backup}`);
  if (manifest.clusterId !== clusterId || manifest.jobId !== job.id)
    throw new BackupError(`backup ${job.backup} already exists; choose another name`);
  const lock = await extendLocks(run, manifest);
  await run.save((state) => ({ ...state, last: summaryOf(manifest), lock }));
}

async function copyAndPublish(run: JobRun): Promise<void> {
  const { context, clusterId, job } = run;
  const startedAtMs = context.clock.nowMs();
  const { map, shards } = await backupSource(run);
  const stored = await sizesInStore(run);
  const trusted = await trustedNames(run);
  const nameOf = ({ object }: BackupObject): string => nameInCluster(object.name, clusterId);
  const isStored = (one: BackupObject): boolean => stored.get(nameOf(one)) === one.object.sizeBytes;
  const unchecked = objectsOf(shards).filter((one) => !isStored(one) || !trusted.has(nameOf(one)));
  const copiedBytes = bytesOf(unchecked.filter((one) => !isStored(one)));
  const manifest: BackupManifest = {
    kind: 'backup',
    version: documentVersion,
    clusterId,
    name: job.backup,
    jobId: job.id,
    startedAtMs,
    map,
    shards: shards.map((shard) => asBackedUp(shard, clusterId)),
    copiedBytes,
  };
  run.report({ bytes: copiedBytes + bytesOf(unchecked) });
  for (const one of unchecked) await storeCopy(run, one, nameOf(one));
  await publish(run, manifest);
}

async function publish({ target, context, save }: JobRun, manifest: BackupManifest): Promise<void> {
  await save();
  await putDocument(target, backupManifestName(manifest.name), { ...manifest, writtenAtMs: context.clock.nowMs() });
}

async function sizesInStore({ target, clusterId }: JobRun): Promise<ReadonlyMap<string, number>> {
  const sizes = new Map<string, number>();
  for await (const { name, size } of listObjects(target, clusterPrefix(clusterId))) sizes.set(name, size);
  return sizes;
}

/**
 * Returns the objects that the last backup already verified. If a verification has found damage, no object is trusted.
 */
async function trustedNames({ target, save }: JobRun): Promise<ReadonlySet<string>> {
  const { last, verification } = await save();
  if (last === undefined || (verification?.damagedCount ?? 0) > 0) return new Set();
  const manifest = await readBackupManifest(target, last.name);
  return new Set(manifest instanceof Error ? [] : objectsOf(manifest.shards).map(({ object }) => object.name));
}

/**
 * Ensures that the backup store has an intact copy. Replacing a damaged copy also repairs the other backups that share
 * it.
 */
async function storeCopy(run: JobRun, source: BackupObject, name: string): Promise<void> {
  const { context, target } = run;
  const copyAndCheck = async (): Promise<Error | undefined> =>
    (await damageIn(async () => copyObject({ ...target, from: context, to: target }, source.object, name))) ??
    damageOfBytes(target, { ...source.object, name });
  if ((await copyAndCheck()) === undefined) return;
  const original = await damageOfBytes({ ...target, objects: context.objects }, source.object);
  if (original !== undefined) {
    const advice = source.kind === 'chunk' ? 'run shortlink chunk scrub --repair' : 'try again later';
    throw new BackupError(`cannot copy ${source.object.name} from the object store (${original.message}); ${advice}`);
  }
  await run.save();
  await target.objects.delete(name, { timeoutMs: deleteTimeoutMs });
  const damage = await copyAndCheck();
  if (damage !== undefined) throw new BackupError(`the backup store returns ${name} damaged: ${damage.message}`);
}
