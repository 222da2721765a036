// SPDX-License-Identifier: Apache-2.0
// Selects the backups of other clusters for deletion. A backup has its objects under its own cluster's prefix, so the
// running cluster needs none of them, provided that it has an intact backup of its own (M-I20).
import { ServiceError } from '@shortlink/common/errors.ts';
import { counted } from '@shortlink/common/plural.ts';
import { detectionMsFor, isDoubtful } from '../../../../core/backup/backup-evidence.ts';
import type { InspectedState } from '../../../../core/backup/backup-evidence.ts';
import { replacedBy } from '../../../../core/backup/backup-heads.ts';
import type { BackupEntry } from '../../../../core/backup/backup-heads.ts';
import { comparePositions } from '../../../../core/backup/backup-order.ts';
import type { BackupSummary } from '../../../../core/backup/backup-state.ts';

/** Within this many detection times, a running cluster notices that it has been replaced, and makes a backup. */
const detectionsWaited = 3;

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
  const others = replaced.filter((one) => !stopped.includes(one));
  if (others.length > 0) throw mayBeRunning(others, 'this object store does not show that it has stopped');
}

/**
 * A copy of a cluster's object store looks like the original. However, a running cluster makes a backup as soon as it
 * finds that another has taken its place, and is then no longer replaced. It must have had the time to do that.
 * @param elapsedMs The time since this cluster's first backup was completed.
 * @throws ServiceError
 */
export function requireSilence(replaced: readonly BackupEntry[], elapsedMs: number): void {
  const unable = replaced.filter(
    ({ clusterId }) => !replaced.some((one) => one.clusterId === clusterId && one.lineage !== undefined),
  );
  if (unable.length > 0) throw mayBeRunning(unable, 'its feature level is too low to respond with a backup');
  const waitMs = detectionsWaited * detectionMsFor(Math.max(...replaced.map(({ objects }) => objects)));
  const minutes = Math.ceil((waitMs - elapsedMs) / 60_000);
  if (minutes <= 0) return;
  throw mayBeRunning(
    replaced,
    `it has not had time to respond with a backup (try again in ${counted(minutes, 'minute')})`,
  );
}

function mayBeRunning(backups: readonly BackupEntry[], reason: string): ServiceError {
  const ids = new Set(backups.map(({ clusterId }) => clusterId));
  const commands = Array.from(ids, (id) => `"shortlink backup delete --cluster ${id}"`);
  const message =
    `a replaced cluster may still be running, because ${reason}; ` +
    `if this cluster is not a rehearsal, run ${commands.join(' and ')} first`;
  return new ServiceError('preconditionFailed', message);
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
