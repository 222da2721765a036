// SPDX-License-Identifier: Apache-2.0
// Selects the backups of other clusters for deletion. A backup has its objects under its own cluster's prefix, so the
// running cluster needs none of them, provided that it has an intact backup of its own (M-I20).
import { ServiceError } from '@shortlink/common/errors.ts';
import { isDoubtful } from '../../../../core/backup/backup-evidence.ts';
import type { InspectedState } from '../../../../core/backup/backup-evidence.ts';
import { replacedBy } from '../../../../core/backup/backup-heads.ts';
import type { BackupEntry } from '../../../../core/backup/backup-heads.ts';
import { comparePositions } from '../../../../core/backup/backup-order.ts';
import type { BackupSummary } from '../../../../core/backup/backup-state.ts';

/**
 * Returns the backups of `cluster`, or else of the clusters that the running one has replaced. They are ordered oldest
 * first, because a backup may be the only record that an older one was replaced.
 * @throws ServiceError
 */
export function abandonedBackups(
  backups: readonly BackupEntry[],
  state: InspectedState,
  cluster: string | undefined,
): readonly BackupEntry[] {
  if (cluster === state.clusterId) {
    const message = `${cluster} is the running cluster, whose backups expire automatically; delete them by name`;
    throw new ServiceError('invalid', message, { field: 'cluster' });
  }
  const doubt = doubtOf(state);
  if (doubt !== undefined)
    throw new ServiceError('preconditionFailed', `the backups of other clusters may still be needed, because ${doubt}`);
  const selected =
    cluster === undefined ? replacedBy(state.clusterId, backups) : backups.filter((one) => one.clusterId === cluster);
  if (cluster !== undefined && selected.length === 0)
    throw new ServiceError('notFound', `cluster ${cluster} has no backups here; see "shortlink backup list"`);
  return selected.toSorted(comparePositions);
}

/**
 * In the backup store, a rehearsal without `--copy` looks like a real restore until production makes its next backup.
 * A cluster that may still be running must therefore be selected by its ID.
 * @throws ServiceError
 */
export function requireStopped(replaced: readonly BackupEntry[], stopped: readonly BackupEntry[]): void {
  const others = new Set(replaced.filter((one) => !stopped.includes(one)).map(({ clusterId }) => clusterId));
  if (others.size === 0) return;
  const commands = Array.from(others, (id) => `"shortlink backup delete --cluster ${id}"`);
  const message =
    'a replaced cluster may still be running, because this object store does not show that it has stopped; ' +
    `if this cluster is not a rehearsal, run ${commands.join(' and ')} first`;
  throw new ServiceError('preconditionFailed', message);
}

function doubtOf(state: InspectedState): string | undefined {
  const { inspection } = state;
  if (inspection === undefined) return 'this cluster has no backup yet; run "shortlink backup create --wait"';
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
