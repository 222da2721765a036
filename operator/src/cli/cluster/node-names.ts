// SPDX-License-Identifier: Apache-2.0
// Resolves a node argument to its pod and cluster.
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { replicasOf } from '../../crd/replicas.ts';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { podName } from '../../desired/names.ts';
import { ordinalOf } from '../../plan/nodes-of-pods.ts';
import type { Session } from '../session/session.ts';
import { listClusters } from './find-cluster.ts';

export const nodeArgument = {
  name: 'node',
  help: 'pod name, pod ordinal (2 for links-2) or node ID',
} as const;

/** Returns the name of the node's cluster, or undefined if no cluster in the namespace has that node. */
export async function clusterOfNode(session: Session, text: string, signal: AbortSignal): Promise<string | undefined> {
  const all = await listClusters(session, session.namespace, signal);
  const found = all.find(
    ({ metadata, status }) =>
      ordinalOf(metadata.name, text) !== undefined || status?.nodes?.some(({ id }) => id === text) === true,
  );
  return found?.metadata.name;
}

/**
 * Resolves a pod name, ordinal or node ID to a pod name.
 * @throws CliError if the cluster has no such node
 */
export function podNamed(cluster: ShortLinkCluster, text: string): string {
  const { metadata, status } = cluster;
  const byId = status?.nodes?.find(({ id }) => id === text)?.pod;
  const name = byId ?? (/^\d{1,6}$/.test(text) ? podName(metadata.name, Number(text)) : text);
  const ordinal = ordinalOf(metadata.name, name);
  const isThere = status?.nodes?.some(({ pod }) => pod === name) === true;
  if (ordinal !== undefined && (isThere || ordinal < replicasOf(cluster))) return name;
  const known = (status?.nodes ?? []).flatMap(({ pod }) => pod ?? []);
  const hint = known.length === 0 ? 'run kubectl shortlink status to list nodes' : `its nodes are ${known.join(', ')}`;
  throw new CliError('notFound', `${metadata.name} has no node ${text}; ${hint}`);
}
