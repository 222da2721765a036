// SPDX-License-Identifier: Apache-2.0
// Pins a cluster's default image and pull policy, so that neither an operator upgrade nor re-creating the resource
// changes the nodes' release. The status holds them. The claims and the CA's Secret outlive it, and have a copy.
import { defaultInvitations } from '../crd/node-option-values.ts';
import type { ShortLinkCluster, ShortLinkClusterStatus } from '../crd/shortlink-cluster.gen.ts';
import { imageAnnotation, pullPolicyAnnotation } from '../desired/names.ts';
import type { PodState } from '../plan/observed.ts';
import type { KubeObject } from '../ports/kube-api.ts';
import type { DesiredState } from './desired-state.ts';

export interface ImageDefaults {
  /** The image for new clusters whose spec names no image. */
  readonly defaultImage: string;
  /** The default pull policy. If undefined, `pullPolicyOf` chooses one from the image name. */
  readonly defaultPullPolicy: ShortLinkClusterStatus['defaultImagePullPolicy'];
}

const pullPolicies = ['Always', 'IfNotPresent', 'Never'] as const;

/**
 * Sets the defaults in the status when the operator first sees the cluster.
 * @param retained the objects that an earlier cluster with this name may have left
 */
export function withDefaults(
  cluster: ShortLinkCluster,
  retained: readonly (KubeObject | undefined)[],
  defaults: ImageDefaults,
): ShortLinkCluster {
  const status = { ...cluster.status, defaultInvitations: defaultInvitations(cluster) };
  if (status.defaultImage !== undefined) return { ...cluster, status };
  const record = retained.map((one) => one?.metadata.annotations).find((one) => one?.[imageAnnotation] !== undefined);
  const defaultImage = record?.[imageAnnotation] ?? defaults.defaultImage;
  const policy = pullPolicies.find((one) => one === record?.[pullPolicyAnnotation]) ?? defaults.defaultPullPolicy;
  return { ...cluster, status: { ...status, defaultImage, ...(policy && { defaultImagePullPolicy: policy }) } };
}

/**
 * Returns the annotations for the retained objects. They name an image only once the cluster has formed and all pods
 * have started with it, so that a mistyped image is not kept.
 */
export function imageRecord(
  { status }: ShortLinkCluster,
  wanted: DesiredState,
  pods: readonly PodState[],
): Readonly<Record<string, string>> {
  const isRunning = pods.some(({ isReady, waitsFor }) => isReady || waitsFor !== undefined);
  const isRolledOut = pods.every(({ templateHash }) => templateHash === wanted.templateHash);
  if (wanted.initialNodeCount !== undefined || !isRunning || !isRolledOut) return {};
  const policy = status?.defaultImagePullPolicy;
  return { [imageAnnotation]: wanted.input.pod.image, ...(policy && { [pullPolicyAnnotation]: policy }) };
}
