// SPDX-License-Identifier: Apache-2.0
// A memory limit that is too low has misleading symptoms, such as "no space left on device" when a Secret is mounted.
import { quantityBytes } from '../../crd/quantity.ts';
import { nodeContainer } from '../../desired/names.ts';
import type { PodObject } from '../kube/kube-views.ts';

const minBytes = 512 * 2 ** 20;

/** Returns the node container's memory limit, if it is below the minimum. */
export function lowMemoryLimit({ spec }: PodObject): string | undefined {
  const limit = spec?.containers?.find(({ name }) => name === nodeContainer)?.resources?.limits?.memory;
  return limit !== undefined && (quantityBytes(limit) ?? minBytes) < minBytes ? limit : undefined;
}

export function memoryLimitText(limit: string): string {
  const unit = limit.endsWith('m') ? ' (in Kubernetes, the suffix m means thousandths of a byte)' : '';
  return `The memory limit is ${limit}${unit}, but a node needs at least 512Mi: raise spec.resources.limits.memory.`;
}
