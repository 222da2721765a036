// SPDX-License-Identifier: Apache-2.0
// Plans the writes to a cluster's Kubernetes objects. They form three groups, because only the rejection of an object
// that pods need may block changes to pods (K-I14).
import { objectNames } from '../desired/names.ts';
import type { Intent } from './intent.ts';
import type { Observed } from './observed.ts';
import type { PlanPart, Step } from './step.ts';

type Group = 'pods' | 'budget' | 'other';

/** Applies the StatefulSet and the objects without which its pods cannot start. */
export function planPodObjects(observed: Observed, intent: Intent): PlanPart {
  const allowed = outdatedIn('pods', observed, intent).filter(
    (object) => intent.templateRejection === undefined || !/^(?:ConfigMap|StatefulSet) /.test(object),
  );
  return { steps: allowed.map((object) => applyStep(object, observed, intent)) };
}

/** The budget changes whenever a pod restarts, so its updates are routine. */
export function planBudget(observed: Observed, intent: Intent): PlanPart {
  const reason = 'it must allow only the evictions that the shards can tolerate';
  const outdated = outdatedIn('budget', observed, intent);
  return { steps: outdated.map((object) => ({ action: { kind: 'applyObject', object }, reason, isRoutine: true })) };
}

export function planOtherObjects(observed: Observed, intent: Intent): PlanPart {
  const updates = outdatedIn('other', observed, intent).map((object) => applyStep(object, observed, intent));
  const removals = observed.strayObjects.map(({ object, uid, resourceVersion }): Step => ({
    action: { kind: 'deleteObject', object, version: { uid, resourceVersion } },
    reason: 'the spec no longer requires it',
  }));
  return { steps: [...updates, ...removals] };
}

function outdatedIn(group: Group, observed: Observed, intent: Intent): readonly string[] {
  return observed.outdatedObjects.filter((object) => groupOf(object, observed, intent) === group);
}

function groupOf(object: string, { statefulSet, claims }: Observed, { name }: Intent): Group {
  // A new cluster has nothing to repair, and must not start without its NetworkPolicy.
  if (statefulSet === undefined && claims.length === 0) return 'pods';
  if (object.startsWith('PodDisruptionBudget ')) return 'budget';
  if (object === `Service ${objectNames(name).nodesService}`) return 'pods';
  return /^(?:Secret|Certificate|ServiceAccount|ConfigMap|StatefulSet) /.test(object) ? 'pods' : 'other';
}

function applyStep(object: string, observed: Observed, intent: Intent): Step {
  return { action: { kind: 'applyObject', object }, reason: reasonToApply(object, observed, intent) };
}

function reasonToApply(object: string, { statefulSet }: Observed, { usesPreviousTemplate }: Intent): string {
  if (statefulSet === undefined) return 'the cluster needs it';
  // The ConfigMap can change without a spec change, for example when the cluster has formed.
  if (object.startsWith('ConfigMap ')) return 'the node configuration has changed';
  if (object.startsWith('StatefulSet ') && usesPreviousTemplate === true)
    return 'lost pods must return with the last working template until the update can continue';
  return 'it is missing or does not match the spec';
}
