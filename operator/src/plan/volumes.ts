// SPDX-License-Identifier: Apache-2.0
import { quantityText } from '../crd/quantity.ts';
import type { Intent } from './intent.ts';
import type { ClaimState, Observed } from './observed.ts';
import type { PlanPart, Step } from './step.ts';
import { hasOutdatedClass, unrecordedClass } from './target-class.ts';

/**
 * Expands volumes to `spec.storage.size`. Expansion does not wait for the cluster to be healthy, because a full disk
 * may be the reason that the cluster is unhealthy.
 *
 * Once one volume has grown, or if no volume can grow, the StatefulSet is recreated with the new claim template while
 * its pods keep running. Volumes created later then have the new size, including replacements for volumes that cannot
 * expand.
 */
export function planVolumes(observed: Observed, intent: Intent): PlanPart {
  const { claims, statefulSet } = observed;
  const { volumeBytes } = intent;
  // The API server rejects resizing a claim that is not bound yet.
  const bound = claims.filter(({ capacityBytes, isDeleting, isLost }) => {
    return capacityBytes !== undefined && !isDeleting && !isLost;
  });
  const small = bound.filter(({ requestedBytes }) => requestedBytes < volumeBytes);
  const size = quantityText(volumeBytes);
  const grow = small
    .filter(({ canGrow }) => canGrow === true)
    .map((claim): Step => {
      const reason = `spec.storage.size is ${size}, and ${claim.name} requests ${quantityText(claim.requestedBytes)}`;
      return { action: { kind: 'growClaim', claim: claim.name, bytes: volumeBytes }, reason };
    });
  const fixed = small
    .filter((claim) => claim.canGrow !== true && !hasOutdatedClass(intent, claim))
    .map((claim) => `volume ${claim.name} stays at ${quantityText(claim.requestedBytes)}: ${growthProblem(claim)}`);
  const excess = planExcess(bound, volumeBytes);
  const rejections = [...fixed, ...excess.rejections];
  const steps = [...grow, ...excess.steps];
  if (steps.length > 0) return { steps, rejections };
  const waitingFor = pendingGrowth(bound, volumeBytes);
  const hasGrown = bound.some(({ capacityBytes = 0 }) => capacityBytes >= volumeBytes);
  // Keep the old template until a volume has actually reached the new size, because an unsatisfiable size would prevent
  // new nodes from getting a volume.
  const isUncertain = waitingFor !== undefined && !hasGrown && (statefulSet?.claimBytes ?? 0) < volumeBytes;
  if (statefulSet !== undefined && statefulSet.claimBytes !== volumeBytes && !isUncertain)
    return { steps: recreateStatefulSet(observed, intent, 'size'), rejections };
  return { steps: [], rejections, waitingFor };
}

/** Gives the StatefulSet's claim template the storage class, labels and annotations in the spec. */
export function planClaimTemplate(observed: Observed, intent: Intent): PlanPart {
  const { claimClass, claimDeclaration } = observed.statefulSet ?? {};
  if (claimClass !== (intent.storageClass ?? intent.keptClass))
    return { steps: recreateStatefulSet(observed, intent, 'storage class') };
  return {
    steps: claimDeclaration === intent.claimDeclaration ? [] : recreateStatefulSet(observed, intent, 'metadata'),
  };
}

/**
 * Only the old template shows that the storage class has changed. It is therefore kept until the claims record the
 * change, and while no new StatefulSet would be created.
 */
function recreateStatefulSet(observed: Observed, intent: Intent, what: string): Step[] {
  const { claims, statefulSet, outdatedMetadata = [] } = observed;
  if (statefulSet === undefined || intent.isSuspended || intent.templateRejection !== undefined) return [];
  // An invalid label must not reach the template, so the API server has to accept it on the existing claims first.
  if (statefulSet.claimDeclaration !== intent.claimDeclaration && outdatedMetadata.length > 0) return [];
  if (claims.some((claim) => unrecordedClass(observed, intent, claim) !== undefined)) return [];
  const { uid, resourceVersion } = statefulSet;
  const reason = `its volume claim template must have the new ${what}; the pods keep running`;
  return [{ action: { kind: 'recreateStatefulSet', version: { uid, resourceVersion } }, reason }];
}

/**
 * Reduces a claim's pending expansion if it requests more than `spec.storage.size`. Kubernetes allows this only if the
 * new size is still above the volume's current capacity (RecoverVolumeExpansionFailure, enabled by default since 1.32).
 */
function planExcess(
  bound: readonly ClaimState[],
  volumeBytes: number,
): { readonly steps: readonly Step[]; readonly rejections: readonly string[] } {
  const excess = bound.filter(({ requestedBytes, capacityBytes = 0 }) => {
    return requestedBytes > volumeBytes && capacityBytes < requestedBytes;
  });
  const steps = excess
    .filter(({ capacityBytes = 0 }) => capacityBytes < volumeBytes)
    .map(({ name, requestedBytes }): Step => {
      const reason = `spec.storage.size is ${quantityText(volumeBytes)}, and ${name} still requests ${quantityText(requestedBytes)}`;
      return { action: { kind: 'lowerClaim', claim: name, bytes: volumeBytes }, reason };
    });
  const rejections = excess
    // Skip claims that have no resize error. A user enlarged such a claim directly, and its expansion is still pending.
    .filter(({ capacityBytes = 0, resizeProblem }) => capacityBytes >= volumeBytes && resizeProblem !== undefined)
    .map(({ name, requestedBytes, capacityBytes = 0 }) => {
      const [asked, has] = [quantityText(requestedBytes), quantityText(capacityBytes)];
      return `volume ${name} still requests ${asked}, and Kubernetes can only reduce that to a size above its capacity of ${has}; set spec.storage.size slightly above ${has}, or to ${asked} to keep the expansion`;
    });
  return { steps, rejections };
}

function growthProblem({ name, canGrow }: ClaimState): string {
  return canGrow === false
    ? 'its storage class does not allow expansion; set allowVolumeExpansion on the class, replace the node, or restore the previous size'
    : `its storage class cannot be read; grant the operator permission (watchMachines: true), or resize PersistentVolumeClaim ${name} manually`;
}

/**
 * Adds or removes the cluster as an owner of its volume claims, according to `spec.deletionPolicy`. Kubernetes then
 * deletes owned claims with the cluster, even if no operator is running.
 */
export function planClaimOwners({ claims }: Observed, { deletesVolumes }: Intent): PlanPart {
  const steps = claims
    .filter(({ isOwnedByCluster, isDeleting }) => isOwnedByCluster !== deletesVolumes && !isDeleting)
    .map(({ name }): Step => {
      const reason = `spec.deletionPolicy is ${deletesVolumes ? 'DeleteVolumes' : 'Retain'}`;
      return { action: { kind: 'tieClaim', claim: name, isOwnedByCluster: deletesVolumes }, reason };
    });
  return { steps };
}

function pendingGrowth(bound: readonly ClaimState[], volumeBytes: number): string | undefined {
  const claim = bound.find(
    ({ requestedBytes, capacityBytes = 0 }) => requestedBytes >= volumeBytes && capacityBytes < volumeBytes,
  );
  if (claim === undefined) return undefined;
  const { name, capacityBytes, resizeProblem } = claim;
  return `volume ${name} to grow from ${quantityText(capacityBytes ?? 0)} to ${quantityText(volumeBytes)}${resizeProblem === undefined ? '' : ` (${resizeProblem})`}`;
}
