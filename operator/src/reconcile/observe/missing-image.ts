// SPDX-License-Identifier: Apache-2.0
import { nodeContainer, rebuildContainer } from '../../desired/names.ts';
import { isUnpublished } from '../../desired/pull-policy.ts';
import type { ContainerStatusView, PodObject } from '../kube/kube-views.ts';

/**
 * Returns advice if the node image is missing on the machine and the image pull policy is Never, because the kubelet's
 * message does not say how to fix this. Returns undefined for any other problem.
 */
export function missingImage({ spec }: PodObject, { name, state }: ContainerStatusView): string | undefined {
  const reason = state?.waiting?.reason;
  if (reason !== 'ErrImageNeverPull' || (name !== nodeContainer && name !== rebuildContainer)) return undefined;
  const image = spec?.containers?.find((container) => container.name === nodeContainer)?.image;
  if (image === undefined) return undefined;
  const otherwise = isUnpublished(image)
    ? 'push it to a registry and set spec.image'
    : 'set spec.imagePullPolicy to IfNotPresent';
  return `${reason}: image ${image} is not on machine ${spec?.nodeName ?? ''}: load it there, or ${otherwise}`;
}

/** Unlike a failed pull, these problems are not resolved by a retry. */
export function hasUnusableImage({ state }: ContainerStatusView): boolean {
  const reason = state?.waiting?.reason;
  return reason === 'ErrImageNeverPull' || reason === 'InvalidImageName';
}
