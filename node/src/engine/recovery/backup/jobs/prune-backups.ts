// SPDX-License-Identifier: Apache-2.0
// Deletes backups, and then the objects that no remaining backup references. A cluster expires only its own backups, so
// a restored or copied cluster that shares the backup store cannot delete the original cluster's backups.
import type { ClusterId } from '@shortlink/common/ids.ts';
import { objectsOf, summaryOf } from '../../../../core/backup/backup-contents.ts';
import { backupManifestName, isRowsObjectOf } from '../../../../core/backup/backup-names.ts';
import { pendingJobs } from '../../../../core/backup/backup-state.ts';
import type { BackupSummary } from '../../../../core/backup/backup-state.ts';
import { clusterPrefix } from '../../../../core/lifecycle/chunk-names.ts';
import { listObjects } from '../../../cold/object-store/documents.ts';
import { StoreClock } from '../../../cold/object-store/store-clock.ts';
import { backupsIn, readBackupManifest } from '../catalog.ts';
import { BackupError } from './backup-ports.ts';
import type { JobRun } from './backup-ports.ts';

const timeoutMs = 30_000;
/** The number of deletions between checks that this node still owns the job. */
const batchSize = 50;
const staleUploadMs = 24 * 60 * 60_000;

/**
 * Deletes the manifest of the job's backup. If this cluster created the backup, `pruneBackups` deletes the backup's
 * objects later. Otherwise, this function deletes them.
 */
export async function deleteBackup(run: JobRun): Promise<void> {
  const { target, job, clusterId } = run;
  const manifest = await readBackupManifest(target, job.backup);
  if ((await run.save()).last?.name === job.backup)
    throw new BackupError(`${job.backup} is the newest backup and is always kept; create another one first`);
  await deleteAll(run, [backupManifestName(job.backup)]);
  await run.save((state) =>
    state.verification?.backup === job.backup ? { ...state, verification: undefined } : state,
  );
  if (manifest instanceof Error || manifest.clusterId === clusterId) return;
  // The cluster that created this backup may be running and copying objects for its next backup, so delete only this
  // backup's objects.
  await deleteUnneeded(
    run,
    manifest.clusterId,
    objectsOf(manifest.shards).map(({ object }) => object.name),
  );
}

/** @throws ObjectStoreError, ServiceError */
export async function pruneBackups(run: JobRun, keepMs: number): Promise<void> {
  const { target, clusterId, context } = run;
  const own: (BackupSummary & { readonly modifiedMs: number })[] = [];
  for await (const { manifest, modifiedMs } of backupsIn(target))
    if (!(manifest instanceof Error) && manifest.clusterId === clusterId)
      own.push({ ...summaryOf(manifest), modifiedMs });
  const saved = await run.save();
  const { last } = saved;
  // Deleting the backup of an overtaken verification would make it report missing objects.
  const isAwaited = (name: string): boolean =>
    pendingJobs(saved).some(({ id, kind, backup }) => id < run.job.id && kind === 'verify' && backup === name);
  const nowMs = await new StoreClock(target.objects, context.clock, async () => true).nowMs(clusterId, own);
  const older = own.filter(({ name }) => name !== last?.name);
  // If the newest backup is lost or unreadable, keep all of the older ones.
  const expired =
    older.length < own.length
      ? older.filter(({ name, modifiedMs }) => nowMs - modifiedMs >= keepMs && !isAwaited(name))
      : [];
  await deleteAll(
    run,
    expired.map(({ name }) => backupManifestName(name)),
  );
  // A delete request can reach the store late, after a timeout or from a paused former leader, so the request must
  // never target an object that a later backup may use. An object is safe to delete if it predates the newest backup
  // and is not referenced by that backup, because the cluster will never use such an object again.
  const newestMs = own.reduce((newest, { modifiedMs }) => Math.max(newest, modifiedMs), -Infinity);
  const stored: string[] = [];
  for await (const { name, modifiedMs } of listObjects(target, clusterPrefix(clusterId)))
    if (modifiedMs < newestMs && isRowsObjectOf(clusterId, name)) stored.push(name);
  const unreadable = await deleteUnneeded(run, clusterId, stored);
  const left = older.filter((one) => !expired.includes(one)).map(({ startedAtMs }) => startedAtMs);
  const oldestAtMs = left.length === 0 ? undefined : left.reduce((a, b) => Math.min(a, b));
  await run.save(({ verification, ...state }) => {
    const isObsolete = verification?.damagedCount !== 0 && expired.some(({ name }) => name === verification?.backup);
    return { ...state, oldestAtMs, unreadable, verification: isObsolete ? undefined : verification };
  });
  const stale = { prefix: clusterPrefix(clusterId), startedBeforeMs: Math.max(0, nowMs - staleUploadMs) };
  await target.objects.abortUploads(stale, { timeoutMs });
}

/**
 * Deletes the candidate objects that no backup of the cluster `owner` references.
 * @returns the name of an unreadable backup, if there is one. Nothing is deleted in that case.
 */
async function deleteUnneeded(
  run: JobRun,
  owner: ClusterId,
  candidates: readonly string[],
): Promise<string | undefined> {
  const unneeded = new Set(candidates);
  for await (const { name, manifest } of backupsIn(run.target)) {
    if (manifest instanceof Error) return name;
    if (manifest.clusterId === owner) for (const { object } of objectsOf(manifest.shards)) unneeded.delete(object.name);
  }
  await deleteAll(run, [...unneeded]);
  return undefined;
}

async function deleteAll({ context, clusterId, target, save }: JobRun, names: readonly string[]): Promise<void> {
  for (const [i, name] of names.entries()) {
    if (i % batchSize === 0) {
      await context.history.assertOwn(clusterId);
      await save();
    }
    await target.objects.delete(name, { timeoutMs });
  }
}
