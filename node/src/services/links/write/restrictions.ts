// SPDX-License-Identifier: Apache-2.0
// Evaluates the restrictions that administrators set at run time: bans, and the creators and reserved codes of a domain.
// They are part of the cluster map, so a write needs no read to check them (ADR 0066).
import { ServiceError } from '@shortlink/common/errors.ts';
import { admits, defaultDomain, splitCode } from '@shortlink/common/links/domains.ts';
import type { Ban, ClusterMap } from '../../../core/cluster/cluster-map.ts';
import type { Shards } from '../../../ports/shards.ts';
import type { DestinationPolicy } from '../fields/allowed-urls.ts';
import { HostLists } from '../fields/host-lists.ts';

interface Placement {
  /** Undefined if the code will be generated, or is already in use. */
  readonly code: string | undefined;
  readonly domain: string | undefined;
  readonly creatorId: string;
}

const bannedOwners = new WeakMap<readonly Ban[], ReadonlySet<string>>();

export function bannedValues(bans: readonly Ban[] | undefined, kind: Ban['kind']): readonly string[] {
  return bans?.filter((ban) => ban.kind === kind).map(({ value }) => value) ?? [];
}

/** Returns a policy whose host lists are the node's options and the current bans. */
export function withBannedHosts(
  shards: Pick<Shards, 'map'>,
  policy: DestinationPolicy,
  options: Pick<HostLists, 'allowed' | 'blocked'> & Partial<Pick<HostLists, 'blocklist'>>,
): DestinationPolicy {
  let known: readonly Ban[] | undefined;
  let lists = new HostLists(options);
  return {
    ...policy,
    get hostLists() {
      const bans = shards.map()?.bans;
      if (bans !== known) lists = new HostLists({ ...options, banned: bannedValues(bans, 'host') });
      known = bans;
      return lists;
    },
  };
}

/** @throws ServiceError forbidden if one of the creators is banned */
export function checkNotBanned({ bans }: ClusterMap, creatorIds: readonly (string | undefined)[]): void {
  if (bans === undefined) return;
  const owners = bannedOwners.get(bans) ?? new Set(bannedValues(bans, 'owner'));
  bannedOwners.set(bans, owners);
  const banned = creatorIds.find((id) => id !== undefined && owners.has(id));
  if (banned !== undefined) throw new ServiceError('forbidden', `an administrator has banned the owner ${banned}`);
}

/** @throws ServiceError forbidden unless the link's domain accepts its creator and its code */
export function checkPlacement({ domains }: ClusterMap, { code, domain = defaultDomain, creatorId }: Placement): void {
  const { creators = [], reservedCodes = [] } = domains?.find(({ name }) => name === domain) ?? {};
  if (!admits(creators, creatorId)) {
    const name = domain === defaultDomain ? 'the default domain' : domain;
    const message = `${creatorId} may not create links on ${name}; select a team that may, or ask an administrator`;
    throw new ServiceError('forbidden', message, { field: 'domain' });
  }
  if (code === undefined || reservedCodes.length === 0) return;
  const word = reservedForm(splitCode(code).path);
  if (reservedCodes.includes(word))
    throw new ServiceError('forbidden', `the code "${word}" is reserved; choose another code`, { field: 'code' });
}

/** A reserved code covers every letter case, trailing periods, and the paths beneath it. */
export function reservedForm(path: string): string {
  const [first = ''] = path.toLowerCase().split('/');
  return first.replace(/(?<=[^.])\.+$/, '');
}
