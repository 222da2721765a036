// SPDX-License-Identifier: Apache-2.0
// Opens the source of a restore (the latest state, the state at an earlier time, or a named backup), and chooses the
// new cluster's ID. A retry of an interrupted restore reuses that ID, so that no chunk has to be copied twice.
import type { ClusterId, Revision } from '@shortlink/common/ids.ts';
import { copiedAsName } from '../../../core/backup/backup-names.ts';
import { documentVersion } from '../../../core/backup/manifests.ts';
import type { BackupManifest } from '../../../core/backup/manifests.ts';
import { mintClusterId } from '../../cluster/cluster-ids.ts';
import { putDocument } from '../../cold/object-store/documents.ts';
import { readDocumentOrError } from '../backup/damage.ts';
import { clustersIn, hasManifest, hasUploads } from '../backup/find-clusters.ts';
import { assertNoUnfinishedImport, chooseCluster, supersedeCluster } from './choose-source.ts';
import { copyChunks } from './copy-chunks.ts';
import type { NewNode } from './new-volumes.ts';
import { readAtTime } from './read-at-time.ts';
import { readBackup, readNewestRevision } from './read-backup.ts';
import type { StoredCluster } from './read-backup.ts';
import { findBackup, highestRebuildCount, readNamedBackup } from './read-named-backup.ts';
import { withSalvaged } from './read-salvage.ts';
import { RebuildError } from './rebuild-context.ts';
import type { RebuildContext } from './rebuild-context.ts';

export interface SourceOptions {
  /** The old cluster's ID. It may be undefined if the object store contains only one cluster. */
  readonly cluster: ClusterId | undefined;
  /** Restores the state at this time instead of the latest state. */
  readonly atMs?: number | undefined;
  /** Restores this named backup. `context.from` must then be the backup store. */
  readonly backup?: string | undefined;
  /** Leaves the old cluster untouched instead of superseding it. */
  readonly copy?: boolean | undefined;
  /** Supersedes the old cluster even if it is running. */
  readonly takeOver?: boolean | undefined;
  /** Restores the cluster even if it was restored before. */
  readonly again: boolean;
  /**
   * Allows repeating a restore for the same nodes, if those nodes have uploaded nothing. Set this option only if the
   * nodes' volumes are lost, because two clusters must not adopt the same chunks.
   */
  readonly resumes: boolean;
  /** Skips missing or damaged chunks and shard manifests instead of failing. */
  readonly skipDamaged: boolean;
  /** True if the restore replaces a volume that still exists, and must stay usable if the restore fails. */
  readonly replaces?: boolean | undefined;
  readonly nodes: readonly NewNode[];
  /** False if the new nodes have no object store, which is valid only for a salvaged cluster that had none. */
  readonly hasObjectStore?: boolean | undefined;
}

export interface Source {
  readonly backup: StoredCluster;
  /** The ID of the new cluster. */
  readonly clusterId: ClusterId;
  /** The highest revision that the old cluster may have assigned, including in writes after the restored state. */
  readonly usedRevision: Revision;
  readonly named?: Pick<BackupManifest, 'name' | 'startedAtMs'>;
  /** The highest restore count in the backup store. */
  readonly rebuildsInBackups?: number;
}

/**
 * An upper bound on a shard's write rate. The number of revisions that a shard assigned after a backup is not recorded
 * anywhere, so it is estimated from this rate.
 */
const revisionsPerSecond = 2 ** 16;
/**
 * Beyond this age, only one revision is skipped per second, so that even a century keeps revisions below 2^41, the limit
 * for folding clicks below `widePositionLevel`.
 */
const fullRateSeconds = 365 * 86_400;

/** Validates the source before writing anything. @throws RebuildError, ObjectStoreError */
export async function openSource(context: RebuildContext, options: SourceOptions): Promise<Source> {
  const lacksStore = options.hasObjectStore === false;
  if (lacksStore && (options.backup !== undefined || options.copy === true))
    throw new RebuildError('--backup and --copy require objectStore.url for the new cluster');
  await assertNoUnfinishedImport(context.from);
  if (options.backup !== undefined) return openBackup(context, options.backup, options);
  const { atMs, copy = false } = options;
  const { clusterId: from, others } = await chooseCluster(context.from, options.cluster);
  const first =
    atMs === undefined ? await readLatest(context, from) : await readAtTime(context, from, { atMs, others });
  assertComplete(first, from, others);
  assertManifests(first, options);
  if (lacksStore && first.shards.some(({ manifest }) => manifest?.chunks[0] !== undefined))
    throw new RebuildError(`cluster ${from} has chunks, so the new cluster requires objectStore.url`);
  if (atMs !== undefined || options.replaces === true) await verifyBeforeSuperseding(context, first, options);
  const clusterId = copy ? await claimCopy(context, from) : await supersedeCluster(context, from, options);
  if (atMs !== undefined) return { backup: first, clusterId, usedRevision: await readNewestRevision(context, from) };
  // Read the source again, because the old cluster may have uploaded more data before it saw the `superseded-by`
  // marker.
  const backup = copy ? first : await readLatest(context, from);
  assertManifests(backup, options);
  return { backup, clusterId, usedRevision: 0 };
}

async function readLatest(context: RebuildContext, clusterId: ClusterId): Promise<StoredCluster> {
  return withSalvaged(context, await readBackup(context, clusterId));
}

async function openBackup(context: RebuildContext, name: string, options: SourceOptions): Promise<Source> {
  const manifest = await findBackup(context, name, options.cluster);
  const backup = await readNamedBackup(context, manifest, options.skipDamaged);
  const rebuildsInBackups = await highestRebuildCount(context, manifest);
  // The backup store is read-only here, so write the `superseded-by` marker to the new cluster's object store. If the
  // old cluster's object store still exists, the new cluster most likely uses that same store.
  const target = { ...context, from: context.to, toUrl: undefined };
  const from = manifest.clusterId;
  if (await hasManifest(context.to.objects, from)) await verifyBeforeSuperseding(context, backup, options);
  const clusterId =
    options.copy === true ? await claimCopy(context, from) : await supersedeCluster(target, from, options);
  const ageSeconds = Math.ceil(Math.max(0, context.clock.nowMs() - manifest.startedAtMs) / 1000);
  const revision = Math.max(...manifest.shards.map(({ checkpoint }) => checkpoint.revision));
  const usedRevision = revision + Math.min(ageSeconds, fullRateSeconds) * revisionsPerSecond + ageSeconds;
  return { backup, clusterId, usedRevision, named: manifest, rebuildsInBackups };
}

/**
 * Verifies the source's chunks, at the cost of reading them once more. This is needed if the old cluster may still be
 * usable, because it stays superseded when the restore later fails.
 * @throws RebuildError
 */
async function verifyBeforeSuperseding(
  context: RebuildContext,
  source: StoredCluster,
  { copy, skipDamaged }: SourceOptions,
): Promise<void> {
  if (copy === true || skipDamaged) return;
  await copyChunks({ ...context, to: context.from }, source, { copyTo: undefined, skipDamaged });
}

/**
 * Chooses the ID of a copied cluster, and records it in the copy's object store.
 * @throws RebuildError if another cluster uses that store.
 */
async function claimCopy({ to, random, clock }: RebuildContext, from: ClusterId): Promise<ClusterId> {
  for await (const other of clustersIn(to.objects)) {
    if (other !== from && !(await hasUploads(to.objects, other))) continue;
    throw new RebuildError(
      `--copy requires an object store of its own, but objectStore.url contains cluster ${other}; choose another prefix`,
    );
  }
  const by = mintClusterId(random);
  const name = copiedAsName(from);
  const note = { kind: 'superseded', version: documentVersion, clusterId: from, by, atMs: clock.nowMs() } as const;
  if ((await putDocument(to, name, note)) === 'created') return by;
  const earlier = await readDocumentOrError(to, { kind: 'superseded', clusterId: from, name });
  return earlier instanceof Error || (await hasManifest(to.objects, earlier.by)) ? by : earlier.by;
}

/**
 * Guards against choosing a recently restored cluster that has uploaded little, while the object store still holds the
 * complete original.
 * @throws RebuildError if a shard is incomplete and there are other clusters to choose from.
 */
function assertComplete({ shards }: StoredCluster, clusterId: ClusterId, others: readonly ClusterId[]): void {
  const incomplete = shards.find(({ manifest, checkpoint }) => manifest === undefined || checkpoint === undefined);
  if (incomplete === undefined || others.length === 0) return;
  throw new RebuildError(
    `cluster ${clusterId} has no usable checkpoint for shard ${incomplete.info.id}, and the object store also ` +
      `contains ${others.join(', ')}: choose one with --cluster, and add --again if it was rebuilt before`,
  );
}

/** @throws RebuildError if a shard's newest manifest is lost and `skipDamaged` is not set. */
function assertManifests({ lostManifests }: StoredCluster, { skipDamaged }: SourceOptions): void {
  if (lostManifests.length === 0 || skipDamaged) return;
  throw new RebuildError(
    'shard manifests are missing or corrupt; restore them from a copy of the bucket, or pass --skip-damaged to ' +
      `use older ones, which loses later writes and undoes later deletes\n${lostManifests.join('\n')}`,
  );
}
