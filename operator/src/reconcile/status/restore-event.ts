// SPDX-License-Identifier: Apache-2.0
import type { ShortLinkCluster, ShortLinkClusterStatus } from '../../crd/shortlink-cluster.gen.ts';
import type { Observed } from '../../plan/observed.ts';
import type { ClusterEvent } from './event-table.ts';

export const restoreEvent = {
  type: 'Normal',
  reason: 'Restored',
  meaning: 'The cluster was restored according to `spec.bootstrap`. The note summarizes the result.',
} as const;

/** Publishes the result of a restore when the cluster has formed, because the pod's log ends with the pod. */
export function newRestoreEvents(
  cluster: ShortLinkCluster,
  { clusterID }: ShortLinkClusterStatus,
  { pods }: Observed,
): readonly ClusterEvent[] {
  if (clusterID === undefined || cluster.status?.clusterID !== undefined) return [];
  const { type, reason } = restoreEvent;
  return pods
    .flatMap(({ restoreResult }) => restoreResult ?? [])
    .map((note) => ({ regarding: cluster, action: 'Restore', type, reason, note }));
}
