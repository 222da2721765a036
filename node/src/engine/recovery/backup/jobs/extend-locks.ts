// SPDX-License-Identifier: Apache-2.0
// Keeps a whole backup locked in a bucket with Object Lock.
//
// The bucket's default retention period starts when an object is created. The objects that a backup shares with earlier
// backups would therefore be unlocked before the new backup's manifest. To prevent this, their locks are extended until
// the manifest's lock expires.
import { objectsOf } from '../../../../core/backup/backup-contents.ts';
import { backupManifestName } from '../../../../core/backup/backup-names.ts';
import { messageMaxLength } from '../../../../core/backup/backup-state.ts';
import type { BackupLock } from '../../../../core/backup/backup-state.ts';
import type { BackupManifest } from '../../../../core/backup/manifests.ts';
import { isRetentionHeld } from '../../../../core/cluster/retention-hold.ts';
import { ObjectStoreError } from '../../../../ports/object-store.ts';
import type { JobRun } from './backup-ports.ts';

const call = { timeoutMs: 30_000 };
const heldText =
  'retention is held after a clock jump; if the clock is correct, run "shortlink clock confirm" and create a backup';

/**
 * Extends the locks of a backup's objects. Returns undefined if the manifest is not locked. A failure is reported in
 * the result instead of thrown, because the backup is still complete.
 * @throws ObjectStoreError, ServiceError
 */
export async function extendLocks(
  { target, context }: JobRun,
  manifest: BackupManifest,
): Promise<BackupLock | undefined> {
  const { name: backup, shards } = manifest;
  const stored = await target.objects.head(backupManifestName(backup), call);
  if (stored?.lock === undefined) return undefined;
  const { lock: wanted, modifiedMs: storeNowMs } = stored;
  const { untilMs } = wanted;
  try {
    for (const { object } of objectsOf(shards)) {
      const { mode, untilMs: endMs } = (await target.objects.head(object.name, call))?.lock ?? {
        ...wanted,
        untilMs: 0,
      };
      if (endMs >= untilMs) continue;
      const isActive = endMs > storeNowMs;
      // A lock cannot be shortened, and the store may share this node's wrong clock. If the lock is still active, the
      // error is at most one retention period.
      if (!isActive && isRetentionHeld(context.shards.map(), storeNowMs)) return { backup, problem: heldText };
      // The mode of an active lock cannot be changed.
      const lock = isActive ? { mode, untilMs } : wanted;
      await target.objects.extendLock?.(object.name, lock, call);
      // This throws if another leader has taken over the job.
      await target.pace(0);
    }
    return { backup, untilMs };
  } catch (error) {
    if (!(error instanceof ObjectStoreError)) throw error;
    const problem = `extending a lock, which requires s3:PutObjectRetention, failed: ${error.message}`;
    return { backup, problem: problem.slice(0, messageMaxLength) };
  }
}
