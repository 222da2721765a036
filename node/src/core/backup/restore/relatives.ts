// SPDX-License-Identifier: Apache-2.0
// Decides how the other clusters and backups in an inventory relate to a restored state. States of different histories
// cannot be ordered, so the last state of every history may be newer. A history that keep-history has discarded is ignored,
// because no cluster verifies its objects. Dates play no part, because a wrong clock may have written them.
import type { ClusterId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../cluster/cluster-map.ts';
import { isInHistory, rebuiltOf } from '../backup-heads.ts';
import type { BackupEntry } from '../backup-heads.ts';
import { comparePositions } from '../backup-order.ts';
import type { BackupManifest } from '../manifests.ts';
import {
  continues,
  descentOf,
  intactMap,
  isOfSameData,
  lastBackups,
  readableBackups,
  successorsOf,
} from './inventory.ts';
import type { Inventory, ListedCluster, Listing } from './inventory.ts';
import type { SourceOptions } from './source-options.ts';
import { hasLaterWrites, isBackup } from './stored-state.ts';
import type { StoredCluster } from './stored-state.ts';

/** A cluster whose last state in an object store may be newer than the restored one. */
export interface NewerCluster extends ListedCluster {
  readonly store: Listing['name'];
  readonly ranBeside: boolean;
}

/** The last backup of a history. */
export interface NewerBackup {
  readonly manifest: BackupManifest;
  /** False if its cluster has several histories, so that revisions cannot show that another state continues it. */
  readonly isOnlyHistory: boolean;
  readonly ranBeside: boolean;
}

export interface Relatives {
  readonly newerClusters: readonly NewerCluster[];
  readonly newerBackups: readonly NewerBackup[];
  /** The current clusters that the restore supersedes besides its source, so that the next restore finds only one. */
  readonly replaced: readonly ListedCluster[];
}

type Restored = StoredCluster | BackupManifest;

export function relativesOf(inventory: Inventory, restored: Restored, options: SourceOptions): Relatives {
  const { exact = false, copy = false } = options;
  return {
    newerClusters: exact ? [] : newerClusters(inventory, restored, options),
    newerBackups: exact ? [] : newerBackups(inventory, restored),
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
      found.push({ ...cluster, store: name, ranBeside: ranBeside(inventory, restored, clusterId) });
    }
  }
  return found;
}

function ranBeside(inventory: Inventory, { map }: Restored, clusterId: ClusterId): boolean {
  const sorted = readableBackups(inventory)
    .backups.filter((one) => isOfSameData(one, map))
    .toSorted(comparePositions);
  const lastOwn = sorted.findLastIndex((one) => one.clusterId === map.clusterId);
  return clusterId !== map.clusterId && sorted.some((one, i) => one.clusterId === clusterId && i < lastOwn);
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
    return { manifest, isOnlyHistory, ranBeside: !isOnlyHistory || ranBeside(inventory, restored, head.clusterId) };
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
