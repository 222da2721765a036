// SPDX-License-Identifier: Apache-2.0
// Finds the hosts that were assigned after a restored state. An unknown host serves the default domain, so the URLs that
// were printed with such a host would open other links. The restored cluster therefore retires it.
import { defaultDomain, findDomain, hostsOf } from '@shortlink/common/links/domains.ts';
import { levelOf } from '../../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { retiredHostsOf } from '../../../core/cluster/retired-hosts.ts';
import { domainHostLevel } from '../../../core/stored-levels.ts';

export interface LostHost {
  readonly host: string;
  /** The domain to which the host belonged before the restore. */
  readonly domain: string;
  /** The domain to which it belongs afterwards. Undefined if it is retired. */
  readonly restoredDomain?: string | undefined;
}

export function lostHosts(restored: ClusterMap, newer: readonly ClusterMap[]): readonly LostHost[] {
  const known = new Map(hostDomains(restored));
  const lost = newer.flatMap(hostDomains).filter(([host, domain]) => known.get(host) !== domain);
  return [...new Map(lost)].map(([host, domain]) => ({
    host,
    domain,
    restoredDomain: domainAfterRestore(restored, host, domain),
  }));
}

function domainAfterRestore(restored: ClusterMap, host: string, domain: string): string | undefined {
  const owner = findDomain(restored.domains, host);
  if (owner !== undefined) return owner.name;
  if (retiredHostsOf(restored).some((one) => one.host === host)) return undefined;
  return domain === defaultDomain ? defaultDomain : undefined;
}

export function withLostHosts(map: ClusterMap, lost: readonly LostHost[]): ClusterMap {
  const known = new Map(hostDomains(map));
  const added = lost
    .filter(({ host, restoredDomain }) => !known.has(host) && restoredDomain === undefined)
    .map(({ host, domain }) => ({ host, domain }));
  if (added.length === 0) return map;
  const field = levelOf(map) >= domainHostLevel ? 'retiredHosts' : 'hostsToRetire';
  return { ...map, [field]: [...(map[field] ?? []), ...added] };
}

function hostDomains(map: ClusterMap): (readonly [host: string, domain: string])[] {
  const { domains = [] } = map;
  return [
    ...domains.flatMap((domain) => hostsOf(domain).map((host) => [host, domain.name] as const)),
    ...retiredHostsOf(map).map(({ host, domain }) => [host, domain] as const),
  ];
}
