// SPDX-License-Identifier: Apache-2.0
import { conditionOf, isReady, isTerminating } from '../../kinds/workloads.ts';
import type { Pod, StatefulSet, StatefulSetStatus } from '../../kinds/workloads.ts';
import { revisionLabel } from './identity.ts';
import type { ObservedSet } from './observed-set.ts';

export function isAvailable(set: StatefulSet, pod: Pod, nowMs: number): boolean {
  if (!isReady(pod)) return false;
  const since = Date.parse(conditionOf(pod, 'Ready')?.lastTransitionTime ?? '');
  const minReadyMs = (set.spec.minReadySeconds ?? 0) * 1000;
  return minReadyMs === 0 || since + minReadyMs <= nowMs;
}

/**
 * Returns the status of the set. Terminating pods count toward `replicas`, but not toward `currentReplicas` or
 * `updatedReplicas`.
 */
export function statusOf(observed: ObservedSet): StatefulSetStatus {
  const { set, current, update, client } = observed;
  const all = observed.own.map(({ pod }) => pod);
  const ofRevision = (name: string): number =>
    all.filter((pod) => !isTerminating(pod) && pod.metadata.labels?.[revisionLabel] === name).length;
  const ready = all.filter(isReady).length;
  const updated = ofRevision(update.name);
  const replicas = set.spec.replicas ?? 1;
  const isRolling = observed.onDeleteFinishes || set.spec.updateStrategy?.type === 'RollingUpdate';
  // Before Kubernetes 1.36, the current revision never changed with OnDelete (kubernetes/kubernetes#73492, #136833).
  const isComplete = isRolling && updated === replicas && ready === replicas && all.length === replicas;
  return {
    observedGeneration: set.metadata.generation ?? 0,
    replicas: all.length,
    readyReplicas: ready,
    availableReplicas: all.filter((pod) => isAvailable(set, pod, client.nowMs)).length,
    currentReplicas: isComplete ? updated : ofRevision(current.name),
    updatedReplicas: updated,
    currentRevision: isComplete ? update.name : current.name,
    updateRevision: update.name,
    collisionCount: 0,
  };
}
