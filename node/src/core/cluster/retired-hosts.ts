// SPDX-License-Identifier: Apache-2.0
// A restore may keep the feature level of its backup, and must retire hosts at any level. At the lowest levels, applying a
// domain command drops `retiredHosts`. The restore therefore uses `hostsToRetire` there, which commands leave alone
// until `raiseLevel` converts it.
import { findDomain } from '@shortlink/common/links/domains.ts';
import { restoredHostLevel } from '../stored-levels.ts';
import { levelOf } from './cluster-map.ts';
import type { ClusterMap, RetiredHost } from './cluster-map.ts';

/** Returns the hosts that serve no links. */
export function retiredHostsOf({ domains, retiredHosts = [], hostsToRetire = [] }: ClusterMap): readonly RetiredHost[] {
  const isUnassigned = ({ host }: RetiredHost): boolean =>
    findDomain(domains, host) === undefined && !retiredHosts.some((one) => one.host === host);
  return [...retiredHosts, ...hostsToRetire.filter(isUnassigned)];
}

/** Turns `hostsToRetire` into ordinary retired hosts, if the feature level allows it. */
export function withHostsRetired(map: ClusterMap): ClusterMap {
  if (map.hostsToRetire === undefined || levelOf(map) < restoredHostLevel) return map;
  return { ...map, retiredHosts: retiredHostsOf(map), hostsToRetire: undefined };
}
