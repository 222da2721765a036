// SPDX-License-Identifier: Apache-2.0
// Determines which volumes a change of `spec.storage.storageClassName` affects.
//
// The change is recorded on the existing claims before the StatefulSet gets its new template, and only those claims are
// replaced. A class that merely differs from the spec is not enough: the default class may have changed, a webhook may
// rewrite the class of every new claim, or the cluster may have been re-created over older volumes.
import type { Intent } from './intent.ts';
import type { ClaimState, Observed } from './observed.ts';

/** Returns the class that must still be recorded on this claim, if any. */
export function unrecordedClass(
  { statefulSet, defaultStorageClass }: Pick<Observed, 'statefulSet' | 'defaultStorageClass'>,
  { storageClass }: Pick<Intent, 'storageClass'>,
  claim: ClaimState,
): string | undefined {
  // The spec may change again while the StatefulSet is being recreated.
  const hasChanged = statefulSet === undefined ? isMoving(claim) : statefulSet.claimClass !== storageClass;
  if (!hasChanged || claim.isDeleting) return undefined;
  const wanted = storageClass ?? defaultStorageClass ?? claim.storageClass;
  return claim.targetClass === wanted ? undefined : wanted;
}

/** Returns whether the claim must be replaced. A deletion cannot be undone, so it continues if the spec is reverted. */
export function hasOutdatedClass({ defaultStorageClass }: Observed, intent: Intent, claim: ClaimState): boolean {
  return isMoving(claim) && (claim.isDeleting || claim.targetClass === (intent.storageClass ?? defaultStorageClass));
}

function isMoving({ targetClass, storageClass }: ClaimState): boolean {
  return targetClass !== undefined && targetClass !== storageClass;
}
