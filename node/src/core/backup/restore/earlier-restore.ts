// SPDX-License-Identifier: Apache-2.0
// Decides how a restore continues if its source already has the marker of an earlier one.
import type { ClusterId } from '@shortlink/common/ids.ts';
import { supersededName } from '../backup-names.ts';
import { findCluster, intactMap } from './inventory.ts';
import type { Listing } from './inventory.ts';
import { RestoreError } from './restore-error.ts';
import type { SourceOptions } from './source-options.ts';

export interface Claim {
  /** The cluster that is restored. */
  readonly clusterId: ClusterId;
  /** The ID of the new cluster, unless the restore resumes an earlier one. */
  readonly by: ClusterId;
  /** The store that has the marker. */
  readonly home: Listing;
  /** The new cluster's object store. */
  readonly target: Listing;
  /** Its URL, or empty if it is the same store. */
  readonly targetUrl: string;
}

/**
 * Returns the ID of the new cluster. If the earlier restore did not finish, its ID is reused, so that no chunk is copied
 * twice. Returns an error if it has finished, or may have finished in another object store.
 */
export function afterEarlierRestore(
  { clusterId, by, home, target, targetUrl }: Claim,
  { again, resumes, nodes }: Pick<SourceOptions, 'again' | 'resumes' | 'nodes'>,
): ClusterId | Error {
  const marker = home.markers.get(clusterId);
  if (marker === undefined)
    return new RestoreError(`${supersededName(clusterId)} was deleted in the meantime; try again`);
  if (marker instanceof Error) return marker;
  const earlier = marker.by;
  const created = findCluster(target, earlier);
  const isDone = earlier === 'unknown' || created !== undefined;
  const earlierUrl = marker.target ?? (findCluster(home, earlier) === undefined ? targetUrl : '');
  if (!isDone && earlierUrl === targetUrl) return earlier;
  if (again) return by;
  if (!isDone) {
    return new RestoreError(
      (names) =>
        `a rebuild of cluster ${clusterId} as cluster ${earlier} was already started in ${earlierUrl || `the ${names.from} object store`}: continue ` +
        `there, or rebuild ${clusterId} again with ${names.cluster} ${clusterId} ${names.again}`,
    );
  }
  if (created?.hasUploads === false) {
    const addresses = new Set(nodes.map((node) => node.addresses.peer));
    if (resumes && intactMap(created)?.nodes.every((node) => addresses.has(node.addresses.peer)) === true) return by;
    return new RestoreError(
      (names) =>
        `cluster ${clusterId} was already rebuilt as cluster ${earlier}, whose nodes have not uploaded anything ` +
        `yet: start them, or rebuild ${clusterId} again with ${names.cluster} ${clusterId} ${names.again}`,
    );
  }
  return new RestoreError(
    (names) =>
      `cluster ${clusterId} was already rebuilt as cluster ${earlier}; rebuild that cluster with ${names.cluster} ` +
      `${earlier}, or rebuild ${clusterId} again with ${names.again}`,
  );
}
