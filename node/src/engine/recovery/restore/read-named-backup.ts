// SPDX-License-Identifier: Apache-2.0
// Reads a named backup, for a restore that uses only the backup store.
import { latestBackup } from '@shortlink/common/admin/backup-name.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import { rebuiltOf } from '../../../core/backup/backup-heads.ts';
import type { BackupManifest } from '../../../core/backup/manifests.ts';
import { ObjectMissingError } from '../../cold/object-store/object-source.ts';
import { backupsIn, listBackups, readBackupManifest } from '../backup/catalog.ts';
import { rejectionOrThrow } from '../backup/damage.ts';
import { clustersIn } from '../backup/find-clusters.ts';
import { irreparableDamage } from './intact-copies.ts';
import { latestBackupName } from './latest-backup.ts';
import { assertSupported } from './read-backup.ts';
import type { StoredCluster, StoredShard } from './read-backup.ts';
import { RestoreError } from './restore-context.ts';
import type { RestoreContext } from './restore-context.ts';

const namesShownMax = 40;

/** @throws RestoreError, ObjectStoreError */
export async function findBackup(
  context: RestoreContext,
  name: string,
  cluster: ClusterId | undefined,
): Promise<BackupManifest> {
  const isWanted = ({ clusterId }: BackupManifest): boolean => (cluster ?? clusterId) === clusterId;
  const wanted = name === latestBackup ? await latestBackupName(context.from, cluster) : name;
  const manifest = wanted === undefined ? undefined : await readBackupManifest(context.from, wanted);
  if (manifest !== undefined && !(manifest instanceof Error) && isWanted(manifest)) return manifest;
  const { backups } = await listBackups(context.from);
  const lines = backups
    .slice(0, namesShownMax)
    .map((one) => `\n${one.name}  ${new Date(one.startedAtMs).toISOString()}  cluster ${one.clusterId}`);
  const isDamaged = manifest instanceof Error && !(manifest instanceof ObjectMissingError);
  const what = isDamaged
    ? `backup ${wanted} is damaged (${manifest.message})`
    : `there is no backup ${name}${cluster === undefined ? '' : ` of cluster ${cluster}`}`;
  if (lines.length > 0) throw new RestoreError(`${what}; choose one of these:${lines.join('')}`);
  const hasCluster = (await clustersIn(context.from.objects).next()).done !== true;
  throw new RestoreError((names) =>
    hasCluster
      ? `${what}; ${names.from} is the object store of a cluster: omit ${names.backup} to restore its latest state, or use its backup.url`
      : `${what}; check that ${names.from} is the backup.url, and in a versioned bucket, that no delete markers hide the backups ` +
        '(docs/operations/backup.md#versioned-and-locked-buckets)',
  );
}

/**
 * Verifies every byte of the backup's checkpoints. Its chunks are verified later, when they are copied.
 * @throws RestoreError if a checkpoint is damaged and `skipDamaged` is not set, or ObjectStoreError.
 */
export async function readNamedBackup(
  context: RestoreContext,
  { map, shards: backedUp }: BackupManifest,
  skipDamaged: boolean,
): Promise<StoredCluster> {
  assertSupported(map);
  const reading = { ...context.from, yieldThread: context.yieldThread, pace: async () => {} };
  const shards: StoredShard[] = [];
  const problems: string[] = [];
  for (const info of map.shards) {
    context.onProgress('shards read', shards.length, map.shards.length);
    const shard = backedUp.find(({ manifest }) => manifest.shard === info.id);
    if (shard === undefined) throw new RestoreError(`the backup lacks shard ${info.id}; choose another one`);
    const before = problems.length;
    for (const { object } of shard.checkpoint.parts) {
      const damage = await irreparableDamage(reading, object);
      if (damage !== undefined) problems.push(`checkpoint of shard ${info.id}: ${object.name}: ${damage.message}`);
    }
    shards.push({
      info,
      manifest: shard.manifest,
      checkpoint: problems.length === before ? shard.checkpoint : undefined,
    });
  }
  if (problems.length === 0 || skipDamaged) return { map, shards, problems, lostManifests: [] };
  throw new RestoreError(
    (names) =>
      `the backup is damaged; choose another one, or pass ${names.skipDamaged}, which loses the rows of these shards that ` +
      `were not yet in a chunk\n${problems.join('\n')}`,
  );
}

/**
 * Returns the highest restore count among the backups that descend from the same original cluster as the given backup.
 */
export async function highestRestoreCount({ from }: RestoreContext, { map }: BackupManifest): Promise<number> {
  const { origin } = rebuiltOf(map);
  let highest = 0;
  for await (const { manifest } of backupsIn(from, rejectionOrThrow)) {
    const other = manifest instanceof Error ? undefined : rebuiltOf(manifest.map);
    if (other?.origin === origin) highest = Math.max(highest, other.count);
  }
  return highest;
}
