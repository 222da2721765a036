// SPDX-License-Identifier: Apache-2.0
import { quantityText } from '../crd/quantity.ts';
import type { Intent } from './intent.ts';
import { recreate } from './lost-nodes.ts';
import { podOf } from './nodes-of-pods.ts';
import type { ClaimState, Observed } from './observed.ts';
import type { PlanPart } from './step.ts';

/**
 * Deletes claims that never had a volume, and so hold no data, in two cases: the claim is no longer needed, or its
 * storage class or size differs from the spec. In the second case, the StatefulSet recreates the claim. The storage
 * class and size of an unbound claim cannot be changed, so a wrong claim would otherwise remain forever, even if the
 * cluster were recreated with a correct spec.
 */
export function planWrongClaims(observed: Observed, intent: Intent): PlanPart {
  const steps = observed.claims.flatMap((claim) => {
    if (claim.hadVolume || claim.nodeId !== undefined) return [];
    const problem = isSurplus(observed, intent, claim)
      ? 'is no longer needed by any pod'
      : differenceOf(claim, observed, intent);
    return problem === undefined ? [] : recreate(observed, claim, `${claim.name} never had a volume, and ${problem}`);
  });
  return { steps };
}

/** Returns whether the claim is left over from a reverted scale-up. */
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
  // Keep a claim that the current StatefulSet created, because it would be recreated identically. Such a claim can
  // still differ from the spec, for example if a webhook sets its storage class.
  if (statefulSet !== undefined && createdMs >= statefulSet.createdMs) return undefined;
  const wantedClass = intent.storageClass ?? intent.keptClass ?? defaultStorageClass;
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
