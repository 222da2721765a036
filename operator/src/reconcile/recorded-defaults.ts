// SPDX-License-Identifier: Apache-2.0
// Records in the status the defaults that depend on a cluster's history, so that neither an operator upgrade nor an
// omitted field changes a running cluster. The claims and the CA's Secret outlive the status, and have a copy of the
// image, so that re-creating the resource does not change the nodes' release either.
import { defaultInvitations } from '../crd/node-option-values.ts';
import { usualReplicas } from '../crd/replicas.ts';
import type { ShortLinkCluster, ShortLinkClusterStatus } from '../crd/shortlink-cluster.gen.ts';
import { imageAnnotation, pullPolicyAnnotation } from '../desired/names.ts';
import { ordinalOf } from '../plan/nodes-of-pods.ts';
import type { PodState } from '../plan/observed.ts';
import type { KubeObject } from '../ports/kube-api.ts';
import type { DesiredState } from './desired-state.ts';
import type { CachedObjects } from './kube/caches.ts';
import { allowsStale } from './kube/kube-views.ts';
import { nodeIdAnnotation } from './observe/observe.ts';

export interface ImageDefaults {
  /** The image for new clusters whose spec names no image. */
  readonly defaultImage: string;
  /** The default pull policy. If undefined, `pullPolicyOf` chooses one from the image name. */
  readonly defaultPullPolicy: ShortLinkClusterStatus['defaultImagePullPolicy'];
}

interface Existing extends Pick<CachedObjects, 'statefulSet' | 'claims'> {
  readonly authority: KubeObject | undefined;
}

const pullPolicies = ['Always', 'IfNotPresent', 'Never'] as const;

/** Sets the defaults in the status. `authority` is the CA's Secret, which an earlier cluster with this name may have left. */
export function withDefaults(
  cluster: ShortLinkCluster,
  { statefulSet, claims, authority }: Existing,
  defaults: ImageDefaults,
): ShortLinkCluster {
  const { status } = cluster;
  return {
    ...cluster,
    status: {
      ...status,
      ...(status?.defaultImage === undefined && imageDefaults([...claims, authority], defaults)),
      defaultInvitations: defaultInvitations(cluster),
      defaultReplicas: defaultReplicas(cluster, claims),
      defaultServeWithoutQuorum:
        status?.defaultServeWithoutQuorum ?? (statefulSet === undefined || allowsStale(statefulSet.spec?.template)),
    },
  };
}

function imageDefaults(
  retained: readonly (KubeObject | undefined)[],
  defaults: ImageDefaults,
): Pick<ShortLinkClusterStatus, 'defaultImage' | 'defaultImagePullPolicy'> {
  const record = retained.map((one) => one?.metadata.annotations).find((one) => one?.[imageAnnotation] !== undefined);
  const defaultImage = record?.[imageAnnotation] ?? defaults.defaultImage;
  const policy = pullPolicies.find((one) => one === record?.[pullPolicyAnnotation]) ?? defaults.defaultPullPolicy;
  return { defaultImage, ...(policy && { defaultImagePullPolicy: policy }) };
}

/**
 * Only nodes that have joined count, so that a scale-up that cannot be scheduled can be reverted. Only the spec lowers
 * the number, because a claim lacks its record while its volume is being replaced.
 */
function defaultReplicas({ metadata, spec, status }: ShortLinkCluster, claims: Existing['claims']): number {
  const joined = claims
    .filter((claim) => claim.metadata.annotations?.[nodeIdAnnotation] !== undefined)
    .map((claim) => (ordinalOf(`data-${metadata.name}`, claim.metadata.name) ?? 0) + 1);
  const reached = Math.max(status?.defaultReplicas ?? 0, ...joined);
  return Math.max(usualReplicas, Math.min(reached, spec.replicas ?? reached));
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
