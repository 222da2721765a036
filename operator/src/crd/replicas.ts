// SPDX-License-Identifier: Apache-2.0
import type { ShortLinkCluster } from './shortlink-cluster.gen.ts';

/** The size of a new cluster whose spec omits `replicas`. */
export const usualReplicas = 3;

/** Returns the desired number of nodes. The CRD has no default, because omitting the field would then remove nodes. */
export function replicasOf({
  spec,
  status,
}: Pick<ShortLinkCluster, 'spec'> & { readonly status?: ShortLinkCluster['status'] }): number {
  return spec.replicas ?? status?.defaultReplicas ?? usualReplicas;
}
