// SPDX-License-Identifier: Apache-2.0
// Chooses the cluster or backup that a request stands for. This first step of the plan needs only the inventory, so
// `backup status` also uses it, to predict what a restore would choose.
import { latestBackup } from '@shortlink/common/admin/backup-name.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import type { BackupManifest } from '../manifests.ts';
import { chooseBackup } from './choose-backup.ts';
import { currentClusters, findCluster, headManifests } from './inventory.ts';
import type { Inventory, ListedCluster, Listing } from './inventory.ts';
import { RestoreError } from './restore-error.ts';
import type { SettingNames } from './restore-error.ts';
import type { SourceOptions } from './source-options.ts';

export interface ChosenCluster {
  readonly clusterId: ClusterId;
  /** The other clusters that have uploaded data. Empty if the user named the cluster. */
  readonly others: readonly ClusterId[];
}

export interface ChosenBackup {
  readonly backup: BackupManifest;
  /** Why the backup is used, unless the user has asked for it. */
  readonly notes: readonly string[];
}

/** The result is an error if the restore is impossible or needs the user's decision, or if a store has failed. */
export function chooseSource(
  inventory: Inventory,
  options: Pick<SourceOptions, 'cluster' | 'backup' | 'choosesStore'>,
): ChosenCluster | ChosenBackup | Error {
  const { source, backups, backupsUrl } = inventory;
  const { cluster } = options;
  const chosenBackup = (name: string, notes: readonly string[]): ChosenBackup | Error => {
    const backup = chooseBackup(inventory, name, cluster);
    return backup instanceof Error ? backup : { backup, notes };
  };
  if (source.loading !== undefined && source.clusters.every(({ clusterId }) => clusterId === source.loading)) {
    return new RestoreError(
      'the object store contains an unfinished import; wait for shortlink import --into to complete, or if it was ' +
        'killed, delete the contents of the store and import again',
    );
  }
  if (options.backup !== undefined) return backups instanceof Error ? backups : chosenBackup(options.backup, []);
  const failure = source.failure ?? source.clusters.map(({ clusterId }) => source.markers.get(clusterId)).find(isError);
  if (cluster === undefined && failure !== undefined) return failure;
  const heads = headManifests(inventory, cluster);
  if (options.choosesStore === true && !source.clusters.some(({ clusterId }) => (cluster ?? clusterId) === clusterId)) {
    if (heads.length > 0)
      return chosenBackup(latestBackup, ['the object store has no data to restore, so the latest backup is used']);
    if (backupsUrl !== undefined && cluster === undefined) return withoutBackup(inventory);
  }
  const chosen = chooseCluster(source, cluster, heads.length === 1 ? heads[0]?.clusterId : undefined);
  return chosen instanceof Error ? withAlternatives(chosen, inventory, cluster) : chosen;
}

function isError(value: unknown): value is Error {
  return value instanceof Error;
}

/**
 * Returns the named cluster, or else the only one that has not been superseded. Among several of those, it returns
 * `backedUp`, the cluster of the latest backup, if that has also stored the last checkpoint.
 */
function chooseCluster(
  store: Listing,
  wanted: ClusterId | undefined,
  backedUp: ClusterId | undefined,
): ChosenCluster | RestoreError {
  if (wanted !== undefined) {
    if (findCluster(store, wanted) !== undefined) return { clusterId: wanted, others: [] };
    return withContents(`the object store contains no manifest for cluster ${wanted}`, store);
  }
  const current = currentClusters(store);
  const [last] = current.toSorted((a, b) => (b.lastCheckpointMs ?? 0) - (a.lastCheckpointMs ?? 0));
  if (last === undefined) return withContents('there is nothing to rebuild', store);
  if (current.length === 1 || last.clusterId === backedUp) {
    const others = store.clusters.filter((one) => one.hasUploads && one !== last);
    return { clusterId: last.clusterId, others: idsOf(others) };
  }
  const summary = `the object store contains multiple clusters: ${idsOf(current).join(', ')}`;
  return new RestoreError((names) =>
    [`${summary}; choose one with ${names.cluster}`, ...current.map(describeCluster)].join('\n'),
  );
}

function idsOf(clusters: readonly ListedCluster[]): readonly ClusterId[] {
  return clusters.map(({ clusterId }) => clusterId);
}

function describeCluster({ clusterId, lastCheckpointMs }: ListedCluster): string {
  return lastCheckpointMs === undefined
    ? `cluster ${clusterId} has no checkpoint`
    : `cluster ${clusterId} stored its last checkpoint at ${new Date(lastCheckpointMs).toISOString()}`;
}

/** Returns an error that also says what the object store contains instead. */
function withContents(problem: string, { clusters, hasBackups }: Listing): RestoreError {
  if (clusters.length > 0) return new RestoreError(`${problem}; it contains ${idsOf(clusters).join(', ')}`);
  return new RestoreError((names) =>
    hasBackups === true
      ? `${problem}; this is a backup store, which contains backups; add ${names.backup} latest, or the name of one`
      : `${problem}; the object store contains no cluster manifest; check that the URL matches objectStore.url`,
  );
}

/** An empty object store is normal on a new machine, so the error begins with the backup store. */
function withoutBackup({ backups, backupsUrl }: Inventory): RestoreError {
  const cause =
    backups instanceof Error || backups === undefined
      ? `backup.url ${backupsUrl} cannot be read${backups === undefined ? '' : `: ${backups.message}`}`
      : `${noBackupText(backupsUrl)}; check the URL, and that the backups were copied or mounted there`;
  return new RestoreError(`there is nothing to restore: ${cause}\nobjectStore.url contains no cluster either`);
}

function noBackupText(url: string | undefined): string {
  return `backup.url${url === undefined ? '' : ` ${url}`} contains no backup that could be used`;
}

/** Says why the backup store was of no use. An unmounted directory looks empty, which matters only after damage. */
export function backupStoreNotes(inventory: Inventory, cluster: ClusterId | undefined, isDamaged: boolean): string[] {
  const { backups, backupsUrl } = inventory;
  if (backups instanceof Error)
    return [`the backup store cannot be read, so it was not considered: ${backups.message}`];
  const isEmpty = backups !== undefined && headManifests(inventory, cluster).length === 0;
  return isEmpty && isDamaged ? [noBackupText(backupsUrl)] : [];
}

/** Adds the backups that the user can restore instead of the object store. */
export function withAlternatives(
  error: RestoreError,
  inventory: Inventory,
  cluster: ClusterId | undefined,
): RestoreError {
  const lines = (names: SettingNames): readonly string[] => [
    error.explain(names),
    ...backupStoreNotes(inventory, cluster, true),
    ...headManifests(inventory, cluster).map((head) => `${names.backup} ${head.name} restores ${stateText(head)}`),
  ];
  return new RestoreError((names) => lines(names).join('\n'), { cause: error });
}

export function stateText({ clusterId, startedAtMs }: BackupManifest): string {
  return `cluster ${clusterId} as of ${new Date(startedAtMs).toISOString()}`;
}
