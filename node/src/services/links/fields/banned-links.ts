// SPDX-License-Identifier: Apache-2.0
// Decides whether a link matches a ban. Redirects, the API, exports and the scan that blocks links all use this test, so
// they agree on which links a ban stops.
import type { Ban, ClusterMap } from '../../../core/cluster/cluster-map.ts';
import type { BannableLink } from '../../../core/links/reads/resolution.ts';
import { hostMatcher } from './host-lists.ts';

/** Returns the destination by which a link matches, which is its own URL if its owner is banned. */
export type BanMatcher = (link: BannableLink) => string | undefined;

const stoppingMatchers = new WeakMap<readonly Ban[], BanMatcher>();

export function banMatcher(bans: readonly Ban[]): BanMatcher {
  const { owner = [], host = [] } = Object.groupBy(bans, ({ kind }) => kind);
  const owners = new Set<string | undefined>(owner.map(({ value }) => value));
  const isOnHost = hostMatcher(host.map(({ value }) => value));
  return ({ creatorId, url, expiredUrl, urlTemplate, rules }) => {
    if (owners.has(creatorId) || isOnHost(url)) return url;
    if (isOnHost(expiredUrl)) return expiredUrl;
    // A template has placeholders only after its host.
    return isOnHost(urlTemplate) ? urlTemplate : rules?.find((rule) => isOnHost(rule.url))?.url;
  };
}

/** Whether a link matches a ban that has `stopsLinks`. */
export function isStoppedByBan(map: Pick<ClusterMap, 'bans'> | undefined, link: BannableLink): boolean {
  const bans = map?.bans;
  if (bans === undefined) return false;
  let matcher = stoppingMatchers.get(bans);
  if (matcher === undefined) {
    matcher = banMatcher(bans.filter(({ stopsLinks }) => stopsLinks === true));
    stoppingMatchers.set(bans, matcher);
  }
  return matcher(link) !== undefined;
}
