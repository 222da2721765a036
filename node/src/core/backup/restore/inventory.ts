// SPDX-License-Identifier: Apache-2.0
// Describes what a restore finds in the stores. An object that cannot be read is recorded as its error, because damage
// or an outage may be the reason for the restore. Read `plan-restore.ts` next.
import type { ClusterId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../cluster/cluster-map.ts';
import { headsOf, rebuiltOf } from '../backup-heads.ts';
import type { BackupEntry } from '../backup-heads.ts';
import type { DamagedObject } from '../backup-state.ts';
import type { BackupManifest, SupersededMarker } from '../manifests.ts';

export interface Inventory {
  /** The store that the user has named. It is the same object as `target` if the new cluster uses that store too. */
  readonly source: Listing;
  /** The new cluster's object store. */
  readonly target: Listing;
  /** Its URL, if it differs from the source. */
  readonly targetUrl?: string | undefined;
  /** The backup store, or its failure. Undefined if there is none. */
  readonly backups: Backups | Error | undefined;
  readonly backupsUrl: string | undefined;
  /** The other object stores in which the restored cluster or a successor has run, or their failures, by URL. */
  readonly others?: ReadonlyMap<string, Listing | Error>;
  /** The cluster map on the volume that the restore replaces. */
  readonly volume?: ClusterMap | undefined;
}

/** The contents of an object store. */
export interface Listing {
  /** `source`, `target`, or the URL of another store. */
  readonly name: string;
  /** The clusters that have a manifest. */
  readonly clusters: readonly ListedCluster[];
  readonly markers: Markers;
  /** Set if the store refuses to list its clusters, as a shared bucket may. It then shows only those that are known by ID. */
  readonly failure?: Error | undefined;
  /** The cluster that a bulk load has claimed the store for, until it has stored its cluster manifest. */
  readonly loading?: ClusterId | undefined;
  /** Whether a store without clusters has backups instead. */
  readonly hasBackups?: boolean | undefined;
}

export interface ListedCluster {
  readonly clusterId: ClusterId;
  /** False for a restored cluster that has never run. */
  readonly hasUploads: boolean;
  /** Its newest map. Undefined if none is intact. */
  readonly map: ClusterMap | Error | undefined;
  /** Known only if the store has several current clusters. */
  readonly lastCheckpointMs?: number | undefined;
}

/** A `superseded-by` marker. If it is damaged, `by` is `unknown`. */
export type Marker = Pick<SupersededMarker, 'by' | 'target' | 'wasNotRestored'>;
export type Markers = ReadonlyMap<ClusterId, Marker | Error>;

/** `modifiedMs` is the time at which a backup was completed, according to the store's clock. */
export interface Catalog {
  readonly backups: readonly (BackupEntry & Pick<BackupManifest, 'keepMs'> & { readonly modifiedMs: number })[];
  readonly damaged: readonly (DamagedObject & { readonly modifiedMs: number })[];
}

export interface Backups extends Catalog {
  /** The manifests of the backup that the user has named, and of the newest backup of each history, by name. */
  readonly manifests: ReadonlyMap<string, BackupManifest>;
}

/** The part of a map or a backup that shows from which data a cluster descends. */
export type Descent = Pick<BackupEntry, 'clusterId' | 'rebuilt'>;

export function descentOf(map: ClusterMap): Descent {
  return { clusterId: map.clusterId, rebuilt: rebuiltOf(map) };
}

/** A cluster that was restored with `--copy` does not continue its source. */
export function isOfSameData({ clusterId, rebuilt }: Descent, restored: ClusterMap): boolean {
  return clusterId === restored.clusterId || (rebuilt.isCopy !== true && rebuilt.origin === rebuiltOf(restored).origin);
}

/** Returns whether a cluster is the restored one, or has taken its place. */
export function continues(other: Descent, restored: ClusterMap): boolean {
  // A history that keep-history has saved has the count of the cluster that displaced it.
  return isOfSameData(other, restored) && other.rebuilt.count >= rebuiltOf(restored).count;
}

export function findCluster({ clusters }: Listing, id: ClusterId): ListedCluster | undefined {
  return clusters.find(({ clusterId }) => clusterId === id);
}

export function intactMap({ map }: ListedCluster): ClusterMap | undefined {
  return map instanceof Error ? undefined : map;
}

export function intactMarker(markers: Markers, clusterId: ClusterId): Marker | undefined {
  const marker = markers.get(clusterId);
  return marker instanceof Error ? undefined : marker;
}

/** Follows the markers to their end. After an interrupted `keep-history`, they lead back to the start. */
export function successorsOf(markers: Markers, clusterId: ClusterId): readonly ClusterId[] {
  const chain = new Set([clusterId]);
  for (const id of chain) {
    const marker = intactMarker(markers, id);
    if (marker !== undefined) chain.add(marker.by);
  }
  return [...chain].slice(1);
}

/** Returns whether the cluster has been restored before. An unreadable marker may record such a restore. */
export function needsAgain(markers: Markers, clusterId: ClusterId): boolean {
  return markers.has(clusterId) && intactMarker(markers, clusterId)?.wasNotRestored !== true;
}

/**
 * Returns the clusters that a restore can use if the user names none: those that have not been superseded. A cluster
 * that has uploaded nothing is ignored if any other cluster has data.
 */
export function currentClusters({
  clusters,
  markers,
}: Pick<Listing, 'clusters' | 'markers'>): readonly ListedCluster[] {
  const withUploads = clusters.filter(({ hasUploads }) => hasUploads);
  const candidates = withUploads.length > 0 ? withUploads : clusters;
  const current = candidates.filter(({ clusterId }) => !markers.has(clusterId));
  if (current.length > 0) return current;
  // If all clusters are superseded, fall back to those from which a restore was started but never finished.
  return candidates.filter(
    ({ clusterId }) => !candidates.some((other) => other.clusterId === intactMarker(markers, clusterId)?.by),
  );
}

/** Returns the backups of a readable backup store. */
export function readableBackups({ backups }: Inventory): Backups {
  return backups === undefined || backups instanceof Error
    ? { backups: [], damaged: [], manifests: new Map() }
    : backups;
}

/** Returns the newest backup of each history of each cluster, even if another cluster has replaced it. */
export function lastBackups({ backups }: Catalog): readonly BackupEntry[] {
  return [...Map.groupBy(backups, ({ clusterId }) => clusterId).values()].flatMap(headsOf);
}

/** Returns the candidates for `latest`, newest first. */
export function latestCandidates({ backups }: Catalog, cluster: ClusterId | undefined): readonly BackupEntry[] {
  return headsOf(backups.filter(({ clusterId }) => (cluster ?? clusterId) === clusterId));
}

/** Returns the manifests of the candidates for `latest`. */
export function headManifests(inventory: Inventory, cluster: ClusterId | undefined): readonly BackupManifest[] {
  const backups = readableBackups(inventory);
  return latestCandidates(backups, cluster).flatMap(({ name }) => backups.manifests.get(name) ?? []);
}
