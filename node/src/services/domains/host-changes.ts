// SPDX-License-Identifier: Apache-2.0
// Guards the printed URLs on the hosts that a domain gains or loses.
import { defaultDomain } from '@shortlink/common/domains.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { counted } from '@shortlink/common/plural.ts';
import { releaseAdvice } from '../../core/cluster/apply-domains.ts';
import { ownerOf } from './public-url.ts';
import type { DomainMap } from './public-url.ts';

/** @throws ServiceError conflict if the domain would take a shared host that has not been released */
export function checkNotShared(name: string, hosts: readonly string[], map: DomainMap): void {
  const host = hosts.find((one) => map.sharedHosts?.includes(one) === true && ownerOf(one, map) === undefined);
  if (host !== undefined && name !== defaultDomain)
    throw new ServiceError('conflict', `the host ${host} is in short URLs of the default domain${releaseAdvice(host)}`);
}

interface Change {
  readonly before: DomainMap;
  readonly after: DomainMap;
  readonly publicHost: string | undefined;
  readonly countLinks: (domain: string) => Promise<number | undefined>;
}

/** Says how many links are affected because a domain lost an alias, or took the host of a public URL with a path. */
export async function hostWarnings(
  name: string,
  { before, after, publicHost, countLinks }: Change,
): Promise<readonly string[]> {
  if (name === defaultDomain) return [];
  const warnings: string[] = [];
  const warn = async (domain: string, effect: string): Promise<void> => {
    const links = await countLinks(domain);
    const subject = links === undefined ? 'all links' : counted(links, 'link');
    if (links !== 0) warnings.push(`${subject} of the domain ${domain} ${effect}`);
  };
  const dropped =
    before.domains?.find((one) => one.name === name)?.aliases.filter((host) => ownerOf(host, after) !== name) ?? [];
  if (dropped.length > 0)
    await warn(name, `stopped resolving on ${dropped.join(', ')}, where visitors now reach another domain`);
  if (publicHost !== undefined && ownerOf(publicHost, after) === name && ownerOf(publicHost, before) !== name)
    await warn(
      defaultDomain,
      `can now fail or lead to other links on ${publicHost}, unless the proxy for links.publicUrl replaces the Host header`,
    );
  return warnings;
}
