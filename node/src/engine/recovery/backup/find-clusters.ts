// SPDX-License-Identifier: Apache-2.0
// Finds the clusters that have a backup in the object store.
import type { ClusterId } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { clusterManifestPrefix, manifestsPrefix } from '../../../core/backup/backup-names.ts';
import { clusterOfName } from '../../../core/lifecycle/chunk-names.ts';
import type { ObjectPage, ObjectStore } from '../../../ports/object-store.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { supersededBy } from '../../cold/object-store/supersession.ts';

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

interface Candidate {
  readonly clusterId: ClusterId;
  readonly by: ClusterId | undefined;
  readonly hasUploads: boolean;
}

/**
 * Returns the clusters that a restore can use if the user names no cluster: those that have not been superseded. A
 * cluster that has uploaded nothing was created by a restore and has not run yet, so it is ignored if any other cluster
 * has data.
 */
export async function defaultSources({
  objects,
  codec,
}: BackupStore): Promise<Readonly<Record<'matches' | 'withUploads', readonly ClusterId[]>>> {
  const all: Candidate[] = [];
  for await (const clusterId of clustersIn(objects)) {
    const by = await supersededBy(objects, clusterId, (bytes) => codec.sha256Of(bytes));
    all.push({ clusterId, by, hasUploads: await hasUploads(objects, clusterId) });
  }
  const withUploads = all.filter((one) => one.hasUploads);
  const candidates = withUploads.length > 0 ? withUploads : all;
  const current = candidates.filter(({ by }) => by === undefined);
  // If all clusters are superseded, fall back to the clusters from which a restore was started but never finished.
  const begun =
    current.length > 0 ? [] : candidates.filter(({ by }) => !candidates.some((one) => one.clusterId === by));
  const matches = current.length > 0 ? current : begun;
  const ids = (some: readonly Candidate[]): ClusterId[] => some.map(({ clusterId }) => clusterId);
  return { matches: ids(matches), withUploads: ids(withUploads) };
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
