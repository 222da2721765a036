// SPDX-License-Identifier: Apache-2.0
// Declares what a restore does with each field of the cluster map, so that a new one does not compile without a decision.
import { admits, defaultDomain, findDomain } from '@shortlink/common/links/domains.ts';
import { withChanges } from '../../../core/backup/restore/with-changes.ts';
import type { Ban, ClusterMap, Domain } from '../../../core/cluster/cluster-map.ts';
import { remaining } from './field-rules.ts';
import { lostHosts, withLostHosts } from './lost-hosts.ts';

interface NewerMap {
  readonly map: ClusterMap;
  /** For a successor, the state from which it was restored. */
  readonly base?: { readonly map: ClusterMap } | undefined;
}

/** A `new` field describes the new cluster. A function returns the value that keeps the later withdrawals. */
type MapRule<Value> = 'new' | 'rolledBack' | ((restored: ClusterMap, newer: readonly NewerMap[]) => Value);

const mapRules: { readonly [Name in keyof ClusterMap]-?: MapRule<ClusterMap[Name]> } = {
  clusterId: 'new',
  epoch: 'new',
  ringEpoch: 'new',
  nodes: 'new',
  meta: 'new',
  regions: 'new',
  // The new shards have the restored ranges, and the new policy begins with the restored one.
  shards: 'new',
  policy: 'new',
  succession: 'new',
  retired: 'new',
  nextShardId: 'new',
  // Rows and chunks may use the formats of this level. `findWithdrawals` first raises it to that of the newer states.
  level: 'rolledBack',
  version: 'rolledBack',
  // The new nodes have new keys, which end all signed tokens. Only a salvaged volume keeps its key, and it has the latest map.
  deniedTokens: 'rolledBack',
  tokensEndedMs: 'rolledBack',
  caches: 'rolledBack',
  clock: 'rolledBack',
  sharedHosts: 'rolledBack',
  retiredHosts: (restored, newer) => withHostsOf(restored, newer).retiredHosts,
  hostsToRetire: (restored, newer) => withHostsOf(restored, newer).hostsToRetire,
  domains: ({ domains }, newer) => newer.reduce(remainingDomains, domains),
  bans: ({ bans }, newer) => newer.reduce(remainingBans, bans),
};

const remainingDomain = remaining<Domain>({
  creators: commonCreators,
  reservedCodes: (restored, newer) => (newer?.length ? [...new Set([...(restored ?? []), ...newer])] : restored),
  name: 'rolledBack',
  aliases: 'rolledBack',
  primaryHost: 'rolledBack',
  formerHosts: 'rolledBack',
  rootUrl: 'rolledBack',
  notFoundUrl: 'rolledBack',
  caseInsensitive: 'rolledBack',
  previewPage: 'rolledBack',
  site: 'rolledBack',
  managed: 'rolledBack',
});

/** Returns the restored map with what the newer ones have withdrawn. `newer` is ordered from oldest to newest. */
export function remainingMap(restored: ClusterMap, newer: readonly NewerMap[]): ClusterMap {
  const fields = Object.entries(mapRules).flatMap(([name, rule]) =>
    typeof rule === 'function' ? [[name, rule(restored, newer)] as const] : [],
  );
  return { ...restored, ...Object.fromEntries(fields) };
}

/** Returns the fields that the new cluster takes from a restored map. */
export function keptFields(map: ClusterMap): Partial<ClusterMap> {
  const names = (Object.keys(mapRules) as (keyof ClusterMap)[]).filter((name) => mapRules[name] !== 'new');
  return Object.fromEntries(names.map((name) => [name, map[name]]));
}

function withHostsOf(restored: ClusterMap, newer: readonly NewerMap[]): ClusterMap {
  const maps = newer.map(({ map }) => map);
  return withLostHosts(restored, lostHosts(restored, maps));
}

function hasBan(bans: readonly Ban[] | undefined, ban: Ban): boolean {
  return bans?.some((one) => isSameBan(one, ban)) === true;
}

/** Like `hasBan`, but a ban that keeps its links does not cover one that stops them. */
export function coversBan(bans: readonly Ban[] | undefined, ban: Ban): boolean {
  return bans?.some((one) => isSameBan(one, ban) && (one.stopsLinks === true || ban.stopsLinks !== true)) === true;
}

function isSameBan(a: Ban, b: Ban): boolean {
  return a.kind === b.kind && a.value === b.value;
}

function remainingBans(bans: ClusterMap['bans'], { map, base }: NewerMap): ClusterMap['bans'] {
  const added = (map.bans ?? []).filter((ban) => !coversBan(bans, ban) && !coversBan(base?.map.bans, ban));
  return added.length === 0 ? bans : [...(bans ?? []).filter((ban) => !hasBan(added, ban)), ...added];
}

function remainingDomains(domains: ClusterMap['domains'], { map, base }: NewerMap): ClusterMap['domains'] {
  // The default domain exists even if it is not listed.
  const unlisted: Domain = { name: defaultDomain, aliases: [] };
  const all = findDomain(domains, defaultDomain) ? (domains ?? []) : [...(domains ?? []), unlisted];
  const kept = all.map((domain) => {
    const newer = findDomain(map.domains, domain.name);
    const later =
      base && newer ? withChanges(domain, findDomain(base.map.domains, domain.name) ?? unlisted, newer) : newer;
    return later === undefined ? domain : remainingDomain(domain, later);
  });
  if (kept.every((domain, i) => domain === all[i])) return domains;
  return kept.filter((domain) => domain !== unlisted).toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

/** An empty list admits everyone, so lists without a common creator leave a name that says so. */
function commonCreators(restored: Domain['creators'], newer: Domain['creators']): Domain['creators'] {
  if (!newer?.length) return restored;
  if (!restored?.length) return newer;
  const both = new Set([...restored.filter((id) => admits(newer, id)), ...newer.filter((id) => admits(restored, id))]);
  return both.size === 0 ? ['nobody'] : [...both];
}
