// SPDX-License-Identifier: Apache-2.0
// Decides how the other clusters and backups in an inventory relate to a restored state. States of different histories
// cannot be ordered, so the last state of every history may be newer. A history that keep-history has discarded is ignored,
// because no cluster verifies its objects. Dates play no part, because a wrong clock may have written them.
import type { ClusterMap } from '../../cluster/cluster-map.ts';
import { isInHistory, rebuiltOf } from '../backup-heads.ts';
import type { BackupEntry } from '../backup-heads.ts';
import type { BackupManifest } from '../manifests.ts';
import {
  continues,
  descentOf,
  findCluster,
  intactMap,
  isOfSameData,
  lastBackups,
  readableBackups,
  successorsOf,
} from './inventory.ts';
import type { Inventory, ListedCluster, Listing, Marker } from './inventory.ts';
import type { SourceOptions } from './source-options.ts';
import { hasLaterWrites, isBackup } from './stored-state.ts';
import type { StoredCluster } from './stored-state.ts';

/** A cluster whose last state in an object store may be newer than the restored one. */
export interface NewerCluster extends ListedCluster {
  readonly store: string;
}

/** The last backup of a history. */
export interface NewerBackup {
  readonly manifest: BackupManifest;
  /** False if its cluster has several histories, so that revisions cannot show that another state continues it. */
  readonly isOnlyHistory: boolean;
}

export interface Relatives {
  readonly newerClusters: readonly NewerCluster[];
  readonly newerBackups: readonly NewerBackup[];
  /** The map on the replaced volume, if that belongs to the restored cluster or a successor. */
  readonly newerVolume: ClusterMap | undefined;
  /** Whether a marker names a successor that may have run in a store which the restore cannot read. */
  readonly hasUnseenSuccessor: boolean;
  /** The current clusters that the restore supersedes besides its source, so that the next restore finds only one. */
  readonly replaced: readonly ListedCluster[];
}

type Restored = StoredCluster | BackupManifest;

export function relativesOf(inventory: Inventory, restored: Restored, options: SourceOptions): Relatives {
  const { exact = false, copy = false } = options;
  return {
    newerClusters: exact ? [] : newerClusters(inventory, restored, options),
    newerBackups: exact ? [] : newerBackups(inventory, restored),
    newerVolume: !exact && isVolumeRelated(inventory, restored) ? inventory.volume : undefined,
    hasUnseenSuccessor: hasUnseenSuccessor(inventory, restored),
    replaced: copy ? [] : replacedClusters(inventory.target, restored.map, options),
  };
}

/** Returns the object stores in which the restored cluster and its successors may have run. */
export function objectStoresOf({ source, target, others }: Inventory, restored: Restored): readonly Listing[] {
  const readable = [...(others?.values() ?? [])].flatMap((store) => (store instanceof Error ? [] : store));
  return [...(isBackup(restored) || source === target ? [] : [source]), target, ...readable];
}

/** Returns the URLs that the backups and markers of the restored cluster and its successors give for their object stores. */
export function relatedUrls(inventory: Inventory, restored: Restored): readonly string[] {
  const backups = [...readableBackups(inventory).manifests.values()].filter(({ map }) =>
    continues(descentOf(map), restored.map),
  );
  const urls = [
    ...backups.map(({ objectStoreUrl }) => objectStoreUrl),
    ...markersFrom(inventory, restored).map((marker) => (marker instanceof Error ? undefined : marker.target)),
  ];
  return urls.flatMap((url) => (url === undefined || url === '' ? [] : url));
}

/** Returns the markers of the restored cluster and its successors. */
function markersFrom(inventory: Inventory, restored: Restored): readonly (Marker | Error)[] {
  const own = restored.map.clusterId;
  return objectStoresOf(inventory, restored).flatMap(({ markers }) =>
    [own, ...successorsOf(markers, own)].flatMap((id) => markers.get(id) ?? []),
  );
}

function isVolumeRelated(inventory: Inventory, restored: Restored): boolean {
  const { volume } = inventory;
  if (volume === undefined || !continues(descentOf(volume), restored.map)) return false;
  return !successorsOf(inventory.target.markers, volume.clusterId).includes(restored.map.clusterId);
}

function newerClusters(inventory: Inventory, restored: Restored, { atMs }: SourceOptions): readonly NewerCluster[] {
  const own = restored.map.clusterId;
  const isLatest = !isBackup(restored) && atMs === undefined;
  const found: NewerCluster[] = [];
  for (const { name, clusters, markers } of objectStoresOf(inventory, restored)) {
    const chain = [own, ...successorsOf(markers, own)];
    for (const cluster of clusters) {
      const { clusterId, hasUploads } = cluster;
      const map = intactMap(cluster);
      // Only the markers can relate a cluster whose map is unreadable.
      const isRelated = map === undefined ? chain.includes(clusterId) : continues(descentOf(map), restored.map);
      const isDiscarded = successorsOf(markers, clusterId).includes(own);
      const isRestored = isLatest && clusterId === own && name === inventory.source.name;
      if (hasUploads && isRelated && !isDiscarded && !isRestored) found.push({ ...cluster, store: name });
    }
  }
  return found;
}

/** A successor without a manifest in the store where it was to run is an unfinished restore, which never ran. */
function hasUnseenSuccessor(inventory: Inventory, restored: Restored): boolean {
  const stores = objectStoresOf(inventory, restored);
  const isUnseen = ({ by, target = '' }: Marker): boolean =>
    by === 'unknown' ||
    (target !== '' && target !== inventory.targetUrl && stores.every((store) => findCluster(store, by) === undefined));
  return markersFrom(inventory, restored).some((marker) => marker instanceof Error || isUnseen(marker));
}

function newerBackups(inventory: Inventory, restored: Restored): readonly NewerBackup[] {
  const { map } = restored;
  const catalog = readableBackups(inventory);
  const related = catalog.backups.filter((one) => isOfSameData(one, map));
  const isDiscarded = (head: BackupEntry): boolean =>
    head.clusterId !== map.clusterId &&
    related.some((one) => one.clusterId !== head.clusterId && isInHistory(one, head));
  const heads = lastBackups(catalog).filter((head) => continues(head, map));
  return heads.flatMap((head) => {
    const manifest = catalog.manifests.get(head.name);
    if (manifest === undefined || (isBackup(restored) && head.name === restored.name) || isDiscarded(head)) return [];
    const isOnlyHistory = heads.every((other) => other === head || other.clusterId !== head.clusterId);
    const isContinued = !isBackup(restored) && head.clusterId === map.clusterId && !hasLaterWrites(manifest, restored);
    if (isOnlyHistory && isContinued) return [];
    return { manifest, isOnlyHistory };
  });
}

/** Returns the cluster on the old volume, and earlier restores of the same data. */
function replacedClusters(
  target: Listing,
  source: ClusterMap,
  { replacedNode }: SourceOptions,
): readonly ListedCluster[] {
  return target.clusters.filter((cluster) => {
    const map = intactMap(cluster);
    if (map === undefined || map.clusterId === source.clusterId || target.markers.has(map.clusterId)) return false;
    return rebuiltOf(map).origin === rebuiltOf(source).origin || map.nodes.some(({ id }) => id === replacedNode);
  });
}
