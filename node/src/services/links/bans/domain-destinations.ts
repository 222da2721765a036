// SPDX-License-Identifier: Apache-2.0
// Applies host bans and the blocklist to the destinations and contacts of domains. These cannot be blocked like a link, so
// they are ignored for as long as they match. The settings are kept, and apply again afterwards.
import type { ClusterMap, Domain } from '../../../core/cluster/cluster-map.ts';
import { retiredHostsOf } from '../../../core/cluster/retired-hosts.ts';
import type { Blocklist } from '../blocklist/blocklist.ts';
import { hostMatcher } from '../fields/host-lists.ts';
import { bannedValues } from '../write/restrictions.ts';

type Destinations = Pick<Domain, 'rootUrl' | 'notFoundUrl'>;

export function withoutDestinations<T extends Destinations>(domain: T, isBanned: ReturnType<typeof hostMatcher>): T {
  const allowed = (url: string | undefined): string | undefined => (isBanned(url) ? undefined : url);
  return { ...domain, rootUrl: allowed(domain.rootUrl), notFoundUrl: allowed(domain.notFoundUrl) };
}

/** Returns the domains as they are served to visitors. */
export function servedDomains(
  { domains = [], bans }: Pick<ClusterMap, 'domains' | 'bans'>,
  blocklist?: Blocklist,
): readonly Domain[] {
  if ((bans ?? blocklist) === undefined || domains.length === 0) return domains;
  const isBanned = hostMatcher(bannedValues(bans, 'host'), blocklist);
  return domains.map(({ site, ...domain }) => ({
    ...withoutDestinations(domain, isBanned),
    site: isBanned(site?.contactUrl) ? { ...site, contactUrl: undefined } : site,
  }));
}

/** Returns the map by which the hosts of visitors are looked up. */
export function servedMap(map: ClusterMap, blocklist: Blocklist | undefined): ClusterMap {
  return { ...map, domains: servedDomains(map, blocklist), retiredHosts: retiredHostsOf(map) };
}
