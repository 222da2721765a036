// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { nodeOptionValues } from '../crd/node-option-values.ts';
import { nodeOptions, optionReleases } from '../crd/node-options.ts';
import { quantityBytes } from '../crd/quantity.ts';
import { replicasOf } from '../crd/replicas.ts';
import type { ShortLinkCluster } from '../crd/shortlink-cluster.gen.ts';
import type { Intent, NewerField } from '../plan/intent.ts';

/** Converts a cluster's spec into the planner's `Intent`. */
export function intentOf(
  cluster: ShortLinkCluster,
  settled: Pick<
    Intent,
    | 'initialNodeCount'
    | 'templateHash'
    | 'usesPreviousTemplate'
    | 'detachesStore'
    | 'uncheckedStore'
    | 'templateRejection'
    | 'rebuildArguments'
    | 'discard'
    | 'claimDeclaration'
    | 'keptClass'
    | 'releaseRejection'
    | 'uploadReason'
    | 'tls'
  >,
): Intent {
  const { metadata, spec } = cluster;
  return {
    name: metadata.name,
    replicas: replicasOf(cluster),
    volumeBytes: defined(quantityBytes(spec.storage.size), 'the volume size, which the schema has validated'),
    storageClass: spec.storage.storageClassName,
    hasObjectStore: spec.objectStore !== undefined,
    deletesVolumes: spec.deletionPolicy === 'DeleteVolumes',
    drainedPods: spec.drainedNodes,
    newerFields: newerFields(cluster),
    level: spec.level === 'Auto' ? undefined : Number(spec.level),
    caches: spec.caches?.map(({ name, size, database }) => ({
      name,
      database,
      sizeBytes: defined(quantityBytes(size), 'the cache size, which the schema has validated'),
    })),
    regions: spec.regions,
    joins: spec.region?.join !== undefined,
    leaves: spec.region?.leave,
    isPaused: spec.paused,
    isSuspended: spec.suspend,
    fencedPods: spec.fencedNodes,
    ...settled,
  };
}

/** Returns the spec fields that are set to non-default values and that nodes of the previous release would ignore. */
function newerFields(cluster: ShortLinkCluster): NewerField[] {
  const values = nodeOptionValues(cluster);
  return Object.entries(nodeOptions).flatMap(([field, option]) => {
    const release = optionReleases[option];
    return release === undefined || values[option] === undefined ? [] : [{ field, release }];
  });
}
