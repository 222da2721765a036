// SPDX-License-Identifier: Apache-2.0
// Derives the rules for new links from a node's options and the cluster map.
import { defaultDomain, hostsOf } from '@shortlink/common/links/domains.ts';
import { countrySourceCheck } from '../../adapters/visitors/country-file-check.ts';
import type { Config } from '../../config/options.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { Shards } from '../../ports/shards.ts';
import type { Blocklist } from '../../services/links/blocklist/blocklist.ts';
import { ownHostSet, publicHosts } from '../../services/links/fields/allowed-urls.ts';
import { goLinkDomainSet } from '../../services/links/fields/link-domains.ts';
import type { LinkPolicy } from '../../services/links/fields/link-fields.ts';
import { retentionOf } from '../../services/links/fields/link-retention.ts';
import { ownPathOf } from '../../services/links/fields/own-path.ts';
import { withBannedHosts } from '../../services/links/write/restrictions.ts';

/** `onMap` must call its listener with the current map and with every update. */
export function linkPolicy(
  config: Config,
  shards: Pick<Shards, 'map'>,
  onMap: (listener: (map: ClusterMap) => void) => void,
  blocklist?: Blocklist,
): LinkPolicy {
  const ownHosts = new Set(ownHostSet([...config.links.ownHosts, ...publicHosts(config.links.publicUrl)]));
  const domainHosts = new Set<string>();
  const formerHosts = new Set<string>();
  const goLinkDomains = goLinkDomainSet(config.redirect.goLinkDomains);
  const caseInsensitiveDomains = new Set(goLinkDomains);
  // Links must not point to a node of this cluster, because such redirects could form a loop.
  onMap((map) => {
    for (const host of ownHostSet(map.nodes.flatMap((node) => [node.addresses.redirect, node.addresses.api])))
      ownHosts.add(host);
    domainHosts.clear();
    formerHosts.clear();
    for (const domain of map.domains ?? []) {
      // The host of an earlier `links.publicUrl` is recorded automatically, and may have become a website since.
      const isDefault = domain.name === defaultDomain;
      for (const host of hostsOf(isDefault ? { ...domain, formerHosts: [] } : domain)) domainHosts.add(host);
      if (isDefault) for (const host of domain.formerHosts ?? []) formerHosts.add(host);
    }
    caseInsensitiveDomains.clear();
    for (const name of goLinkDomains) caseInsensitiveDomains.add(name);
    for (const domain of map.domains ?? [])
      if (domain.caseInsensitive === true) caseInsensitiveDomains.add(domain.name);
  });
  const { allowedDestinations: allowed, blockedDestinations: blocked } = config.links;
  const schemes = new Set(config.links.schemes);
  const ownPath = ownPathOf(config.links.publicUrl, config.links.rejectOwnPath);
  const destinations = withBannedHosts(
    shards,
    { schemes, ownHosts, ownPath, domainHosts, formerHosts },
    { allowed, blocked, blocklist },
  );
  return {
    destinations,
    hasCountryDatabase: countrySourceCheck(config.redirect),
    codeLength: config.links.codeLength,
    unambiguousCodes: config.links.unambiguousCodes,
    caseInsensitiveDomains,
    ...retentionOf(config.links),
    holdLinksAfterMs: config.clock.holdLinksAfterMs,
    eraseWithinMs: config.objectStore.url === '' ? undefined : config.streams.eraseWithinMs,
    backupKeepMs: config.backup.url === '' ? undefined : config.backup.keepMs,
  };
}
