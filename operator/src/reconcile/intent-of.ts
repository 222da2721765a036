// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { quantityBytes } from '../crd/quantity.ts';
import { replicasOf } from '../crd/replicas.ts';
import type { ShortLinkCluster } from '../crd/shortlink-cluster.gen.ts';
import { servesWithoutQuorum } from '../desired/cluster-input-of.ts';
import type { Intent } from '../plan/intent.ts';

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
    | 'claimDeclaration'
    | 'keptClass'
    | 'releaseRejection'
    | 'uploadReason'
    | 'backupDueMs'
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
    level: spec.level === 'Auto' ? undefined : Number(spec.level),
    caches: spec.caches?.map(({ name, size, database }) => ({
      name,
      database,
      sizeBytes: defined(quantityBytes(size), 'the cache size, which the schema has validated'),
    })),
    regions: spec.regions,
    joins: spec.region?.join !== undefined,
    leaves: spec.region?.leave,
    servesWithoutQuorum: servesWithoutQuorum(cluster),
    domains: spec.domains?.map(({ name }) => name),
    isPaused: spec.paused,
    isSuspended: spec.suspend,
    fencedPods: spec.fencedNodes,
    ...settled,
  };
}
