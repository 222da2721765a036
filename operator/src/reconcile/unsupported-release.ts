// SPDX-License-Identifier: Apache-2.0
// Protects the pods of a release that is too old to share a cluster with this one.
//
// Their nodes exit if node.yaml has an option that they do not know, so the file and their template stay as they are.
// Only a running node can report its release. The operator therefore accepts any other image, and tries it on one pod.
// If that node is too new to join the others, it never becomes ready, and the rolling update stops there.
import { defined } from '@shortlink/common/assert.ts';
import { levelReleases, minimumLevel } from '@shortlink/common/levels.ts';
import { isOlder } from '@shortlink/common/version.ts';
import type { ShortLinkCluster } from '../crd/shortlink-cluster.gen.ts';
import type { PodInput } from '../desired/cluster-input.ts';
import { podHashAnnotation } from '../desired/names.ts';
import { podHash } from '../desired/pod-hash.ts';
import type { PodState } from '../plan/observed.ts';
import type { StatefulSetObject } from './kube/kube-views.ts';
import type { NodeResponse } from './observe/query-nodes.ts';

const minimumRelease = defined(levelReleases[minimumLevel], 'the release of the minimum level');

interface Evidence {
  readonly statefulSet: StatefulSetObject | undefined;
  readonly pods: readonly PodState[];
  readonly responses: readonly NodeResponse[];
}

export interface UnsupportedRelease {
  readonly rejection: string;
  /** Whether the spec has the image of those pods. */
  readonly keepsImage: boolean;
  /** False if the spec has another image, suspends the cluster, or returns the other pods to the template of those. */
  readonly keepsTemplate: boolean;
}

/** Returns undefined unless a pod runs an unsupported release. */
export function unsupportedRelease(
  cluster: ShortLinkCluster,
  wanted: PodInput,
  { statefulSet, pods, responses }: Evidence,
): UnsupportedRelease | undefined {
  const old = pods.flatMap((pod) => {
    const version = versionOf(pod, cluster, responses);
    return version !== undefined && isOlder(version, minimumRelease) ? [{ ...pod, version }] : [];
  });
  if (old.length === 0) return undefined;
  const wantedHash = podHash(wanted);
  const hashes = [statefulSet?.spec?.template?.metadata?.annotations?.[podHashAnnotation], ...pods.map(hashOf)];
  const isRollback = old.map(hashOf).includes(wantedHash) && hashes.some((hash) => hash !== wantedHash);
  const keepsImage = old.some(({ image }) => image === wanted.image);
  const names = old.map(({ name, version }) => `${name} (${version})`).toSorted();
  return {
    rejection:
      `release ${minimumRelease} or later is required, so the configuration of ${names.join(', ')} is left unchanged: ` +
      `either set spec.image to release ${minimumRelease} first, or make a backup, set spec.suspend, ` +
      'and resume the cluster with the new image',
    keepsImage,
    keepsTemplate: keepsImage && !isRollback && !cluster.spec.suspend,
  };
}

/** The status can describe an earlier pod with this name, so it counts only for a ready pod that does not respond. */
function versionOf(
  { name, isProbeReady }: PodState,
  { status }: ShortLinkCluster,
  responses: readonly NodeResponse[],
): string | undefined {
  const reported = responses.find(({ pod }) => pod === name)?.report.version;
  return reported ?? (isProbeReady === true ? status?.nodes?.find(({ pod }) => pod === name)?.version : undefined);
}

function hashOf({ templateHash }: PodState): string {
  return templateHash;
}
