// SPDX-License-Identifier: Apache-2.0
import type { ShardListing } from '@shortlink/common/admin/shard-listing.ts';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import type { ClusterApi, UploadReport } from '../../ports/cluster-api.ts';
import { ClusterError } from '../../ports/cluster-api.ts';
import { KubeError } from '../../ports/kube-api.ts';
import type { BackupReport } from '../../ports/recovery-api.ts';

/** Reports that are needed only for the status. Each is undefined if no node provides it. */
export interface Details {
  readonly uploads?: readonly UploadReport[] | undefined;
  readonly backups?: BackupReport | undefined;
  readonly listing?: ShardListing | undefined;
}

export async function queryDetails(
  { spec }: ShortLinkCluster,
  clusterApi: ClusterApi,
  address: string | undefined,
  signal: AbortSignal,
): Promise<Details> {
  if (address === undefined) return {};
  const [uploads, backups, listing] = await Promise.all([
    spec.objectStore === undefined ? undefined : queryUploads(clusterApi, address, signal),
    spec.objectStore === undefined ? undefined : clusterApi.backups(address, signal).catch(omitted),
    clusterApi.shards(address, signal).catch(omitted),
  ]);
  return { uploads, backups, listing };
}

export async function queryUploads(
  clusterApi: ClusterApi,
  address: string | undefined,
  signal: AbortSignal,
): Promise<Details['uploads']> {
  return address === undefined ? undefined : clusterApi.uploads(address, signal).catch(omitted);
}

function omitted(error: unknown): undefined {
  // A KubeError is also possible, because the admin token is read from its Secret.
  if (error instanceof ClusterError || error instanceof KubeError) return undefined;
  throw error;
}
