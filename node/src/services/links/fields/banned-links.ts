// SPDX-License-Identifier: Apache-2.0
// Decides whether a link matches a ban or the blocklist. Redirects, the API, exports and the scan that blocks links all use
// this test, so they agree on which links are stopped.
import { hostNameOf, hostnameOf } from '@shortlink/common/links/host-names.ts';
import type { Ban, ClusterMap } from '../../../core/cluster/cluster-map.ts';
import type { BannableLink } from '../../../core/links/reads/resolution.ts';
import type { Blocklist } from '../blocklist/blocklist.ts';
import { hostMatcher } from './host-lists.ts';

/** Returns the destination by which a link matches, which is its own URL if its owner is banned. */
export type BanMatcher = (link: BannableLink) => string | undefined;

const stoppingMatchers = new WeakMap<readonly Ban[], BanMatcher>();

export function banMatcher(bans: readonly Ban[]): BanMatcher {
  const { owner = [], host = [] } = Object.groupBy(bans, ({ kind }) => kind);
  const owners = new Set<string | undefined>(owner.map(({ value }) => value));
  const isOnHost = hostMatcher(host.map(({ value }) => value));
  return (link) => (owners.has(link.creatorId) ? link.url : findDestination(link, isOnHost));
}

function findDestination(
  { url, expiredUrl, urlTemplate, rules }: BannableLink,
  isOnHost: (url: string | undefined) => boolean,
): string | undefined {
  if (isOnHost(url)) return url;
  if (isOnHost(expiredUrl)) return expiredUrl;
  // A template has placeholders only after its host.
  return isOnHost(urlTemplate) ? urlTemplate : rules?.find((rule) => isOnHost(rule.url))?.url;
}

/** Returns the entry of the blocklist that covers one of a link's destinations. */
export function blocklistEntryOf(link: BannableLink, blocklist: Blocklist | undefined): string | undefined {
  if (blocklist === undefined) return undefined;
  const entryFor = (url: string | undefined): string | undefined =>
    url && blocklist.entryFor(hostNameOf(hostnameOf(url)));
  return entryFor(findDestination(link, (url) => entryFor(url) !== undefined));
}

/** Whether a link matches the blocklist, or a ban that has `stopsLinks`. */
export function isStoppedByBan(
  map: Pick<ClusterMap, 'bans'> | undefined,
  blocklist: Blocklist | undefined,
  link: BannableLink,
): boolean {
  if (blocklistEntryOf(link, blocklist) !== undefined) return true;
  const bans = map?.bans;
  if (bans === undefined) return false;
  let matcher = stoppingMatchers.get(bans);
  if (matcher === undefined) {
    matcher = banMatcher(bans.filter(({ stopsLinks }) => stopsLinks === true));
    stoppingMatchers.set(bans, matcher);
  }
  return matcher(link) !== undefined;
}
