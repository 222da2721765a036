// SPDX-License-Identifier: Apache-2.0
// Observes the stores, has `planRestore` decide, and verifies the source that it has chosen. Nothing is written.
import type { ClusterId, ShardId } from '@shortlink/common/ids.ts';
import {
  checkpointName,
  checkpointPrefix,
  checkpointRowsPrefix,
  shardManifestName,
  shardManifestPrefix,
} from '../../../core/backup/backup-names.ts';
import type { BackupManifest, ShardManifest } from '../../../core/backup/manifests.ts';
import { chooseSource, withAlternatives } from '../../../core/backup/restore/choose-source.ts';
import type { ChosenCluster } from '../../../core/backup/restore/choose-source.ts';
import { findCluster, headManifests } from '../../../core/backup/restore/inventory.ts';
import type { Inventory } from '../../../core/backup/restore/inventory.ts';
import { planRestore, unacceptedLoss } from '../../../core/backup/restore/plan-restore.ts';
import type { RestorePlan, SourceState } from '../../../core/backup/restore/plan-restore.ts';
import { relativesOf } from '../../../core/backup/restore/relatives.ts';
import { RestoreError } from '../../../core/backup/restore/restore-error.ts';
import type { SourceOptions } from '../../../core/backup/restore/source-options.ts';
import { isBackup } from '../../../core/backup/restore/stored-state.ts';
import type { StoredCluster, StoredShard } from '../../../core/backup/restore/stored-state.ts';
import { chunkPrefix } from '../../../core/lifecycle/chunk-names.ts';
import { listObjects } from '../../cold/object-store/documents.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { readDocumentOrError, rejectionOrThrow } from '../backup/damage.ts';
import { verifyChunks } from './copy-chunks.ts';
import { irreparableDamage, placeInStore, withSpares } from './intact-copies.ts';
import { readAtTime } from './read-at-time.ts';
import { assertSupported } from './read-backup.ts';
import { backupStoreOf, readInventory, withRelatedPlaces } from './read-inventory.ts';
import { readLatest } from './read-salvage.ts';
import type { RestoreContext } from './restore-context.ts';

/** The verified source of a restore. */
export interface OpenSource {
  /** Its `from` is the chosen store, with the replacements of damaged objects. */
  readonly context: RestoreContext;
  readonly inventory: Inventory;
  readonly plan: RestorePlan;
  readonly stored: StoredCluster;
  /** Set if the state is that of a backup. */
  readonly named?: BackupManifest;
  /** The chunks that are known to be lost, with the reasons. */
  readonly damaged: ReadonlyMap<string, string>;
}

/** @throws RestoreError if the restore is impossible or needs the user's decision, or ObjectStoreError. */
export async function openSource(given: RestoreContext, options: SourceOptions): Promise<OpenSource> {
  const listed = await readInventory(given, options);
  const chosen = chooseSource(listed, options);
  const cluster = 'clusterId' in chosen ? chosen : undefined;
  const context = cluster === undefined ? given : await inObjectStore(given, listed, cluster, options);
  const state = cluster && (await readChosen(context, cluster, options).catch(restoreErrorOrThrow));
  const asked = 'backup' in chosen ? chosen.backup : state;
  const compares = asked !== undefined && !(asked instanceof Error) && options.exact !== true;
  const inventory = compares ? await withRelatedPlaces(given, listed, asked) : listed;
  const plan = planRestore(inventory, state, options);
  if (plan instanceof Error) throw plan;
  const { source } = plan;
  if (isBackup(source)) return openBackup({ context: given, inventory, plan }, source, options);
  const mayBeUsable = options.atMs !== undefined || options.replaces === true;
  const damaged = await verifyIfNeeded(context, source, options, mayBeUsable).catch(restoreErrorOrThrow);
  if (damaged instanceof Error) throw withAlternatives(damaged, inventory, options.cluster);
  return { context, inventory, plan, stored: source, damaged };
}

/** Reads what the old cluster may have uploaded until it saw its `superseded-by` marker. @throws RestoreError, ObjectStoreError */
export async function reopenSource(opened: OpenSource, listed: Inventory, options: SourceOptions): Promise<OpenSource> {
  const { context, named } = opened;
  let { source } = opened.plan;
  if (named === undefined && options.atMs === undefined) {
    source = await readChosen(context, { clusterId: source.map.clusterId, others: [] }, options);
    const loss = unacceptedLoss(source, options);
    if (loss !== undefined) throw loss;
  }
  const inventory =
    options.exact === true ? listed : await withRelatedPlaces(context, listed, source, opened.inventory);
  const plan = { ...opened.plan, source, ...relativesOf(inventory, source, options) };
  return { ...opened, inventory, plan, stored: isBackup(source) ? opened.stored : source };
}

function restoreErrorOrThrow(error: unknown): RestoreError {
  if (error instanceof RestoreError) return error;
  throw error;
}

async function inObjectStore(
  given: RestoreContext,
  inventory: Inventory,
  { clusterId }: ChosenCluster,
  { cluster }: SourceOptions,
): Promise<RestoreContext> {
  const backups = inventory.backups instanceof Error ? undefined : given.backups;
  const manifests = await backedUpManifests(given.from, headManifests(inventory, cluster));
  const places = [backups && placeInStore('the backup store', backups, clusterId)];
  return { ...given, backups, from: withSpares(given.from, places, given.chunkCopies, manifests) };
}

/** Returns the shard manifests in backups, by their names in the object store. @throws ObjectStoreError */
async function backedUpManifests(
  objectStore: BackupStore,
  backups: readonly BackupManifest[],
): Promise<ReadonlyMap<string, ShardManifest>> {
  const manifests = new Map<string, ShardManifest>();
  for (const { manifest, checkpoint } of backups.flatMap(({ shards }) => shards)) {
    const { clusterId, shard, index } = checkpoint;
    const name = checkpointName(clusterId, shard, index);
    const stored = await readDocumentOrError(objectStore, { kind: 'checkpoint', clusterId, name }).catch(
      rejectionOrThrow,
    );
    // A clone has other manifests under the same names, so the backup must have been copied from this store.
    if (stored instanceof Error || stored.takenAtMs !== checkpoint.takenAtMs) continue;
    manifests.set(shardManifestName(clusterId, shard, manifest.chunkSetVersion), manifest);
  }
  return manifests;
}

async function readChosen(
  context: RestoreContext,
  { clusterId, others }: ChosenCluster,
  { atMs }: SourceOptions,
): Promise<SourceState> {
  const stored = await (atMs === undefined
    ? readLatest(context, clusterId)
    : readAtTime(context, clusterId, { atMs, others }));
  const blankShards: ShardId[] = [];
  for (const { info, checkpoint } of stored.shards)
    if (checkpoint === undefined && !(await hasObjects(context.from, clusterId, info.id))) blankShards.push(info.id);
  return { ...stored, blankShards };
}

async function hasObjects(store: BackupStore, clusterId: ClusterId, shard: ShardId): Promise<boolean> {
  for (const prefixOf of [shardManifestPrefix, checkpointPrefix, checkpointRowsPrefix, chunkPrefix])
    if ((await listObjects(store, prefixOf(clusterId, shard)).next()).done !== true) return true;
  return false;
}

async function openBackup(
  { context: given, inventory, plan }: Pick<OpenSource, 'context' | 'inventory' | 'plan'>,
  named: BackupManifest,
  options: SourceOptions,
): Promise<OpenSource> {
  const backups = backupStoreOf(given);
  const places = [placeInStore('the object store', given.to, named.clusterId)];
  const context = { ...given, backups, from: withSpares(backups, places, given.chunkCopies) };
  const stored = await readNamedBackup(context, named, options.skipDamaged);
  const mayBeUsable = findCluster(inventory.target, named.clusterId) !== undefined;
  return {
    context,
    inventory,
    plan,
    stored,
    named,
    damaged: await verifyIfNeeded(context, stored, options, mayBeUsable),
  };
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
