// SPDX-License-Identifier: Apache-2.0
import { quantityText } from '../crd/quantity.ts';
import type { Intent } from './intent.ts';
import { recreate } from './lost-nodes.ts';
import { podOf } from './nodes-of-pods.ts';
import type { ClaimState, Observed } from './observed.ts';
import type { Part } from './step.ts';

/**
 * Deletes volume claims that never had a volume, when no pod needs them any more, or when they ask for another storage class or
 * size than the spec: the StatefulSet makes those again. Kubernetes changes neither in a claim that waits for its volume, so
 * that a wrong one would stay for ever, also when the cluster is deleted and created rightly. Nothing is lost with such a
 * claim.
 */
export function planWrongClaims(observed: Observed, intent: Intent): Part {
  const steps = observed.claims.flatMap((claim) => {
    if (claim.hadVolume || claim.nodeId !== undefined) return [];
    const problem = isSurplus(observed, intent, claim)
      ? 'is no longer needed by any pod'
      : differenceOf(claim, observed, intent);
    return problem === undefined ? [] : recreate(observed, claim, `${claim.name} never had a volume, and ${problem}`);
  });
  return { steps };
}

/** Returns whether the claim is left over from a scale-up that was taken back. */
function isSurplus(observed: Observed, { replicas }: Intent, { ordinal }: ClaimState): boolean {
  const { statefulSet } = observed;
  if (statefulSet === undefined || !statefulSet.isObserved) return false;
  return ordinal >= Math.max(statefulSet.replicas, replicas) && podOf(observed, ordinal) === undefined;
}

function differenceOf(
  { storageClass, requestedBytes, createdMs }: ClaimState,
  { statefulSet, defaultStorageClass }: Observed,
  intent: Intent,
): string | undefined {
  // The StatefulSet would make the same one again, such as where a webhook sets the class.
  if (statefulSet !== undefined && createdMs >= statefulSet.createdMs) return undefined;
  const wantedClass = intent.storageClass ?? defaultStorageClass;
  if (storageClass !== wantedClass)
    return `requests ${classText(storageClass)}, but the spec requires ${classText(wantedClass)}`;
  const wantedBytes = statefulSet?.claimBytes ?? intent.volumeBytes;
  return requestedBytes === wantedBytes
    ? undefined
    : `requests ${quantityText(requestedBytes)}, but the spec requires ${quantityText(wantedBytes)}`;
}

function classText(name: string | undefined): string {
  return name === undefined ? 'the default storage class' : `storage class ${name}`;
}
