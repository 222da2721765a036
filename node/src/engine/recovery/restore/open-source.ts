// SPDX-License-Identifier: Apache-2.0
// Claims the source of a restore, and chooses the new cluster's ID. A retry of an interrupted restore reuses that ID, so
// that no chunk has to be copied twice.
import type { ClusterId, Revision } from '@shortlink/common/ids.ts';
import { copiedAsName } from '../../../core/backup/backup-names.ts';
import { documentVersion } from '../../../core/backup/manifests.ts';
import type { BackupManifest } from '../../../core/backup/manifests.ts';
import { mintClusterId } from '../../cluster/cluster-ids.ts';
import { putDocument } from '../../cold/object-store/documents.ts';
import { readDocumentOrError } from '../backup/damage.ts';
import { clustersIn, hasManifest, hasUploads } from '../backup/find-clusters.ts';
import { supersedeCluster } from './choose-source.ts';
import { assertConsent, readLatest } from './plan-restore.ts';
import type { RestorePlan, SourceOptions } from './plan-restore.ts';
import { readNewestRevision } from './read-backup.ts';
import type { StoredCluster } from './read-backup.ts';
import { highestRestoreCount } from './read-named-backup.ts';
import { RestoreError } from './restore-context.ts';
import type { RestoreContext } from './restore-context.ts';

export interface Source {
  readonly backup: StoredCluster;
  /** The ID of the new cluster. */
  readonly clusterId: ClusterId;
  /** The highest revision that the old cluster may have assigned, including in writes after the restored state. */
  readonly usedRevision: Revision;
  /** The highest restore count in the backup store. */
  readonly restoresInBackups?: number;
}

/**
 * An upper bound on a shard's write rate. The number of revisions that a shard assigned after a backup is not recorded
 * anywhere, so it is estimated from this rate.
 */
const revisionsPerSecond = 2 ** 16;
/**
 * Beyond this age, only one revision is skipped per second, so that even a century keeps revisions below 2^41, which
 * leaves most of their range to later restores.
 */
const fullRateSeconds = 365 * 86_400;

/** @throws RestoreError, ObjectStoreError */
export async function openSource(plan: RestorePlan, options: SourceOptions): Promise<Source> {
  if (plan.named !== undefined) return openBackup(plan, plan.named, options);
  const { context, stored } = plan;
  const { atMs, copy = false } = options;
  const from = stored.map.clusterId;
  const clusterId = copy ? await claimCopy(context, from) : await supersedeCluster(context, from, options);
  if (atMs !== undefined) return { backup: stored, clusterId, usedRevision: await readNewestRevision(context, from) };
  // Read the source again, because the old cluster may have uploaded more data before it saw the `superseded-by`
  // marker.
  const backup = copy ? stored : await readLatest(context, from);
  await assertConsent(context, backup, options);
  return { backup, clusterId, usedRevision: 0 };
}

async function openBackup(
  { context, stored: backup }: RestorePlan,
  manifest: BackupManifest,
  options: SourceOptions,
): Promise<Source> {
  const restoresInBackups = await highestRestoreCount(context, manifest);
  // The backup store is read-only here, so write the `superseded-by` marker to the new cluster's object store. If the
  // old cluster's object store still exists, the new cluster most likely uses that same store.
  const target = { ...context, from: context.to, toUrl: undefined };
  const from = manifest.clusterId;
  const clusterId =
    options.copy === true ? await claimCopy(context, from) : await supersedeCluster(target, from, options);
  const ageSeconds = Math.ceil(Math.max(0, context.clock.nowMs() - manifest.startedAtMs) / 1000);
  const revision = Math.max(...manifest.shards.map(({ checkpoint }) => checkpoint.revision));
  const usedRevision = revision + Math.min(ageSeconds, fullRateSeconds) * revisionsPerSecond + ageSeconds;
  return { backup, clusterId, usedRevision, restoresInBackups };
}

/**
 * Chooses the ID of a copied cluster, and records it in the copy's object store.
 * @throws RestoreError if another cluster uses that store.
 */
async function claimCopy({ to, random, clock }: RestoreContext, from: ClusterId): Promise<ClusterId> {
  for await (const other of clustersIn(to.objects)) {
    if (other !== from && !(await hasUploads(to.objects, other))) continue;
    throw new RestoreError(
      (names) =>
        `${names.copy} requires an object store of its own, but objectStore.url contains cluster ${other}; choose another prefix`,
    );
  }
  const by = mintClusterId(random);
  const name = copiedAsName(from);
  const note = { kind: 'superseded', version: documentVersion, clusterId: from, by, atMs: clock.nowMs() } as const;
  if ((await putDocument(to, name, note)) === 'created') return by;
  const earlier = await readDocumentOrError(to, { kind: 'superseded', clusterId: from, name });
  return earlier instanceof Error || (await hasManifest(to.objects, earlier.by)) ? by : earlier.by;
}
