// SPDX-License-Identifier: Apache-2.0
import { counted } from '@shortlink/common/text/plural.ts';
import { podName } from '../desired/names.ts';
import { certificatesProblem } from './certificate-renewal.ts';
import { unreadyPod } from './disruption-check.ts';
import type { Intent } from './intent.ts';
import { podOf } from './nodes-of-pods.ts';
import type { Observed } from './observed.ts';
import type { PlanPart } from './step.ts';

/**
 * Sets the number of pods in the cases that need no drain: creation, suspension, resumption and scale-up. After a
 * suspension, all former members are started before any other change is made. The number of former members is derived
 * from the volumes.
 */
export function planPodCount(observed: Observed, intent: Intent): PlanPart {
  const { statefulSet } = observed;
  if (intent.isSuspended) return planSuspension(observed);
  const members = memberCount(observed);
  const running = statefulSet?.replicas ?? 0;
  const problem = running === 0 ? certificatesProblem(observed, intent) : undefined;
  if (problem !== undefined) return { steps: [], waitingFor: problem };
  if (running === 0 && members > 0)
    return setReplicas(members, `the cluster had ${counted(members, 'pod')}, whose volumes still exist`);
  if (running === 0) return setReplicas(intent.replicas, 'the cluster is new');
  if (intent.replicas > running)
    return setReplicas(intent.replicas, `spec.replicas is ${intent.replicas}, and the StatefulSet has ${running}`);
  return { steps: [] };
}

/**
 * Returns how many pods the cluster had. The count is derived from the highest ordinal among the existing pods and the
 * claims with a recorded node ID. If there are no such pods or claims, all claims are considered.
 */
function memberCount({ pods, claims }: Observed): number {
  const count = (all: readonly { readonly ordinal: number }[]): number =>
    Math.max(0, ...all.map(({ ordinal }) => ordinal + 1));
  const known = count([...pods, ...claims.filter(({ nodeId }) => nodeId !== undefined)]);
  return known === 0 ? count(claims) : known;
}

function planSuspension({ statefulSet, pods }: Observed): PlanPart {
  if (statefulSet !== undefined && statefulSet.replicas > 0)
    return setReplicas(0, 'spec.suspend is true: pods are deleted and volumes are retained');
  const [left] = pods;
  return { steps: [], waitingFor: left === undefined ? undefined : `pod ${left.name} to terminate` };
}

function setReplicas(replicas: number, reason: string): PlanPart {
  return { steps: [{ action: { kind: 'setReplicas', replicas }, reason }] };
}

/** Waits until the pods match the StatefulSet's replica count. Fenced pods do not have to become ready. */
export function awaitPods(observed: Observed, intent: Intent): PlanPart {
  const { pods, statefulSet } = observed;
  const running = statefulSet?.replicas ?? 0;
  const isFenced = (ordinal: number): boolean =>
    intent.fencedPods.includes(podName(intent.name, ordinal)) && podOf(observed, ordinal)?.isDeleting === false;
  const expected = Array.from({ length: Math.min(running, intent.replicas) }, (_, i) => i);
  const surplus = pods.find(({ ordinal }) => ordinal >= running);
  const waitingFor =
    unreadyPod(
      observed,
      intent,
      expected.filter((ordinal) => !isFenced(ordinal)),
    ) ?? (surplus === undefined ? undefined : `pod ${surplus.name} to terminate`);
  return { steps: [], waitingFor };
}
