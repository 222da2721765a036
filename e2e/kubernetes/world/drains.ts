// SPDX-License-Identifier: Apache-2.0
import { KubeError } from '../../../operator/src/ports/kube-api.ts';
import type { World } from './world.ts';

/** Marks a machine as unschedulable or schedulable, like `kubectl cordon` and `uncordon`. */
export async function cordon(world: World, machine: string, isUnschedulable: boolean): Promise<void> {
  await world.objects.apply({ apiVersion: 'v1', kind: 'Node', plural: 'nodes', namespaced: false }, {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: machine },
    spec: { unschedulable: isUnschedulable },
  } as Parameters<World['objects']['apply']>[1]);
}

/** Evicts a pod, like `kubectl drain`. Returns false when a disruption budget forbids it. */
export async function tryEvict(world: World, pod: string): Promise<boolean> {
  try {
    await world.objects.evict({ namespace: world.namespace, name: pod });
    return true;
  } catch (error) {
    if (error instanceof KubeError && error.status === 429) return false;
    throw error;
  }
}
