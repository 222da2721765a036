// SPDX-License-Identifier: Apache-2.0
import { podName } from '../desired/names.ts';
import { planNodeRecords, planPodAnnotations } from './annotations.ts';
import { planBootstrap } from './bootstrap.ts';
import { planCaches } from './caches.ts';
import { planCertificates } from './certificate-renewal.ts';
import { planDrainedNodes } from './drained-nodes.ts';
import type { Intent } from './intent.ts';
import { awaitReplacedNodes, planCancelledDrains } from './leaving-nodes.ts';
import { planLevel } from './level.ts';
import { planRemovedNodes, planLostVolumes, planNodesOut, unreachableAdvice } from './lost-nodes.ts';
import { claimOf, nodesNamed } from './nodes-of-pods.ts';
import { planBudget, planOtherObjects, planPodObjects } from './objects.ts';
import type { Observed } from './observed.ts';
import { awaitPods, planPodCount } from './pod-count.ts';
import { planPreviousTemplate } from './previous-template.ts';
import { planLeave, planRegions } from './regions.ts';
import { replacesBrokenPodNext, outdatedPods, planHoldReleases, planRollingUpdate } from './rolling-update.ts';
import { planRouting, planUpkeep } from './routines.ts';
import {
  isLeaving,
  planLeftoverVolumes,
  planScaleDown,
  planStrayMembers,
  rejectTooFewInitialNodes,
} from './scale-down.ts';
import type { Action, PlanPart, Plan, Progress, Step } from './step.ts';
import { planStorageClass } from './storage-class.ts';
import { planClaimOwners, planClaimTemplate, planVolumes } from './volumes.ts';
import { planWrongClaims } from './wrong-claims.ts';

type Planner = (observed: Observed, intent: Intent) => PlanPart;

/**
 * The planners whose steps do not disrupt running pods, in priority order. Their steps come first and do not wait for
 * all pods to be healthy.
 */
const nonDisruptive: readonly (readonly [Progress | undefined, Planner])[] = [
  [undefined, rejectRelease],
  ['Updating', planCertificates],
  ['Updating', planPodObjects],
  [undefined, planBudget],
  ['Updating', planOtherObjects],
  ['Resizing', planVolumes],
  ['Updating', planClaimTemplate],
  ['Replacing', planWrongClaims],
  ['Creating', planBootstrap],
  ['Updating', planClaimOwners],
  ['Updating', planPodAnnotations],
  ['Updating', planNodeRecords],
  ['Replacing', planLostVolumes],
  ['Replacing', planRemovedNodes],
  ['Replacing', planNodesOut],
  ['Updating', planHoldReleases],
  ['Scaling', planCancelledDrains],
  ['Scaling', planLeftoverVolumes],
  ['Updating', planMetadata],
  ['Updating', awaitUnusedStore],
  [undefined, planUploads],
  [undefined, planLevel],
  [undefined, planCaches],
  [undefined, planRegions],
  [undefined, rejectTooFewInitialNodes],
];

/** The planners for the objects that pods depend on. Their steps must complete before any pod is created. */
const podPrerequisites: ReadonlySet<Planner> = new Set<Planner>([planCertificates, planPodObjects]);
/**
 * The planners that keep running while the region is leaving the cluster. The other planners would cancel the drains of
 * the region's nodes, or replace the removed nodes.
 */
const whileLeaving: ReadonlySet<Planner> = new Set<Planner>([
  ...podPrerequisites,
  planBudget,
  planOtherObjects,
  planClaimOwners,
  planPodAnnotations,
]);
const needsPodPrerequisites: ReadonlySet<Action['kind']> = new Set<Action['kind']>([
  'recreateStatefulSet',
  'setReplicas',
  'deletePod',
  'deleteClaim',
  'holdNode',
  'transferLeadership',
  'removeNode',
]);

const emptyPlan: Omit<Plan, 'waitingFor' | 'routines'> = {
  steps: [],
  fallbacks: [],
  progress: undefined,
  unfinished: [],
  rejections: [],
  later: undefined,
};

/**
 * Computes the operator's next steps as a pure function of the observed state and the intent.
 *
 * Each planner handles one concern and returns ordered steps, what it is waiting for, and any spec changes that it
 * rejects. The non-disruptive planners come first, followed by at most one change to the set of pods. The actor
 * executes only the first step and then observes again, so that no step relies on stale state.
 */
export function makePlan(observed: Observed, intent: Intent): Plan {
  const routing = planRouting(observed, intent);
  // A pause must not send visitors to a pod that is cut off, so it stops everything but the routing.
  if (intent.isPaused) return { ...emptyPlan, routines: routing, waitingFor: 'spec.paused to be false' };
  const planners = nonDisruptive.filter(([, plan]) => intent.leaves !== true || whileLeaving.has(plan));
  const parts = planners.map(([progress, plan]) => ({
    progress,
    part: plan(observed, intent),
    isPrerequisite: podPrerequisites.has(plan),
  }));
  parts.push(...planPods(observed, intent).map((pods) => ({ ...pods, isPrerequisite: false })));
  const steps = parts.flatMap(({ part }) => part.steps);
  const busy = parts.filter(({ part }) => isBusy(part)).flatMap(({ progress }) => progress ?? []);
  const waits = parts.flatMap(({ part }) => part.waitingFor ?? []);
  const brake = observed.clusterState?.brake ?? '';
  const causes = [...(brake === '' ? [] : [`the rebalancing brake is on (${brake})`]), ...unreachableAdvice(observed)];
  const waitingFor = waits.length === 0 ? undefined : [...new Set([...waits, ...causes])].join('; ');
  const fallbacks = fallbacksOf(parts);
  return {
    steps,
    fallbacks,
    routines: [...routing, ...planUpkeep(observed, intent)],
    // Minor object updates are reported as part of the larger operation that they accompany.
    progress: busy.find((one) => one !== 'Updating') ?? busy[0],
    unfinished: [...new Set([...busy, ...laterWork(observed, intent)])],
    waitingFor,
    rejections: [...new Set(parts.flatMap(({ part }) => part.rejections ?? []))],
    later: parts.find(({ part }) => part.later !== undefined)?.part.later,
    ...(parts.some(({ part }) => part.awaitsStoreCheck === true) && { awaitsStoreCheck: true }),
  };
}

/**
 * Returns the steps that may run if the first step fails: the first step of each later planner, and all
 * independent steps.
 */
function fallbacksOf(parts: readonly { readonly part: PlanPart; readonly isPrerequisite: boolean }[]): readonly Step[] {
  const first = parts.find(({ part }) => part.steps.length > 0);
  const [, ...others] = parts.flatMap(({ part }) =>
    part.steps.filter(({ action }, i) => i === 0 || isIndependent(action)),
  );
  return first?.isPrerequisite === true
    ? others.filter(({ action }) => !needsPodPrerequisites.has(action.kind))
    : others;
}

/**
 * Returns whether a step is independent of its planner's other steps, such as resizing one of several volumes. The
 * StatefulSet must be applied last, because its pods depend on all the other objects.
 */
function isIndependent(action: Action): boolean {
  if (action.kind === 'applyObject') return !action.object.startsWith('StatefulSet ');
  return ['deleteObject', 'updateMetadata', 'growClaim', 'lowerClaim'].includes(action.kind);
}

/**
 * Plans the steps that add, replace or remove pods. Each change finishes before the next begins. The only exception is
 * the replacement of a broken pod, which may interrupt the current change because that change might never finish while
 * the pod is broken.
 */
function planPods(observed: Observed, intent: Intent): { readonly progress: Progress; readonly part: PlanPart }[] {
  if (intent.templateRejection !== undefined)
    return [{ progress: 'Upgrading', part: { steps: [], rejections: [intent.templateRejection] } }];
  const podCount = planPodCount(observed, intent);
  if (intent.isSuspended) return [{ progress: 'Suspending', part: podCount }];
  const progress = podCountProgress(observed);
  if (!isIdle(podCount)) return [{ progress, part: podCount }];
  if (intent.usesPreviousTemplate === true)
    return [{ progress: 'Upgrading', part: planPreviousTemplate(observed, intent) }];
  if (intent.leaves === true && !replacesBrokenPodNext(observed, intent))
    return [{ progress: 'Scaling', part: planLeave(observed) }];
  const update = { progress: 'Upgrading', part: planRollingUpdate(observed, intent) } as const;
  if (replacesBrokenPodNext(observed, intent)) return [update];
  const strays = { progress: 'Scaling', part: planStrayMembers(observed, intent) } as const;
  if (!isIdle(strays.part)) return [strays];
  const scaleDown = { progress: 'Scaling', part: planScaleDown(observed, intent) } as const;
  const arriving = { progress: arrivalProgress(observed, intent), part: awaitPods(observed, intent) };
  const isOutdated = outdatedPods(observed, intent).length > 0;
  if (isLeaving(observed, intent)) {
    if (!isIdle(scaleDown.part)) return [scaleDown];
    return isIdle(arriving.part) ? [{ progress: 'Replacing', part: awaitReplacedNodes(observed) }] : [arriving];
  }
  if (isOutdated) return [update];
  if (arriving.part.waitingFor !== undefined) return [arriving];
  if (!isIdle(scaleDown.part)) return [scaleDown];
  const drains = planDrainedNodes(observed, intent);
  return [{ progress: 'Replacing', part: isIdle(drains) ? planStorageClass(observed, intent) : drains }];
}

function isBusy({ steps, waitingFor }: PlanPart): boolean {
  return steps.length > 0 || waitingFor !== undefined;
}

/** Returns the kinds of pod changes that remain, including those queued behind the current one. */
function laterWork(observed: Observed, intent: Intent): readonly Progress[] {
  if (intent.isSuspended || intent.leaves === true || intent.templateRejection !== undefined) return [];
  const isOutdated = outdatedPods(observed, intent).some(({ name }) => !intent.fencedPods.includes(name));
  return [
    ...(isOutdated ? (['Upgrading'] as const) : []),
    ...(isBusy(planScaleDown(observed, intent)) ? (['Scaling'] as const) : []),
    ...(isBusy(awaitPods(observed, intent)) ? [arrivalProgress(observed, intent)] : []),
  ];
}

function isIdle({ steps, waitingFor, rejections = [] }: PlanPart): boolean {
  return steps.length === 0 && waitingFor === undefined && rejections.length === 0;
}

function podCountProgress({ statefulSet, claims }: Observed): Progress {
  if ((statefulSet?.replicas ?? 0) === 0 && claims.length === 0) return 'Creating';
  return statefulSet?.replicas === 0 ? 'Resuming' : 'Scaling';
}

/**
 * Returns the progress to report while the operator waits for pods, depending on whether new nodes are joining or
 * existing members are recovering.
 */
function arrivalProgress(observed: Observed, { name, replicas }: Intent): Progress {
  if (observed.quorumLoss !== undefined) return 'Recovering';
  if (observed.clusterState === undefined && observed.claims.every(({ nodeId }) => nodeId === undefined))
    return 'Creating';
  const running = Math.min(observed.statefulSet?.replicas ?? 0, replicas);
  const isNew = (ordinal: number): boolean =>
    claimOf(observed, ordinal)?.nodeId === undefined && nodesNamed(observed, podName(name, ordinal)).length === 0;
  const hasSurplus = observed.pods.some(({ ordinal }) => ordinal >= running);
  return hasSurplus || Array.from({ length: running }, (_, i) => i).some(isNew) ? 'Scaling' : 'Recovering';
}

function rejectRelease(_observed: Observed, { releaseRejection }: Intent): PlanPart {
  return { steps: [], rejections: releaseRejection === undefined ? [] : [releaseRejection] };
}

function awaitUnusedStore(_observed: Observed, { detachesStore, isSuspended }: Intent): PlanPart {
  if (detachesStore !== true || isSuspended) return { steps: [] };
  return {
    steps: [],
    waitingFor: 'all nodes to run without the previous object store, and to confirm that it is unused',
  };
}

function planMetadata({ outdatedMetadata = [] }: Observed): PlanPart {
  const reason = 'its metadata is outdated';
  return {
    steps: outdatedMetadata.map((object) => ({ action: { kind: 'updateMetadata', object }, reason, isRoutine: true })),
  };
}

function planUploads({ clusterState }: Observed, { uploadReason }: Intent): PlanPart {
  if (uploadReason === undefined) return { steps: [] };
  if (clusterState === undefined) return { steps: [], waitingFor: 'a node to accept the upload command' };
  return { steps: [{ action: { kind: 'upload' }, reason: uploadReason }] };
}
