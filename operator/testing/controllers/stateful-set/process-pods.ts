// SPDX-License-Identifier: Apache-2.0
import { KubeError } from '../../../src/ports/kube-api.ts';
import { claims } from '../../kinds/infrastructure.ts';
import { hasEnded, isReady, isTerminating, pods } from '../../kinds/workloads.ts';
import type { Pod } from '../../kinds/workloads.ts';
import { keepClaimOwners } from './claim-owners.ts';
import { claimsFor, firstOrdinal, identityLabels, newPod, revisionLabel } from './identity.ts';
import type { ObservedSet, OwnPod } from './observed-set.ts';
import { isAvailable } from './status.ts';

function isOrdered(observed: ObservedSet): boolean {
  return observed.set.spec.podManagementPolicy !== 'Parallel';
}

function isWanted(observed: ObservedSet, ordinal: number): boolean {
  const first = firstOrdinal(observed.set);
  return ordinal >= first && ordinal < first + (observed.set.spec.replicas ?? 1);
}

function wantedOrdinals(observed: ObservedSet): readonly number[] {
  return Array.from({ length: observed.set.spec.replicas ?? 1 }, (_each, i) => firstOrdinal(observed.set) + i);
}

/** Returns the pods to remove, from the highest ordinal down. */
function condemned(observed: ObservedSet): readonly OwnPod[] {
  return observed.own.filter((one) => !isWanted(observed, one.ordinal)).toSorted((a, b) => b.ordinal - a.ordinal);
}

function isHealthy(pod: Pod): boolean {
  return isReady(pod) && !isTerminating(pod);
}

/** Creates missing pods and removes surplus ones. Returns false if the remaining work must wait for a pod. */
export function processPods(observed: ObservedSet): boolean {
  let isDone = true;
  for (const ordinal of wantedOrdinals(observed)) {
    const go = processReplica(observed, ordinal);
    if (go === 'next') continue;
    if (isOrdered(observed)) return false;
    isDone = false;
  }
  if (!isDone) return false;
  for (const { ordinal, pod } of condemned(observed))
    keepClaimOwners(observed.client, observed.set, pod, { ordinal, isCondemned: true });
  return processCondemned(observed);
}

function processReplica(observed: ObservedSet, ordinal: number): 'next' | 'wait' {
  const { client, set } = observed;
  const pod = observed.own.find((one) => one.ordinal === ordinal)?.pod;
  if (pod !== undefined && hasEnded(pod)) {
    if (!isTerminating(pod)) client.delete(pods, pod);
    return 'wait';
  }
  if (pod === undefined) {
    if (!tryCreatePod(observed, ordinal)) return 'wait';
    return isOrdered(observed) ? 'wait' : 'next';
  }
  if (pod.status?.phase === 'Pending' && !isTerminating(pod)) createClaims(observed, ordinal);
  if (isOrdered(observed) && (!isHealthy(pod) || !isAvailable(set, pod, client.nowMs))) return 'wait';
  if (isTerminating(pod)) return 'next';
  keepClaimOwners(client, set, pod, { ordinal, isCondemned: false });
  restoreIdentity(observed, ordinal, pod);
  return 'next';
}

/**
 * Creates missing claims. Returns false while one of the pod's existing claims is being deleted, because a pod must not
 * get a volume that is about to disappear.
 */
function createClaims(observed: ObservedSet, ordinal: number): boolean {
  const { client, set } = observed;
  return claimsFor(set, ordinal).every((claim) => {
    const key = { namespace: set.metadata.namespace, name: claim.metadata.name };
    const found = client.get(claims, key);
    if (found === undefined) client.create(claims, claim);
    return found === undefined || !isTerminating(found);
  });
}

/**
 * Creates a pod and returns whether the creation succeeded. If the pod is rejected, for example by a quota, the failure
 * is reported only as an event on the StatefulSet (`recordPodEvent` in
 * pkg/controller/statefulset/stateful_pod_control.go).
 */
function tryCreatePod(observed: ObservedSet, ordinal: number): boolean {
  const { client, set } = observed;
  try {
    return createPod(observed, ordinal);
  } catch (error) {
    if (!(error instanceof KubeError)) throw error;
    const pod = newPod(set, set.spec.template, ordinal, '').metadata.name;
    const message = `create Pod ${pod} in StatefulSet ${set.metadata.name} failed error: ${error.message}`;
    client.report(set, { type: 'Warning', reason: 'FailedCreate', message });
    observed.rejected.push(pod);
    return false;
  }
}

function createPod(observed: ObservedSet, ordinal: number): boolean {
  const { client, set } = observed;
  if (!createClaims(observed, ordinal)) return false;
  // The name may be taken by a pod that the StatefulSet does not control. In that case, the new pod cannot be created
  // yet.
  const name = newPod(set, set.spec.template, ordinal, '').metadata.name;
  if (client.get(pods, { namespace: set.metadata.namespace, name }) !== undefined) return false;
  const revision = needsCurrent(observed, ordinal) ? observed.current : observed.update;
  client.create(pods, newPod(set, revision.template, ordinal, revision.name));
  const message = `create Pod ${name} in StatefulSet ${set.metadata.name} successful`;
  client.report(set, { type: 'Normal', reason: 'SuccessfulCreate', message });
  return true;
}

/**
 * Returns true if a recreated pod must keep the current revision because its ordinal is below the partition of a
 * rolling update.
 */
function needsCurrent(observed: ObservedSet, ordinal: number): boolean {
  const { updateStrategy } = observed.set.spec;
  if (updateStrategy?.type !== 'RollingUpdate') return false;
  return ordinal < firstOrdinal(observed.set) + (updateStrategy.rollingUpdate?.partition ?? 0);
}

function restoreIdentity(observed: ObservedSet, ordinal: number, pod: Pod): void {
  const labels = identityLabels(observed.set, ordinal);
  if (Object.entries(labels).every(([name, value]) => pod.metadata.labels?.[name] === value)) return;
  const current = observed.client.get(pods, { namespace: pod.metadata.namespace, name: pod.metadata.name }) ?? pod;
  observed.client.update(pods, {
    ...current,
    metadata: { ...current.metadata, labels: { ...current.metadata.labels, ...labels } },
  });
}

function processCondemned(observed: ObservedSet): boolean {
  const leaving = condemned(observed);
  const firstUnhealthy = observed.own
    .toSorted(
      (a, b) => Number(isWanted(observed, b.ordinal)) - Number(isWanted(observed, a.ordinal)) || a.ordinal - b.ordinal,
    )
    .find(({ pod }) => !isHealthy(pod))?.pod;
  for (const { pod } of leaving) {
    if (isTerminating(pod)) {
      if (isOrdered(observed)) return false;
      continue;
    }
    if (isOrdered(observed) && !isReady(pod) && pod !== firstUnhealthy) return false;
    observed.client.delete(pods, pod);
    if (isOrdered(observed)) return false;
  }
  return true;
}

/**
 * With RollingUpdate, deletes the outdated pod with the highest ordinal once all pods with higher ordinals are healthy.
 * With OnDelete, does nothing.
 */
export function updatePods(observed: ObservedSet): void {
  const { updateStrategy } = observed.set.spec;
  if (updateStrategy?.type !== 'RollingUpdate') return;
  const lowest = firstOrdinal(observed.set) + (updateStrategy.rollingUpdate?.partition ?? 0);
  for (const ordinal of wantedOrdinals(observed).toReversed()) {
    if (ordinal < lowest) return;
    const pod = observed.own.find((one) => one.ordinal === ordinal)?.pod;
    if (pod === undefined) return;
    if (pod.metadata.labels?.[revisionLabel] !== observed.update.name && !isTerminating(pod)) {
      observed.client.delete(pods, pod);
      return;
    }
    if (!isHealthy(pod)) return;
  }
}
