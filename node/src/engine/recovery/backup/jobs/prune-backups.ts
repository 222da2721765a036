// SPDX-License-Identifier: Apache-2.0
// Deletes backups, and then the objects that no remaining backup references. A cluster expires the backups of its own
// history, and all but the newest of each cluster that it has replaced (M-I20).
import { defined } from '@shortlink/common/assert.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import { objectsOf } from '../../../../core/backup/backup-contents.ts';
import { isDoubtful } from '../../../../core/backup/backup-evidence.ts';
import { entryOf, isInHistory } from '../../../../core/backup/backup-heads.ts';
import { backupManifestName, isRowsObjectOf } from '../../../../core/backup/backup-names.ts';
import { comparePositions, positionOf } from '../../../../core/backup/backup-order.ts';
import type { BackupPosition } from '../../../../core/backup/backup-order.ts';
import type { BackupPolicy } from '../../../../core/backup/backup-policy.ts';
import { pendingJobs } from '../../../../core/backup/backup-state.ts';
import type { BackupState } from '../../../../core/backup/backup-state.ts';
import type { BackupManifest } from '../../../../core/backup/manifests.ts';
import type { Catalog } from '../../../../core/backup/restore/inventory.ts';
import { isFuture, isRetentionHeld } from '../../../../core/cluster/retention-hold.ts';
import { clusterPrefix } from '../../../../core/lifecycle/chunk-names.ts';
import { ObjectStoreError } from '../../../../ports/object-store.ts';
import { listObjects } from '../../../cold/object-store/documents.ts';
import { StoreClock } from '../../../cold/object-store/store-clock.ts';
import { backupsIn, readBackupManifest, readCatalog } from '../catalog.ts';
import { rejectionOrThrow } from '../damage.ts';
import { expiringOfReplaced } from './abandoned-backups.ts';
import { BackupError } from './backup-ports.ts';
import type { JobRun } from './backup-ports.ts';
import { inspectBackup } from './inspect-backup.ts';

interface OwnBackup extends BackupPosition {
  readonly hasSequence: boolean;
  readonly name: string;
  readonly modifiedMs: number;
}

const timeoutMs = 30_000;
/** The number of deletions between checks that this node still owns the job. */
const batchSize = 50;
const staleUploadMs = dayMs;

/**
 * Deletes the manifest of the job's backup. If this cluster created the backup, `pruneBackups` deletes the backup's
 * objects later. Otherwise, this function deletes them.
 */
export async function deleteBackup(run: JobRun): Promise<void> {
  const { target, job, clusterId } = run;
  const manifest = await readBackupManifest(target, job.backup).catch(rejectionOrThrow);
  if ((await run.save()).last?.name === job.backup)
    throw new BackupError(`${job.backup} is the newest backup and is always kept; create another one first`);
  await deleteAll(run, [backupManifestName(job.backup)]);
  await run.save((state) =>
    state.verification?.backup === job.backup ? { ...state, verification: undefined } : state,
  );
  if (!(manifest instanceof Error) && manifest.clusterId !== clusterId) await deleteObjectsOf(run, manifest);
}

/** The other cluster may be running and copying objects for its next backup, so only this backup's objects are deleted. */
async function deleteObjectsOf(run: JobRun, manifest: BackupManifest): Promise<void> {
  await deleteUnneeded(
    run,
    manifest.clusterId,
    objectsOf(manifest.shards).map(({ object }) => object.name),
  );
}

/** @throws ObjectStoreError, ServiceError */
export async function pruneBackups(run: JobRun, { keepMs }: BackupPolicy): Promise<void> {
  const { target, clusterId, context } = run;
  const saved = await run.save();
  const own = await ownBackups(run, saved);
  const newest = own.find(({ name }) => name === saved.last?.name);
  const storeClock = new StoreClock(target.objects, context.clock, async () => true);
  const nowMs = await storeClock.nowMs(clusterId, newest && [newest]);
  // An age counts only as far as the clocks of both the store and this node confirm it.
  const confirmedMs = Math.min(nowMs, context.clock.nowMs());
  const older = withPlausibleTimes(own, nowMs).filter(({ name }) => name !== newest?.name);
  // Deleting the backup of an overtaken verification would make it report missing objects.
  const isAwaited = (name: string): boolean =>
    pendingJobs(saved).some(({ id, kind, backup }) => id < run.job.id && kind === 'verify' && backup === name);
  const { backups } = await readCatalog(target);
  const replaced = withPlausibleTimes(expiringOfReplaced(clusterId, backups), nowMs).filter((one) =>
    mayExpireWith(one, backups, { keepMs, nowMs: confirmedMs }),
  );
  // A cluster that wrote no sequence could not hold its retention after a downtime, and only its backups allow a return to
  // its release. They therefore outlast the first backup after the upgrade.
  const candidates = older.at(-1)?.hasSequence === false ? [] : [...replaced, ...older];
  const due = candidates.filter(({ name, modifiedMs }) => confirmedMs - modifiedMs >= keepMs && !isAwaited(name));
  const expired = due.length > 0 && (await mayExpire(run, saved)) ? due : [];
  for (const { name } of expired) {
    const isOwn = older.some((one) => one.name === name);
    const manifest = isOwn ? undefined : await readBackupManifest(target, name).catch(rejectionOrThrow);
    await deleteAll(run, [backupManifestName(name)]);
    if (manifest !== undefined && !(manifest instanceof Error)) await deleteObjectsOf(run, manifest);
  }
  // A delete request can reach the store late, after a timeout or from a paused former leader, so the request must
  // never target an object that a later backup may use. An object is safe to delete if it predates the newest backup
  // and is not referenced by that backup, because the cluster will never use such an object again.
  const predatesNewest = (modifiedMs: number): boolean =>
    newest !== undefined && (modifiedMs < newest.modifiedMs || isFuture(modifiedMs, nowMs));
  // A clone has the same schedule, and may have just copied objects for a backup that it has not published yet.
  const previousMs = run.job.kind === 'create' ? (older.at(-1)?.modifiedMs ?? Infinity) : Infinity;
  const mayBeUnpublished = (modifiedMs: number): boolean => modifiedMs > previousMs && !isFuture(modifiedMs, nowMs);
  const stored: string[] = [];
  for await (const { name, modifiedMs } of listObjects(target, clusterPrefix(clusterId)))
    if (predatesNewest(modifiedMs) && !mayBeUnpublished(modifiedMs) && isRowsObjectOf(clusterId, name))
      stored.push(name);
  const unreadable = await deleteUnneeded(run, clusterId, stored);
  const left = candidates.filter((one) => !expired.includes(one)).map(({ modifiedMs }) => modifiedMs);
  const oldestAtMs = left.length === 0 ? undefined : left.reduce((a, b) => Math.min(a, b));
  await run.save(({ verification, ...state }) => {
    const isObsolete = verification?.damagedCount !== 0 && expired.some(({ name }) => name === verification?.backup);
    return { ...state, oldestAtMs, unreadable, verification: isObsolete ? undefined : verification };
  });
  const stale = { prefix: clusterPrefix(clusterId), startedBeforeMs: Math.max(0, nowMs - staleUploadMs) };
  await target.objects.abortUploads(stale, { timeoutMs });
}

/**
 * A restored cluster does not inherit `backup.keepMs`, so its own value must not shorten that of the cluster it replaced.
 * If that cluster recorded none, the period that its backups span shows it. They then expire together, by the age of the
 * newest, because deleting them one by one would shorten the period.
 */
function mayExpireWith(
  { clusterId, modifiedMs }: Catalog['backups'][number],
  backups: Catalog['backups'],
  { keepMs, nowMs }: { readonly keepMs: number; readonly nowMs: number },
): boolean {
  const all = backups.filter((one) => one.clusterId === clusterId).toSorted(comparePositions);
  const newest = defined(all.at(-1), 'the newest backup of a cluster');
  if (newest.keepMs !== undefined) return newest.keepMs <= Math.max(keepMs, nowMs - modifiedMs);
  const spanMs = newest.modifiedMs - Math.min(...all.map((one) => one.modifiedMs));
  return nowMs - newest.modifiedMs >= Math.max(keepMs, spanMs);
}

/** Returns this history's readable backups, oldest first. */
async function ownBackups({ target, clusterId }: JobRun, state: BackupState): Promise<readonly OwnBackup[]> {
  const own: OwnBackup[] = [];
  for await (const { name, manifest, modifiedMs } of backupsIn(target, rejectionOrThrow)) {
    // A store that rejects even the newest manifest proves nothing about the other backups.
    if (manifest instanceof ObjectStoreError && name === state.last?.name) throw manifest;
    if (!(manifest instanceof Error) && manifest.clusterId === clusterId && isInHistory(state, entryOf(manifest)))
      own.push({ ...positionOf(manifest), name, modifiedMs, hasSequence: manifest.sequence !== undefined });
  }
  return own.toSorted(comparePositions);
}

/** Gives each backup with a future date the time of the next one, so that it expires like the others. */
function withPlausibleTimes<T extends { readonly modifiedMs: number }>(
  backups: readonly T[],
  nowMs: number,
): readonly T[] {
  return backups.map((backup, i) => {
    if (!isFuture(backup.modifiedMs, nowMs)) return backup;
    const next = backups.slice(i).find(({ modifiedMs }) => !isFuture(modifiedMs, nowMs)) ?? backup;
    return { ...backup, modifiedMs: next.modifiedMs };
  });
}

/** Older backups are kept while the newest one or the clock is in doubt. */
async function mayExpire({ target, context }: JobRun, state: BackupState): Promise<boolean> {
  const inspection = state.last && (await inspectBackup(target, state.last));
  if (inspection?.result !== 'present' || isDoubtful({ ...state, inspection })) return false;
  return !isRetentionHeld(context.shards.map(), context.clock.nowMs());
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
  for await (const { name, manifest } of backupsIn(run.target, rejectionOrThrow)) {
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
