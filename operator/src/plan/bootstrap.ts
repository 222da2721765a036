// SPDX-License-Identifier: Apache-2.0
import type { Intent } from './intent.ts';
import type { Observed, PodState } from './observed.ts';
import type { PlanPart, Step } from './step.ts';

/**
 * Replaces the pods that were created with another `spec.bootstrap`, until the cluster has formed. The field is not part
 * of the pod hash, because it has no effect afterwards. The pods keep their volumes, and a restore never overwrites one
 * that has joined or promised to form a cluster.
 */
export function planBootstrap({ pods, statefulSet }: Observed, intent: Intent): PlanPart {
  if (intent.initialNodeCount === undefined || statefulSet?.isObserved !== true || pods.some(mayHaveQuorum))
    return { steps: [] };
  const steps = pods
    .filter(({ isDeleting, isFenced }) => !isDeleting && !isFenced)
    .filter(({ rebuildArguments }) => rebuildArguments?.join(' ') !== intent.rebuildArguments?.join(' '))
    .map(({ name, uid, resourceVersion }): Step => ({
      action: { kind: 'deletePod', pod: name, version: { uid, resourceVersion } },
      reason: 'spec.bootstrap has changed, and the cluster has not formed yet',
    }));
  return { steps };
}

/** Such a pod belongs to a cluster that has formed, although the operator has not reached its nodes yet. */
function mayHaveQuorum({ isProbeReady, waitsFor }: PodState): boolean {
  return isProbeReady === true && waitsFor === undefined;
}
