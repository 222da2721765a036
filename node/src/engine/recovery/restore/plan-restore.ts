// SPDX-License-Identifier: Apache-2.0
// Decides what a restore uses and what it loses, without writing anything (M-I19). A restore executes the plan, and a
// dry run prints it.
//
// The plan starts from the state that the user asked for, and replaces its damaged objects with intact copies from the
// other store or the old volume. If the user has not chosen a store, the latest backup takes the place of a lost or
// damaged state, provided that this loses nothing more. In any other case in which a backup may have more than that state,
// the restore stops until the user chooses.
import { latestBackup } from '@shortlink/common/admin/backup-name.ts';
import type { ClusterId, NodeId } from '@shortlink/common/ids.ts';
import { checkpointPrefix, checkpointRowsPrefix, shardManifestPrefix } from '../../../core/backup/backup-names.ts';
import type { BackupManifest } from '../../../core/backup/manifests.ts';
import type { ClusterMap, ClusterPolicy, ShardInfo } from '../../../core/cluster/cluster-map.ts';
import { chunkPrefix } from '../../../core/lifecycle/chunk-names.ts';
import { listObjects } from '../../cold/object-store/documents.ts';
import { clustersIn, hasManifest } from '../backup/find-clusters.ts';
import { assertNoUnfinishedImport, chooseCluster } from './choose-source.ts';
import { verifyChunks } from './copy-chunks.ts';
import { placeInStore, placeOnVolume } from './intact-copies.ts';
import type { Place, Spares } from './intact-copies.ts';
import type { NewNode } from './new-volumes.ts';
import {
  backedUpManifests,
  hasAllWrites,
  hasLaterWrites,
  isOfSameData,
  readHeads,
  stateText,
} from './other-backups.ts';
import { readAtTime } from './read-at-time.ts';
import { readBackup } from './read-backup.ts';
import type { StoredCluster } from './read-backup.ts';
import { findBackup, readNamedBackup } from './read-named-backup.ts';
import { withSalvaged } from './read-salvage.ts';
import { RestoreError } from './restore-context.ts';
import type { RestoreContext, SettingNames } from './restore-context.ts';

export interface SourceOptions {
  /** The old cluster's ID. It may be undefined if the object store contains only one cluster. */
  readonly cluster: ClusterId | undefined;
  /** Restores the state at this time instead of the latest state. */
  readonly atMs?: number | undefined;
  /** Restores this named backup. `context.from` must then be the backup store. */
  readonly backup?: string | undefined;
  /** True if the user has not chosen a store, so that a backup may take the place of a lost or damaged state. */
  readonly choosesStore?: boolean | undefined;
  /** Leaves the old cluster untouched instead of superseding it. */
  readonly copy?: boolean | undefined;
  /** Supersedes the old cluster even if it is running. */
  readonly takeOver?: boolean | undefined;
  /** Restores the cluster even if it was restored before. */
  readonly again: boolean;
  /** If set, `again` replaces no cluster with uploads other than these. */
  readonly discard?: readonly ClusterId[] | undefined;
  /**
   * Allows repeating a restore for the same nodes, if those nodes have uploaded nothing. Set this option only if the
   * nodes' volumes are lost, because two clusters must not adopt the same chunks.
   */
  readonly resumes: boolean;
  /** Skips missing or damaged chunks, checkpoints and shard manifests instead of failing. */
  readonly skipDamaged: boolean;
  /** Restores the state as it was, including the access that was withdrawn later. */
  readonly exact?: boolean | undefined;
  /** How long the new cluster keeps deleted links. Without it, later links are not put in the trash. */
  readonly historyMs?: number | undefined;
  /** Settings that override those of the old cluster. */
  readonly policy?: Partial<ClusterPolicy>;
  /** The flag that sets the new `backup.url`, if the user has not given it. It is required if the old cluster made backups. */
  readonly missingBackupFlag?: string | undefined;
  /** True if the restore replaces a volume that still exists, and must stay usable if the restore fails. */
  readonly replaces?: boolean | undefined;
  /** The node to which that volume belongs, if that is known. Its cluster is superseded too. */
  readonly replacedNode?: NodeId | undefined;
  /** Verifies every chunk, even if a restore would do that only while copying it. */
  readonly isDryRun?: boolean | undefined;
  readonly nodes: readonly NewNode[];
  /** False if the new nodes have no object store, which is valid only for a salvaged cluster that had none. */
  readonly hasObjectStore?: boolean | undefined;
}

export interface RestorePlan {
  /** Its `from` is the chosen store, with the replacements of damaged objects. */
  readonly context: RestoreContext;
  readonly stored: StoredCluster;
  /** Set if the state is that of a backup. */
  readonly named?: BackupManifest;
  /** The chunks that are known to be lost, with the reasons. */
  readonly damaged: ReadonlyMap<string, string>;
  /** What the user must know about the store that was not chosen. */
  readonly notes: readonly string[];
}

/** @throws RestoreError if the restore is impossible or needs the user's decision, or ObjectStoreError. */
export async function planRestore(context: RestoreContext, options: SourceOptions): Promise<RestorePlan> {
  if (options.hasObjectStore === false && (options.backup !== undefined || options.copy === true))
    throw new RestoreError((names) => `${names.backup} and ${names.copy} require objectStore.url for the new cluster`);
  await assertNoUnfinishedImport(context.from);
  if (options.backup !== undefined) return planBackup(context, options.backup, options, []);
  // The backups are read first, because a running cluster stores a checkpoint before the backup that contains it.
  const heads = context.backups === undefined ? [] : await readHeads(context.backups, options.cluster);
  const found = heads instanceof Error ? [] : heads;
  if (options.choosesStore === true && !(await hasCluster(context, options.cluster))) {
    const note = 'the object store has no data to restore, so the latest backup is used';
    if (found.length > 0) return planBackup(context, latestBackup, options, [note]);
    if (context.backupsUrl !== undefined && options.cluster === undefined) throw withoutBackup(context, heads);
  }
  const notes =
    heads instanceof Error ? [`the backup store cannot be read, so it was not considered: ${heads.message}`] : [];
  const backups = heads instanceof Error ? undefined : context.backups;
  // An unmounted directory looks empty, which matters only if something is damaged.
  const hints = backups !== undefined && found.length === 0 ? [noBackupText(context)] : [];
  try {
    const plan = await planObjectStore({ ...context, backups }, options, found);
    const { problems } = plan.stored;
    return { ...plan, notes: [...plan.notes, ...notes, ...(problems.length > 0 ? hints : [])] };
  } catch (error) {
    if (!(error instanceof RestoreError)) throw error;
    const offers = (names: SettingNames): readonly string[] =>
      found.map((head) => `${names.backup} ${head.name} restores ${stateText(head)}`);
    throw new RestoreError((names) => [error.explain(names), ...notes, ...hints, ...offers(names)].join('\n'), {
      cause: error,
    });
  }
}

function noBackupText({ backupsUrl }: RestoreContext): string {
  return `backup.url${backupsUrl === undefined ? '' : ` ${backupsUrl}`} contains no backup that could be used`;
}

/** An empty object store is normal on a new machine, so the error begins with the backup store. */
function withoutBackup(context: RestoreContext, heads: readonly BackupManifest[] | Error): RestoreError {
  const cause =
    heads instanceof Error || context.backups === undefined
      ? `backup.url ${context.backupsUrl} cannot be read${heads instanceof Error ? `: ${heads.message}` : ''}`
      : `${noBackupText(context)}; check the URL, and that the backups were copied or mounted there`;
  return new RestoreError(`there is nothing to restore: ${cause}\nobjectStore.url contains no cluster either`);
}

async function planObjectStore(
  given: RestoreContext,
  options: SourceOptions,
  heads: readonly BackupManifest[],
): Promise<RestorePlan> {
  const { atMs, choosesStore = false } = options;
  const { clusterId, others } = await chooseCluster(given.from, options.cluster, onlyClusterOf(heads));
  const backupStore = given.backups && placeInStore('the backup store', given.backups, clusterId);
  const context = withSpares(given, backupStore, await backedUpManifests(given.from, heads));
  const stored = await (atMs === undefined
    ? readLatest(context, clusterId)
    : readAtTime(context, clusterId, { atMs, others }));
  const related = atMs === undefined ? heads.filter((head) => isOfSameData(head, stored)) : [];
  // If the user has named a cluster, `heads` has only its backups.
  if (atMs === undefined && related.length < heads.length) throw besideOtherCluster(clusterId);
  const later = related.filter((head) => hasLaterWrites(head, stored));
  const better = related.length === 1 ? later.find((head) => hasAllWrites(head, stored)) : undefined;
  // An intact state that is behind a backup may be another history, with writes of its own.
  if (choosesStore && better !== undefined && stored.problems.length > 0) {
    const note = `the object store is damaged, so backup ${better.name} is used, which has all that remains there`;
    return planBackup(given, better.name, options, [...stored.problems, note]);
  }
  assertComplete(stored, clusterId, others);
  await assertConsent(context, stored, options, later);
  // Revisions do not order the states of different histories, because an idle one overtakes the other.
  const hasOtherHistory = related.filter((head) => head.clusterId === clusterId).length > 1;
  const isChosen = !choosesStore && options.cluster !== undefined;
  if (!isChosen && (hasOtherHistory || later.length > 0)) throw undecided(stored);
  if (options.hasObjectStore === false && stored.shards.some(({ manifest }) => manifest?.chunks[0] !== undefined))
    throw new RestoreError(`cluster ${clusterId} has chunks, so the new cluster requires objectStore.url`);
  const damaged = await verifyIfNeeded(context, stored, options, atMs !== undefined || options.replaces === true);
  const hasDiverged = related.length > 1;
  const finding = hasDiverged ? `${related.length} histories` : 'a newer state';
  const notes = (hasDiverged ? related : later).map(
    (head) => `the backup store has ${finding}: --backup ${head.name} --again restores ${stateText(head)}`,
  );
  return { context, stored, damaged, notes };
}

async function planBackup(
  given: RestoreContext,
  name: string,
  options: SourceOptions,
  notes: readonly string[],
): Promise<RestorePlan> {
  const inBackups = { ...given, from: given.backups ?? given.from, backups: undefined };
  const named = await findBackup(inBackups, name, options.cluster);
  const context = withSpares(inBackups, placeInStore('the object store', given.to, named.clusterId));
  const stored = await readNamedBackup(context, named, options.skipDamaged);
  const damaged = await verifyIfNeeded(context, stored, options, await hasManifest(given.to.objects, named.clusterId));
  return { context, stored, named, damaged, notes };
}

function onlyClusterOf(heads: readonly BackupManifest[]): ClusterId | undefined {
  return heads.length === 1 ? heads[0]?.clusterId : undefined;
}

function besideOtherCluster(clusterId: ClusterId): RestoreError {
  return new RestoreError(
    (names) =>
      `the backup store has backups of another cluster than ${clusterId}, which may be an installation that was started ` +
      `before they were copied here. Choose a backup with ${names.backup}, or pass ${names.cluster} ${clusterId} to restore the ` +
      'object store. Compare them first with --dry-run',
  );
}

function undecided({ map, problems }: StoredCluster): RestoreError {
  const message = (names: SettingNames): string =>
    'the backup store has writes that the object store lacks, as after a volume was damaged, cloned or reverted. To keep ' +
    `the data that was last running here, pass objectStore.url to ${names.from}, and add ${names.cluster} ${map.clusterId}. ` +
    `Choosing another history with ${names.backup} discards that data. Compare them first with --dry-run`;
  return new RestoreError((names) => [message(names), ...problems].join('\n'));
}

export async function readLatest(context: RestoreContext, clusterId: ClusterId): Promise<StoredCluster> {
  return withSalvaged(context, await readBackup(context, clusterId));
}

async function hasCluster({ from }: RestoreContext, cluster: ClusterId | undefined): Promise<boolean> {
  if (cluster !== undefined) return hasManifest(from.objects, cluster);
  return (await clustersIn(from.objects).next()).done !== true;
}

function withSpares(
  context: RestoreContext,
  otherStore: Place | undefined,
  manifests?: Spares['manifests'],
): RestoreContext {
  const places = [otherStore, context.chunkCopies && placeOnVolume(context.chunkCopies)].filter(
    (one) => one !== undefined,
  );
  return { ...context, from: { ...context.from, spares: { places, manifests, damaged: new Map() } } };
}

/**
 * Chunks are normally verified while they are copied. If the old cluster may still be usable, they are also verified
 * beforehand, because it stays superseded when the restore later fails.
 */
async function verifyIfNeeded(
  context: RestoreContext,
  stored: StoredCluster,
  { copy = false, skipDamaged, isDryRun = false }: SourceOptions,
  mayBeUsable: boolean,
): Promise<ReadonlyMap<string, string>> {
  return isDryRun || (mayBeUsable && !copy && !skipDamaged) ? verifyChunks(context, stored, skipDamaged) : new Map();
}

/**
 * Guards against choosing a recently restored cluster that has uploaded little, while the object store still holds the
 * complete original.
 * @throws RestoreError if a shard is incomplete and there are other clusters to choose from.
 */
function assertComplete({ shards }: StoredCluster, clusterId: ClusterId, others: readonly ClusterId[]): void {
  const incomplete = shards.find(({ manifest, checkpoint }) => manifest === undefined || checkpoint === undefined);
  if (incomplete === undefined || others.length === 0) return;
  throw new RestoreError(
    (names) =>
      `cluster ${clusterId} has no usable checkpoint for shard ${incomplete.info.id}, and the object store also ` +
      `contains ${others.join(', ')}: choose one with ${names.cluster}, and add ${names.again} if it was rebuilt before`,
  );
}

/**
 * `later` lists the backups with writes that the state lacks.
 * @throws RestoreError if restoring the state loses data that the user has not agreed to lose.
 */
export async function assertConsent(
  context: RestoreContext,
  { map, shards, lostManifests, problems }: StoredCluster,
  { skipDamaged }: SourceOptions,
  later: readonly BackupManifest[] = [],
): Promise<void> {
  if (skipDamaged) return;
  if (lostManifests.length > 0) {
    throw new RestoreError(
      (names) =>
        `shard manifests are missing or corrupt; restore them from a copy of the bucket, or pass ${names.skipDamaged} to ` +
        `use older ones, which loses later writes and undoes later deletes\n${lostManifests.join('\n')}`,
    );
  }
  for (const { info } of shards.filter(({ checkpoint }) => checkpoint === undefined)) {
    if (later.length === 0 && (await isNewShard(context, map, info))) continue;
    throw new RestoreError(
      (names) =>
        `the checkpoints of shard ${info.id} are missing or corrupt; restore a backup, or pass ${names.skipDamaged}, which ` +
        `loses all of its rows that were not yet in a chunk and allows their codes to be reused\n${problems.join('\n')}`,
    );
  }
}

/**
 * Returns whether nothing shows that a shard had data. Even a manifest without rows is such evidence, because the first
 * checkpoint follows it at once, and writes do not update it.
 */
async function isNewShard({ from }: RestoreContext, map: ClusterMap, shard: ShardInfo): Promise<boolean> {
  const hasInheritedRows = map.policy.rebuilt !== undefined || shard.predecessors !== undefined;
  if (hasInheritedRows) return false;
  for (const prefixOf of [shardManifestPrefix, checkpointPrefix, checkpointRowsPrefix, chunkPrefix])
    if ((await listObjects(from, prefixOf(map.clusterId, shard.id)).next()).done !== true) return false;
  return true;
}
