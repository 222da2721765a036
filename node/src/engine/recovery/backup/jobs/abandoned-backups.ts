// SPDX-License-Identifier: Apache-2.0
// Selects the backups of other clusters for deletion. A backup has its objects under its own cluster's prefix, so the
// running cluster needs none of them, provided that it has an intact backup of its own (M-I20).
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import { isDoubtful } from '../../../../core/backup/backup-evidence.ts';
import type { InspectedState } from '../../../../core/backup/backup-evidence.ts';
import { headsOf, replacedBy } from '../../../../core/backup/backup-heads.ts';
import type { BackupEntry } from '../../../../core/backup/backup-heads.ts';
import { comparePositions } from '../../../../core/backup/backup-order.ts';
import type { BackupSummary } from '../../../../core/backup/backup-state.ts';

/**
 * Returns the backups of `cluster`, oldest first, because a backup may be the only record that an older one was replaced.
 * @throws ServiceError
 */
export function abandonedBackups(
  backups: readonly BackupEntry[],
  state: InspectedState,
  cluster: string,
): readonly BackupEntry[] {
  if (cluster === state.clusterId) {
    const message = `${cluster} is the running cluster, whose backups expire automatically; delete them by name`;
    throw new ServiceError('invalid', message, { field: 'cluster' });
  }
  const doubt = doubtOf(state);
  if (doubt !== undefined)
    throw new ServiceError('preconditionFailed', `the backups of other clusters may still be needed, because ${doubt}`);
  const selected = backups.filter((one) => one.clusterId === cluster);
  if (selected.length === 0)
    throw new ServiceError('notFound', `cluster ${cluster} has no backups here; see "shortlink backup list"`);
  return selected.toSorted(comparePositions);
}

/** Returns the newest backup of each history of each cluster. It may be the only copy of that history's data. */
export function newestOfEach<Entry extends BackupEntry>(backups: readonly Entry[]): readonly Entry[] {
  return [...Map.groupBy(backups, ({ clusterId }) => clusterId).values()].flatMap(headsOf);
}

/** Returns the backups of replaced clusters that expire by age. Those clusters may only be switched off. */
export function expiringOfReplaced<Entry extends BackupEntry>(
  own: ClusterId,
  backups: readonly Entry[],
): readonly Entry[] {
  const replaced = replacedBy(own, backups);
  const kept = newestOfEach(replaced);
  return replaced.filter((one) => !kept.includes(one)).toSorted(comparePositions);
}

function doubtOf(state: InspectedState): string | undefined {
  const { inspection } = state;
  if (inspection === undefined) return 'this cluster has no backup yet; run "shortlink backup create"';
  if (inspection.result !== 'present' && inspection.result !== 'diverged') return inspection.message;
  return isDoubtful(state) ? 'this cluster’s newest backup failed its verification' : undefined;
}

export function summaryOfEntry({
  name,
  clusterId,
  startedAtMs,
  shards,
  objects,
  bytes,
  copiedBytes,
}: BackupEntry): BackupSummary {
  return { name, clusterId, startedAtMs, shards, objects, bytes, copiedBytes };
}
