// SPDX-License-Identifier: Apache-2.0
import type { ShortLinkCluster } from '../crd/shortlink-cluster.gen.ts';
import { nodeContainer, podHashAnnotation } from '../desired/names.ts';
import { isNewerStore } from '../desired/node-options.ts';
import { isOlder } from '../plan/newer-fields.ts';
import type { DesiredState } from './desired-state.ts';
import type { PodObject } from './kube/kube-views.ts';

/**
 * Returns a rejection if the spec introduces a store with which its image cannot start. The release of an image is known
 * only once the pods run it. It is read from the status, which keeps it while the nodes are unreachable.
 */
export function unsupportedStore(
  { spec, status }: ShortLinkCluster,
  { input, templateHash }: DesiredState,
  pods: readonly PodObject[],
): string | undefined {
  const field = (['objectStore', 'backup'] as const).find((one) => isNewerStore(spec[one]?.url));
  if (field === undefined || status?.version === undefined || !isOlder(status.version, '0.7')) return undefined;
  const wouldKeepImage = (pod: PodObject): boolean =>
    pod.metadata.annotations?.[podHashAnnotation] !== templateHash &&
    pod.spec?.containers?.find(({ name }) => name === nodeContainer)?.image === input.pod.image;
  if (pods.length === 0 || !pods.every(wouldKeepImage)) return undefined;
  return `spec.${field}.url needs release 0.7 or later, and the nodes run ${status.version}, so the pods are left unchanged: change spec.image`;
}
