// SPDX-License-Identifier: Apache-2.0
// Creates a backup. The job copies the chunks and checkpoint parts that the backup store lacks, reads the copies back,
// and stores the manifest last, so a backup never appears in the store until it is complete. Objects are immutable and
// keep their names. Backups can therefore share objects, and a new attempt reuses the objects that an interrupted
// attempt copied.
import { asBackedUp, bytesOf, objectsOf, summaryOf } from '../../../../core/backup/backup-contents.ts';
import type { BackupObject } from '../../../../core/backup/backup-contents.ts';
import { isDoubtful } from '../../../../core/backup/backup-evidence.ts';
import type { InspectedState } from '../../../../core/backup/backup-evidence.ts';
import { entryOf, isInHistory } from '../../../../core/backup/backup-heads.ts';
import { readProbeName } from '../../../../core/backup/backup-names.ts';
import { documentVersion, objectStoreUrlLevel } from '../../../../core/backup/manifests.ts';
import type { BackupManifest } from '../../../../core/backup/manifests.ts';
import { levelOf } from '../../../../core/cluster/cluster-map.ts';
import { isFuture } from '../../../../core/cluster/retention-hold.ts';
import { clusterPrefix, nameInCluster } from '../../../../core/lifecycle/chunk-names.ts';
import { ObjectStoreError } from '../../../../ports/object-store.ts';
import { copyObject } from '../../../cold/object-store/copy-object.ts';
import { listObjects } from '../../../cold/object-store/documents.ts';
import { ObjectMissingError } from '../../../cold/object-store/object-source.ts';
import { readBackupManifest } from '../catalog.ts';
import { damageIn, damageOfBytes, rejectionOrThrow } from '../damage.ts';
import { BackupError } from './backup-ports.ts';
import type { BackupPorts, JobRun } from './backup-ports.ts';
import { backupSource } from './backup-source.ts';
import { extendLocks } from './extend-locks.ts';
import { inspectBackup } from './inspect-backup.ts';
import { publish } from './publish-backup.ts';

type BackupSettings = Pick<BackupPorts, 'policy' | 'objectStoreUrl'>;

const call = { timeoutMs: 20_000 };

/**
 * Returns whether the backup replaces a doubtful one.
 * @throws BackupError, ObjectStoreError, SupersededError, ServiceError
 */
export async function createBackup(
  run: JobRun,
  settings: BackupSettings,
): Promise<{ readonly isReplacement: boolean }> {
  const { clusterId, job, target } = run;
  const saved = await run.save();
  const before = { ...saved, inspection: saved.last && (await inspectBackup(target, saved.last)) };
  if ((await readBackupManifest(target, job.backup)) instanceof ObjectMissingError)
    await copyAndPublish(run, before, settings);
  // If the manifest was just published, this read also verifies that it was stored correctly.
  const manifest = await readBackupManifest(target, job.backup);
  if (manifest instanceof Error)
    throw new BackupError(`${manifest.message}; run "shortlink backup delete ${job.backup}"`);
  if (manifest.clusterId !== clusterId || manifest.jobId !== job.id)
    throw new BackupError(`backup ${job.backup} already exists; choose another name`);
  if (!isInHistory(await run.save(), entryOf(manifest)))
    throw new BackupError(`another copy of this cluster has created backup ${job.backup} at the same time`);
  const lock = await extendLocks(run, manifest);
  const isReplacement = isDoubtful(before);
  await run.save(({ verification, ...state }) => {
    // Without a recorded verification, the schedule verifies the new backup immediately. Recorded damage has the same
    // effect, and is kept unless the store no longer has the backup.
    const isObsolete = before.inspection?.result === 'missing' || (isReplacement && verification?.damagedCount === 0);
    // A verification with a future date would appear to follow this backup.
    const isMisdated = verification !== undefined && isFuture(verification.atMs, run.context.clock.nowMs());
    return {
      ...state,
      last: summaryOf(manifest),
      lock,
      verification: isObsolete || isMisdated ? undefined : verification,
    };
  });
  return { isReplacement };
}

async function copyAndPublish(
  run: JobRun,
  before: InspectedState,
  { policy, objectStoreUrl }: BackupSettings,
): Promise<void> {
  const { context, clusterId, job } = run;
  const startedAtMs = context.clock.nowMs();
  const { map, shards } = await backupSource(run);
  const stored = await sizesInStore(run);
  const trusted = await trustedNames(run, before);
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
    keepMs: policy.keepMs,
    objectStoreUrl: levelOf(map) >= objectStoreUrlLevel ? objectStoreUrl : undefined,
    map,
    shards: shards.map((shard) => asBackedUp(shard, clusterId)),
    copiedBytes,
  };
  run.report({ bytes: copiedBytes + bytesOf(unchecked) });
  for (const one of unchecked) await storeCopy(run, one, nameOf(one), stored.get(nameOf(one)));
  await publish(run, manifest);
}

async function sizesInStore({ target, clusterId }: JobRun): Promise<ReadonlyMap<string, number>> {
  const sizes = new Map<string, number>();
  for await (const { name, size } of listObjects(target, clusterPrefix(clusterId))) sizes.set(name, size);
  return sizes;
}

/** Returns the objects that the last backup already verified. If there is any doubt about it, no object is trusted. */
async function trustedNames({ target, save }: JobRun, { inspection }: InspectedState): Promise<ReadonlySet<string>> {
  const state = { ...(await save()), inspection };
  const { last, verification } = state;
  if (last === undefined || inspection?.result !== 'present') return new Set();
  if (isDoubtful(state) || (verification?.damagedCount ?? 0) > 0) return new Set();
  const manifest = await readBackupManifest(target, last.name);
  return new Set(manifest instanceof Error ? [] : objectsOf(manifest.shards).map(({ object }) => object.name));
}

/**
 * Ensures that the backup store has an intact copy. Replacing a damaged copy also repairs the other backups that share
 * it.
 */
async function storeCopy(
  run: JobRun,
  source: BackupObject,
  name: string,
  storedBytes: number | undefined,
): Promise<void> {
  const { context, target } = run;
  const copyAndCheck = async (): Promise<Error | undefined> =>
    (await damageIn(async () => copyObject({ ...target, from: context, to: target }, source.object, name))) ??
    damageOfBytes(target, { ...source.object, name }).catch(rejectionOrThrow);
  // A copy of another size is damaged, and the store would reject an upload under its name.
  if (storedBytes === undefined || storedBytes === source.object.sizeBytes) {
    const problem = await copyAndCheck();
    if (problem === undefined) return;
    if (problem instanceof ObjectStoreError) await requireReadableStore(run);
  }
  const original = await damageOfBytes({ ...target, objects: context.objects }, source.object);
  if (original !== undefined) {
    const advice = source.kind === 'chunk' ? 'run shortlink chunk scrub --repair' : 'try again later';
    throw new BackupError(`cannot copy ${source.object.name} from the object store (${original.message}); ${advice}`);
  }
  await run.save();
  await target.objects.delete(name, call);
  const damage = await copyAndCheck();
  if (damage instanceof ObjectStoreError) throw damage;
  if (damage !== undefined) throw new BackupError(`the backup store returns ${name} damaged: ${damage.message}`);
}

/**
 * A copy that the store will not read, such as an archived one, may be intact. It is replaced only if the store can
 * write and read a new object, because a missing permission would otherwise cost earlier backups their copy.
 * @throws ObjectStoreError
 */
async function requireReadableStore({ target: { objects }, clusterId }: JobRun): Promise<void> {
  const name = readProbeName(clusterId);
  await objects.put(name, Uint8Array.of(0), call);
  try {
    await objects.getRange(name, { offset: 0, length: 1 }, call);
  } finally {
    await objects.delete(name, call);
  }
}
