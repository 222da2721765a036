// SPDX-License-Identifier: Apache-2.0
import type { KubeObject } from '../ports/kube-api.ts';
import type { ClusterInput, Facts, Fields } from './cluster-input.ts';
import { head } from './metadata.ts';
import { objectNames, selector } from './names.ts';
import { resources } from './resources.ts';

export interface PodDisruptionBudget extends KubeObject {
  readonly spec: Fields;
}

/**
 * Builds the PodDisruptionBudget of a cluster, which allows the eviction of one pod at a time. Pods that are not ready
 * may always be evicted: they serve no requests, and must not block the drain of their machine.
 */
export function disruptionBudget(
  cluster: ClusterInput,
  { drainedPods = 0, blocksEvictions = false }: Facts,
): PodDisruptionBudget {
  return {
    ...head(cluster, resources.disruptionBudget, objectNames(cluster.name).disruptionBudget),
    spec: {
      // Drained pods are never ready, and would use up the budget.
      maxUnavailable: (blocksEvictions ? 0 : 1) + drainedPods,
      unhealthyPodEvictionPolicy: 'AlwaysAllow',
      selector: { matchLabels: selector(cluster.name) },
    },
  };
}
