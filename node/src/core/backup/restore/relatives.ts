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
  readonly store: Listing['name'];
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
    hasUnseenSuccessor: hasUnseenSuccessor(inventory, restored),
    replaced: copy ? [] : replacedClusters(inventory.target, restored.map, options),
  };
}

/** Returns the object stores in which the restored cluster and its successors may have run. */
export function objectStoresOf({ source, target }: Inventory, restored: Restored): readonly Listing[] {
  return isBackup(restored) || source === target ? [target] : [source, target];
}

function newerClusters(inventory: Inventory, restored: Restored, { atMs }: SourceOptions): readonly NewerCluster[] {
  const own = restored.map.clusterId;
  const seen = new Set(isBackup(restored) || atMs !== undefined ? [] : [own]);
  const found: NewerCluster[] = [];
  for (const { name, clusters, markers } of objectStoresOf(inventory, restored)) {
    const chain = [own, ...successorsOf(markers, own)];
    for (const cluster of clusters) {
      const { clusterId, hasUploads } = cluster;
      const map = intactMap(cluster);
      // Only the markers can relate a cluster whose map is unreadable.
      const isRelated = map === undefined ? chain.includes(clusterId) : continues(descentOf(map), restored.map);
      const isDiscarded = successorsOf(markers, clusterId).includes(own);
      if (!hasUploads || !isRelated || isDiscarded || seen.has(clusterId)) continue;
      seen.add(clusterId);
      found.push({ ...cluster, store: name });
    }
  }
  return found;
}

/** A successor without a manifest in the store where it was to run is an unfinished restore, which never ran. */
function hasUnseenSuccessor(inventory: Inventory, restored: Restored): boolean {
  const own = restored.map.clusterId;
  const stores = objectStoresOf(inventory, restored);
  const isUnseen = ({ by, target = '' }: Marker): boolean =>
    by === 'unknown' ||
    (target !== '' && target !== inventory.targetUrl && stores.every((store) => findCluster(store, by) === undefined));
  return stores.some(({ markers }) =>
    [own, ...successorsOf(markers, own)].some((id) => {
      const marker = markers.get(id);
      return marker !== undefined && (marker instanceof Error || isUnseen(marker));
    }),
  );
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
