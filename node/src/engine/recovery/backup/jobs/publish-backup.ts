// SPDX-License-Identifier: Apache-2.0
// Stores the manifest of a new backup, with the fields that relate it to the other backups in the store.
import { toHex } from '@shortlink/common/bytes.ts';
import { impliedVersion, rebuiltOf } from '../../../../core/backup/backup-heads.ts';
import type { BackupEntry } from '../../../../core/backup/backup-heads.ts';
import { extended, merged } from '../../../../core/backup/backup-lineage.ts';
import type { BackupVersion } from '../../../../core/backup/backup-lineage.ts';
import { backupManifestName } from '../../../../core/backup/backup-names.ts';
import { positionOf } from '../../../../core/backup/backup-order.ts';
import type { BackupManifest } from '../../../../core/backup/manifests.ts';
import { putDocument } from '../../../cold/object-store/documents.ts';
import { readCatalog } from '../catalog.ts';
import type { JobRun } from './backup-ports.ts';
import { readClusters, stoppedAmong } from './stopped-clusters.ts';

/** Limits the size of a manifest. */
const followsMax = 1000;
const idBytes = 8;

/** @throws ObjectStoreError, ServiceError */
export async function publish(run: JobRun, manifest: BackupManifest): Promise<void> {
  const relations = await relationsOf(run, manifest);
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
  const { lineage: before } = await save();
  const id = toHex(context.random.bytes(idBytes));
  const lineage = extended(before ?? [impliedVersion(clusterId, sequence)], versionsOf(backups), id);
  // A restore of other data has no count that orders it after the cluster that it replaced, so its lineage does that.
  const unrelated = before === undefined ? backups.filter((one) => !related.includes(one)) : [];
  const stopped = await stoppedAmong(context, clusterId, await readClusters(target, unrelated));
  const replaced = [...stopped, ...(job.keepsHistory === true ? related : [])];
  return { sequence, follows, lineage: merged(lineage, versionsOf(replaced)) };
}

function versionsOf(backups: readonly BackupEntry[]): readonly BackupVersion[] {
  return backups.map(({ version }) => version);
}
