// SPDX-License-Identifier: Apache-2.0
// Stores the manifest of a new backup, with the fields that relate it to the other backups in the store.
import { toHex } from '@shortlink/common/bytes.ts';
import { backupLineageLevel, backupOrderLevel } from '@shortlink/common/levels.ts';
import { headsOf, impliedVersion, rebuiltOf } from '../../../../core/backup/backup-heads.ts';
import type { BackupEntry } from '../../../../core/backup/backup-heads.ts';
import { extended, merged } from '../../../../core/backup/backup-lineage.ts';
import type { BackupVersion } from '../../../../core/backup/backup-lineage.ts';
import { backupManifestName, checkpointPrefix } from '../../../../core/backup/backup-names.ts';
import { positionOf } from '../../../../core/backup/backup-order.ts';
import type { BackupManifest } from '../../../../core/backup/manifests.ts';
import { levelOf } from '../../../../core/cluster/cluster-map.ts';
import { listSequence, putDocument } from '../../../cold/object-store/documents.ts';
import { lastSuccessor } from '../../../cold/object-store/supersession.ts';
import { readBackupManifest, readCatalog } from '../catalog.ts';
import type { JobRun } from './backup-ports.ts';

/** Limits the size of a manifest. */
const followsMax = 1000;
const idBytes = 8;

/** @throws ObjectStoreError, ServiceError */
export async function publish(run: JobRun, manifest: BackupManifest): Promise<void> {
  const relations = levelOf(manifest.map) >= backupOrderLevel ? await relationsOf(run, manifest) : {};
  // The lineage is saved first, so that this history recognizes the backup even if the job ends here.
  await run.save((state) => ({ ...state, lineage: relations.lineage }));
  const writtenAtMs = run.context.clock.nowMs();
  await putDocument(run.target, backupManifestName(manifest.name), { ...manifest, ...relations, writtenAtMs });
}

async function relationsOf(
  run: JobRun,
  manifest: BackupManifest,
): Promise<Pick<BackupManifest, 'sequence' | 'follows' | 'lineage'>> {
  const { target, context, clusterId, job, save } = run;
  const { backups } = await readCatalog(target);
  // The sequence is at least the backup's shard time, so that it also follows backups that are hidden now, or are
  // copied into the store later.
  const sequence = backups.reduce((next, one) => Math.max(next, one.sequence + 1), positionOf(manifest).sequence);
  const { origin } = rebuiltOf(manifest.map);
  const related = backups.filter(({ rebuilt }) => rebuilt.origin === origin);
  const follows = backups
    .filter((one) => one.clusterId === clusterId)
    .slice(-followsMax)
    .map(({ name, modifiedMs }) => ({ name, modifiedMs }));
  if (levelOf(manifest.map) < backupLineageLevel) return { sequence, follows };
  const { lineage: before } = await save();
  const id = toHex(context.random.bytes(idBytes));
  const lineage = extended(before ?? [impliedVersion(clusterId, sequence)], versionsOf(backups), id);
  // A restore of other data has no count that orders it after the cluster that it replaced, so its lineage does that.
  const unrelated = before === undefined ? backups.filter((one) => !related.includes(one)) : [];
  const replaced = [...(await supersededAmong(run, unrelated)), ...(job.keepsHistory === true ? related : [])];
  return { sequence, follows, lineage: merged(lineage, versionsOf(replaced)) };
}

/** Returns the backups of the clusters that this one has superseded in its object store, and has thereby stopped. */
async function supersededAmong(run: JobRun, backups: readonly BackupEntry[]): Promise<readonly BackupEntry[]> {
  const superseded: BackupEntry[] = [];
  for (const [clusterId, ofCluster] of Map.groupBy(backups, (one) => one.clusterId)) {
    const isSuperseded = (await lastSuccessor(run.context, clusterId)) === run.clusterId;
    if (isSuperseded && (await wereMadeHere(run, ofCluster))) superseded.push(...ofCluster);
  }
  return superseded;
}

/**
 * Returns whether the object store has the checkpoints of a cluster's newest backups, or later ones. Otherwise, that
 * cluster uses another object store, where it sees no marker and may still be running.
 */
async function wereMadeHere({ context, target }: JobRun, backups: readonly BackupEntry[]): Promise<boolean> {
  for (const { name, clusterId } of headsOf(backups)) {
    const manifest = await readBackupManifest(target, name);
    if (manifest instanceof Error) return false;
    for (const { checkpoint } of manifest.shards) {
      const [newest] = await listSequence(context, checkpointPrefix(clusterId, checkpoint.shard));
      if (newest === undefined || newest.sequence < checkpoint.index) return false;
    }
  }
  return true;
}

function versionsOf(backups: readonly BackupEntry[]): readonly BackupVersion[] {
  return backups.map(({ version }) => version);
}
