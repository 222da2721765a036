// SPDX-License-Identifier: Apache-2.0
// Finds the clusters that have a backup in the object store.
import type { ClusterId } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { clusterManifestPrefix, manifestsPrefix } from '../../../core/backup/backup-names.ts';
import { currentClusters } from '../../../core/backup/restore/inventory.ts';
import type { ListedCluster } from '../../../core/backup/restore/inventory.ts';
import { clusterOfName } from '../../../core/lifecycle/chunk-names.ts';
import type { ObjectPage, ObjectStore } from '../../../ports/object-store.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { readMarkers } from '../../cold/object-store/supersession.ts';

const timeoutMs = 30_000;
/**
 * The possible first characters of a cluster ID. Listing by these prefixes skips most unrelated objects in the bucket.
 */
const firstDigits = '0123456789abcdef';

/**
 * Yields the IDs of the clusters that have a manifest, in sorted order.
 * @throws ObjectStoreError
 */
export async function* clustersIn(objects: ObjectStore): AsyncGenerator<ClusterId> {
  const pageOf = async (prefix: string, cursor?: string): Promise<ObjectPage> =>
    objects.list({ prefix, limit: limits.objectListMaxNames, cursor }, { timeoutMs });
  // List in parallel. Otherwise each lost response would add a full timeout, and delay cluster formation.
  const firstPages = await Promise.all(
    Array.from(firstDigits, async (digit) => ({ digit, page: await pageOf(digit) })),
  );
  for (const { digit, page: first } of firstPages) {
    let last: ClusterId | undefined;
    for (let page: ObjectPage | undefined = first; page !== undefined;) {
      for (const { name } of page.objects) {
        const cluster = clusterOfName(name);
        if (cluster === undefined || cluster === last) continue;
        last = cluster;
        if (await hasManifest(objects, cluster)) yield cluster;
      }
      page = page.nextCursor === undefined ? undefined : await pageOf(digit, page.nextCursor);
    }
  }
}

/** Returns the clusters that a restore can use if the user names none. @throws ObjectStoreError */
export async function defaultSources(store: BackupStore): Promise<readonly ClusterId[]> {
  const clusters: ListedCluster[] = [];
  for await (const clusterId of clustersIn(store.objects))
    clusters.push({ clusterId, hasUploads: await hasUploads(store.objects, clusterId), map: undefined });
  const markers = await readMarkers(
    store,
    clusters.map(({ clusterId }) => clusterId),
  );
  return currentClusters({ clusters, markers }).map(({ clusterId }) => clusterId);
}

/** @throws ObjectStoreError */
export async function hasManifest(objects: ObjectStore, cluster: ClusterId): Promise<boolean> {
  const page = await objects.list({ prefix: manifestsPrefix(cluster), limit: 1 }, { timeoutMs });
  return page.objects.length > 0;
}

/**
 * Returns whether any node of the cluster has uploaded data. A restored cluster that has never run has only a cluster
 * manifest, and no shard manifests.
 * @throws ObjectStoreError
 */
export async function hasUploads(objects: ObjectStore, cluster: ClusterId): Promise<boolean> {
  // Shard prefixes are digits, so they sort before the prefix of the cluster manifests.
  const page = await objects.list({ prefix: manifestsPrefix(cluster), limit: 1 }, { timeoutMs });
  return page.objects.some(({ name }) => !name.startsWith(clusterManifestPrefix(cluster)));
}
