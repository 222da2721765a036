// SPDX-License-Identifier: Apache-2.0
// Determines which volumes a change of `spec.storage.storageClassName` affects.
//
// Only an explicit class moves volumes. The change is recorded on the existing claims before the StatefulSet gets its new
// template, and only those claims are replaced. A class that merely differs from the spec is not enough: a webhook may
// rewrite the class of every new claim, or the cluster may have been re-created over older volumes.
import type { Intent } from './intent.ts';
import type { ClaimState, Observed } from './observed.ts';

/** Returns the class that must still be recorded on this claim, if any. */
export function unrecordedClass(
  { statefulSet }: Pick<Observed, 'statefulSet'>,
  { storageClass }: Pick<Intent, 'storageClass'>,
  claim: ClaimState,
): string | undefined {
  // The spec may change again while the StatefulSet is being recreated.
  const hasChanged = statefulSet === undefined ? isMoving(claim) : statefulSet.claimClass !== storageClass;
  return hasChanged && !claim.isDeleting && claim.targetClass !== storageClass ? storageClass : undefined;
}

/** Returns whether the claim must be replaced. A deletion cannot be undone, so it continues if the spec is reverted. */
export function hasOutdatedClass(intent: Intent, claim: ClaimState): boolean {
  return isMoving(claim) && (claim.isDeleting || claim.targetClass === intent.storageClass);
}

/** Returns the class of new volumes if the spec names none: that of the existing ones. Undefined selects the default class. */
export function keptClass(
  observed: Pick<Observed, 'statefulSet' | 'claims' | 'defaultStorageClass' | 'storageClasses'>,
): string | undefined {
  const { statefulSet, claims, defaultStorageClass, storageClasses = [] } = observed;
  // A class that no volume has may be mistyped.
  const classes = new Set(claims.filter(({ hadVolume }) => hadVolume).map(({ storageClass }) => storageClass));
  const template = statefulSet?.claimClass;
  const unlessDeleted = (name: string): string | undefined =>
    storageClasses.length === 0 || storageClasses.includes(name) ? name : undefined;
  if (statefulSet !== undefined && (template === undefined || classes.has(template)))
    return template && unlessDeleted(template);
  const [name, other] = classes;
  return name === undefined || name === defaultStorageClass || other !== undefined ? undefined : unlessDeleted(name);
}

function isMoving({ targetClass, storageClass }: ClaimState): boolean {
  return targetClass !== undefined && targetClass !== storageClass;
}
