// SPDX-License-Identifier: Apache-2.0
// Reads the documents that a cluster had stored by a given time, for a point-in-time restore.
import type { ClusterId } from '@shortlink/common/ids.ts';
import { RestoreError } from '../../../core/backup/restore/restore-error.ts';
import type { Explanation } from '../../../core/backup/restore/restore-error.ts';
import type { StoredCluster } from '../../../core/backup/restore/stored-state.ts';
import { restorableSinceMs } from '../backup/restorable-range.ts';
import { readBackup } from './read-backup.ts';
import type { RestoreContext } from './restore-context.ts';

/** @throws RestoreError if the time is outside the retention window, or ObjectStoreError. */
export async function readAtTime(
  context: RestoreContext,
  clusterId: ClusterId,
  { atMs, others }: { readonly atMs: number; readonly others: readonly ClusterId[] },
): Promise<StoredCluster> {
  const sinceMs = await restorableSinceMs(context.from, clusterId);
  const nowMs = context.clock.nowMs();
  const hint: Explanation = (names) =>
    others.length === 0 ? '' : `; for an earlier cluster (${others.join(', ')}), add ${names.cluster}`;
  if (sinceMs === undefined) {
    throw new RestoreError(
      (names) =>
        `cluster ${clusterId} has no retention window, which requires a backup.windowMs above 0; ` +
        `omit ${names.at} to restore its latest state${hint(names)}`,
    );
  }
  if (atMs < sinceMs || atMs > nowMs) {
    throw new RestoreError(
      (names) =>
        `${timeText(atMs)} is outside the retention window of cluster ${clusterId}: choose a time from ` +
        `${timeText(sinceMs)} to ${timeText(nowMs)}${hint(names)}`,
    );
  }
  const stored = await readBackup(context, clusterId, atMs);
  // If a checkpoint was taken without a retention window, its chunks may have been deleted.
  const gap = stored.shards.find(({ checkpoint }) => checkpoint?.windowMs === undefined);
  if (gap === undefined) return stored;
  const details = stored.problems.map((problem) => `\n${problem}`).join('');
  throw new RestoreError(
    `shard ${gap.info.id} has no usable checkpoint in the retention window at ${timeText(atMs)}; choose another time${details}`,
  );
}

function timeText(ms: number): string {
  return new Date(ms).toISOString();
}
