// SPDX-License-Identifier: Apache-2.0
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { objectNames } from '../../desired/names.ts';
import { mountedSecret } from './kube-views.ts';
import type { PodObject } from './kube-views.ts';

/** Returns the name of the Secret with the pod's admin token or, without a pod, the one that new pods mount. */
export function tokenSecretOf({ metadata, spec }: ShortLinkCluster, pod?: PodObject): string {
  return mountedSecret(pod, 'tokens') ?? spec.apiTokens.secretRef?.name ?? objectNames(metadata.name).adminToken;
}
