// SPDX-License-Identifier: Apache-2.0
// Makes a cluster's managed domains match `spec.domains`, if the plan has that routine.
import type { ShortLinkCluster } from '../crd/shortlink-cluster.gen.ts';
import type { Plan } from '../plan/step.ts';
import { ClusterError } from '../ports/cluster-api.ts';
import type { ClusterApi } from '../ports/cluster-api.ts';
import { KubeError } from '../ports/kube-api.ts';
import type { ClusterEvent } from './status/event-table.ts';
import { verdict } from './status/verdict.ts';
import type { Verdict } from './status/verdict.ts';

interface Ports {
  readonly clusterApi: ClusterApi;
  readonly publish: (event: ClusterEvent) => void;
}

interface Seen {
  readonly plan: Plan;
  /** Undefined while no node responds. */
  readonly address: string | undefined;
}

/** The API server rejects the whole status if the message of a condition exceeds 32,768 characters. */
const maxReported = 10;

/** Returns the condition `DomainsSynced`, or undefined if the spec declares no domain. */
export async function syncDomains(
  cluster: ShortLinkCluster,
  ports: Ports,
  seen: Seen,
  signal: AbortSignal,
): Promise<Verdict | undefined> {
  const { domains = [], region } = cluster.spec;
  const result = await attempt(cluster, ports, seen, signal);
  return domains.length === 0 || region?.join !== undefined ? undefined : result;
}

async function attempt(
  cluster: ShortLinkCluster,
  { clusterApi, publish }: Ports,
  { plan, address }: Seen,
  signal: AbortSignal,
): Promise<Verdict> {
  const { domains = [] } = cluster.spec;
  if (!plan.routines.some(({ kind }) => kind === 'syncDomains')) return pending(cluster, 'reconciliation is paused');
  if (address === undefined) return pending(cluster, 'no node reports the cluster state');
  try {
    const { rejected, warnings, creatorWarnings = [] } = await clusterApi.syncDomains(address, domains, signal);
    for (const note of warnings)
      publish({ regarding: cluster, type: 'Warning', reason: 'LinksStranded', action: 'SyncDomains', note });
    if (rejected.length === 0) {
      const hosts = domains.slice(0, maxReported).map(({ name, primaryHost = name }) => primaryHost);
      const more = domains.length > maxReported ? ` and ${domains.length - maxReported} more` : '';
      const parts = [`Up to date: ${hosts.join(', ')}${more}`, ...creatorWarnings.slice(0, maxReported)];
      return verdict('DomainsSynced', 'Synced', parts.join('; '));
    }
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
