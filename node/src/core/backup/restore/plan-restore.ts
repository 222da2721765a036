// SPDX-License-Identifier: Apache-2.0
// Decides what a restore uses, what it compares that with, and which clusters it supersedes (M-I19). A restore executes
// the plan, and a dry run prints it. `testdata/plans.txt` has a case for each rule.
//
// The plan starts from the state that the user asked for. If the user has not chosen a store, the latest backup takes the
// place of a lost or damaged state, provided that this loses nothing more. In any other case in which a backup may have more
// than that state, the restore stops until the user chooses.
import { defined } from '@shortlink/common/assert.ts';
import type { ClusterId, ShardId } from '@shortlink/common/ids.ts';
import type { ShardInfo } from '../../cluster/cluster-map.ts';
import type { BackupManifest } from '../manifests.ts';
import { backupStoreNotes, chooseSource, stateText, withAlternatives } from './choose-source.ts';
import type { ChosenCluster } from './choose-source.ts';
import { descentOf, headManifests, isOfSameData } from './inventory.ts';
import type { Inventory, ListedCluster } from './inventory.ts';
import { relativesOf } from './relatives.ts';
import type { Relatives } from './relatives.ts';
import { RestoreError } from './restore-error.ts';
import type { SettingNames } from './restore-error.ts';
import type { SourceOptions } from './source-options.ts';
import { hasAllWrites, hasLaterWrites } from './stored-state.ts';
import type { StoredCluster } from './stored-state.ts';

/** The state of the cluster that `chooseSource` returns, after its checkpoints have been verified. */
export interface SourceState extends StoredCluster {
  /** The shards without a checkpoint that have no other object either. */
  readonly blankShards: readonly ShardId[];
}

export interface RestorePlan extends Relatives {
  /** A state in the object store, or a backup. */
  readonly source: SourceState | BackupManifest;
  /** What the user must know about the store that was not chosen. */
  readonly notes: readonly string[];
  /** Describes the stores that may have newer states, but may as well be gone. */
  readonly unread: readonly string[];
}

type Decision = Pick<RestorePlan, 'source' | 'notes'>;

/**
 * `state` is needed if `chooseSource` returns a cluster. It is an error if that cluster has no such state.
 * @returns an error if the restore is impossible or needs the user's decision, or if a store has failed.
 */
export function planRestore(
  inventory: Inventory,
  state: SourceState | RestoreError | undefined,
  options: SourceOptions,
): RestorePlan | Error {
  if (options.hasObjectStore === false && (options.backup !== undefined || options.copy === true))
    return new RestoreError((names) => `${names.backup} and ${names.copy} require objectStore.url for the new cluster`);
  const chosen = chooseSource(inventory, options);
  if (chosen instanceof Error) return chosen;
  const decision =
    'backup' in chosen
      ? { source: chosen.backup, notes: chosen.notes }
      : decide(inventory, chosen, defined(state, 'the state of the chosen cluster'), options);
  if (decision instanceof Error) return withAlternatives(decision, inventory, options.cluster);
  const relatives = relativesOf(inventory, decision.source, options);
  const unread = [...(inventory.others ?? [])].flatMap(([url, store]) =>
    store instanceof Error
      ? `the old object store ${url} cannot be read, so it was not compared: ${store.message}`
      : [],
  );
  return undiscarded(relatives.replaced, options) ?? { ...decision, ...relatives, unread };
}

/** Decides between the state in the object store and the latest backups. */
function decide(
  inventory: Inventory,
  chosen: ChosenCluster,
  state: SourceState | RestoreError,
  options: SourceOptions,
): Decision | RestoreError {
  if (state instanceof Error) return state;
  const { clusterId } = chosen;
  const { cluster, choosesStore = false } = options;
  const heads = options.atMs === undefined ? headManifests(inventory, cluster) : [];
  // If the user has named a cluster, `heads` has only its backups.
  if (!heads.every(({ map }) => isOfSameData(descentOf(map), state.map))) return besideOtherCluster(clusterId);
  const later = heads.filter((head) => hasLaterWrites(head, state));
  const better = heads.length === 1 ? later.find((head) => hasAllWrites(head, state)) : undefined;
  const isDamaged = state.problems.length > 0;
  // An intact state that is behind a backup may be another history, with writes of its own.
  if (choosesStore && better !== undefined && isDamaged) {
    const note = `the object store is damaged, so backup ${better.name} is used, which has all that remains there`;
    return { source: better, notes: [...state.problems, note] };
  }
  const loss = incomplete(state, chosen) ?? unacceptedLoss(state, options, later);
  if (loss !== undefined) return loss;
  // Revisions do not order the states of different histories, because an idle one overtakes the other.
  const hasOtherHistory = heads.filter((head) => head.clusterId === clusterId).length > 1;
  const isChosen = !choosesStore && cluster !== undefined;
  if (!isChosen && (hasOtherHistory || later.length > 0)) return undecided(state);
  if (options.hasObjectStore === false && state.shards.some(({ manifest }) => manifest?.chunks[0] !== undefined))
    return new RestoreError(`cluster ${clusterId} has chunks, so the new cluster requires objectStore.url`);
  const hasDiverged = heads.length > 1;
  const finding = hasDiverged ? `${heads.length} histories` : 'a newer state';
  const offers = (hasDiverged ? heads : later).map(
    (head) => `the backup store has ${finding}: --backup ${head.name} --again restores ${stateText(head)}`,
  );
  return { source: state, notes: [...offers, ...backupStoreNotes(inventory, cluster, isDamaged)] };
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

/** Rejects a recently restored cluster that has uploaded little, while the object store still has the complete original. */
function incomplete({ shards }: StoredCluster, { clusterId, others }: ChosenCluster): RestoreError | undefined {
  const shard = shards.find(({ manifest, checkpoint }) => manifest === undefined || checkpoint === undefined);
  if (shard === undefined || others.length === 0) return undefined;
  return new RestoreError(
    (names) =>
      `cluster ${clusterId} has no usable checkpoint for shard ${shard.info.id}, and the object store also ` +
      `contains ${others.join(', ')}: choose one with ${names.cluster}, and add ${names.again} if it was rebuilt before`,
  );
}

/** Rejects a state that lacks data which the user has not agreed to lose. `later` has the backups with writes that it lacks. */
export function unacceptedLoss(
  { map, shards, lostManifests, problems, blankShards }: SourceState,
  { skipDamaged }: SourceOptions,
  later: readonly BackupManifest[] = [],
): RestoreError | undefined {
  if (skipDamaged) return undefined;
  if (lostManifests.length > 0) {
    return new RestoreError(
      (names) =>
        `shard manifests are missing or corrupt; restore them from a copy of the bucket, or pass ${names.skipDamaged} to ` +
        `use older ones, which loses later writes and undoes later deletes\n${lostManifests.join('\n')}`,
    );
  }
  // Even a manifest without rows shows that a shard had data, because the first checkpoint follows it at once, and writes
  // do not update it.
  const isNew = ({ id, predecessors }: ShardInfo): boolean =>
    blankShards.includes(id) && later.length === 0 && map.policy.rebuilt === undefined && predecessors === undefined;
  const lost = shards.find(({ info, checkpoint }) => checkpoint === undefined && !isNew(info));
  if (lost === undefined) return undefined;
  return new RestoreError(
    (names) =>
      `the checkpoints of shard ${lost.info.id} are missing or corrupt; restore a backup, or pass ${names.skipDamaged}, which ` +
      `loses all of its rows that were not yet in a chunk and allows their codes to be reused\n${problems.join('\n')}`,
  );
}

/**
 * Makes a stored `again` work only once. At the next disaster, it would otherwise replace the cluster that it has created
 * with the old data.
 */
function undiscarded(replaced: readonly ListedCluster[], options: SourceOptions): RestoreError | undefined {
  const { again, discard, isDryRun = false } = options;
  if (!again || discard === undefined || isDryRun) return undefined;
  const id = replaced.find(({ clusterId, hasUploads }) => hasUploads && !discard.includes(clusterId))?.clusterId;
  if (id === undefined) return undefined;
  return new RestoreError(
    (names) =>
      `this restore would replace cluster ${id}, which may have newer data; restore that cluster with ${names.cluster} ${id} ` +
      `and without ${names.again}, or give up its data with ${names.discard} ${id}`,
  );
}
