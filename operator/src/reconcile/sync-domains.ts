// SPDX-License-Identifier: Apache-2.0
// Makes a cluster's managed domains match `spec.domains`. This is not a step of the plan, because only the nodes can
// normalize and compare domains, and because a rejected domain must not delay the repair of a cluster.
import type { ShortLinkCluster } from '../crd/shortlink-cluster.gen.ts';
import { ClusterError } from '../ports/cluster-api.ts';
import type { ClusterApi } from '../ports/cluster-api.ts';
import { KubeError } from '../ports/kube-api.ts';
import type { ClusterView } from './observe/view-cluster.ts';
import type { ClusterEvent } from './status/event-table.ts';
import { verdict } from './status/verdict.ts';
import type { Verdict } from './status/verdict.ts';

interface Ports {
  readonly clusterApi: ClusterApi;
  readonly publish: (event: ClusterEvent) => void;
}

/** The API server rejects the whole status if the message of a condition exceeds 32,768 characters. */
const maxReported = 10;

/** Returns the condition `DomainsSynced`, or undefined if the spec declares no domain. */
export async function syncDomains(
  cluster: ShortLinkCluster,
  ports: Ports,
  view: ClusterView,
  signal: AbortSignal,
): Promise<Verdict | undefined> {
  // Domains belong to the whole cluster, so only the first region manages them.
  if (cluster.spec.region?.join !== undefined) return undefined;
  // The call is needed even without declared domains, so that removed and restored ones become unmanaged.
  const result = await attempt(cluster, ports, view, signal);
  return (cluster.spec.domains ?? []).length === 0 ? undefined : result;
}

async function attempt(
  cluster: ShortLinkCluster,
  { clusterApi, publish }: Ports,
  { address }: ClusterView,
  signal: AbortSignal,
): Promise<Verdict> {
  const { domains = [], paused } = cluster.spec;
  if (paused) return pending(cluster, 'reconciliation is paused');
  if (address === undefined) return pending(cluster, 'no node reports the cluster state');
  try {
    const { rejected, warnings, creatorWarnings = [] } = await clusterApi.syncDomains(address, domains, signal);
    for (const note of warnings)
      publish({ regarding: cluster, type: 'Warning', reason: 'LinksStranded', action: 'SyncDomains', note });
    if (rejected.length === 0)
      return verdict(
        'DomainsSynced',
        'Synced',
        [
          `Up to date: ${domains.map(({ name, primaryHost = name }) => primaryHost).join(', ')}`,
          ...creatorWarnings.slice(0, maxReported),
        ].join('; '),
      );
    const problems = rejected.map(({ name, reason }) => `the domain ${name} was rejected: ${reason}`);
    const rest = problems.length > maxReported ? [`${problems.length - maxReported} more were rejected`] : [];
    return verdict('DomainsSynced', 'Rejected', [...problems.slice(0, maxReported), ...rest].join('; '));
  } catch (error) {
    // A KubeError is also possible, because the admin token is read from its Secret.
    if (!(error instanceof ClusterError || error instanceof KubeError)) throw error;
    return pending(cluster, `the request failed: ${error.message}`);
  }
}

/** A failure does not change what is known about the current spec. */
function pending({ metadata, status }: ShortLinkCluster, cause: string): Verdict {
  const before = status?.conditions?.find(({ type }) => type === 'DomainsSynced');
  const isKnown = before !== undefined && before.observedGeneration === metadata.generation;
  if (isKnown && (before.reason === 'Synced' || before.reason === 'Rejected'))
    return verdict('DomainsSynced', before.reason, before.message);
  return verdict('DomainsSynced', 'Pending', cause);
}
