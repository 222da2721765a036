// SPDX-License-Identifier: Apache-2.0
// Reports the printed URLs that are affected when a domain gains or loses hosts.
import { defaultDomain, hostsOf } from '@shortlink/common/links/domains.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { codeList } from '../../shared/code-list.ts';
import { countDomainLinks, linksPointingTo } from './domain-links.ts';
import type { DomainDependencies } from './domain-links.ts';
import { ownerOf } from './public-url.ts';
import type { DomainMap } from './public-url.ts';

export interface HostChange {
  /** The name of the domain that was written. */
  readonly name: string;
  readonly before: DomainMap;
  readonly after: DomainMap;
}

/** What happens to all links of a domain. */
interface Effect {
  readonly domain: string;
  readonly text: string;
}

/** Returns the hosts that the change retired. */
function retiredBy({ name, before, after }: HostChange): readonly string[] {
  return hostsIn(before, name).filter((host) => after.retiredHosts?.some((one) => one.host === host));
}

export async function hostWarnings(
  dependencies: DomainDependencies,
  change: HostChange,
  publicHost: string | undefined,
  options: CallOptions,
): Promise<readonly string[]> {
  const { name, before, after } = change;
  const gained = hostsIn(after, name).filter((host) => !hostsIn(before, name).includes(host));
  const describe = async ({ domain, text }: Effect): Promise<readonly string[]> => {
    // Deleted, expired and purged links are not counted, but their URLs may have been printed.
    const links = await countDomainLinks(dependencies, domain, options);
    return [`${links ? counted(links, 'link') : 'any links'} of the domain ${domain} ${text}`];
  };
  const effects = [...lossEffects(change, publicHost), ...gainEffects(change, gained, publicHost)];
  const warnings = await Promise.all([...effects.map(describe), destinationWarnings(dependencies, gained, options)]);
  return warnings.flat();
}

/** Names the links whose destinations have become short URLs, because the cluster now serves these hosts. */
export async function destinationWarnings(
  dependencies: DomainDependencies,
  hosts: readonly string[],
  options: CallOptions,
): Promise<readonly string[]> {
  if (hosts.length === 0) return [];
  const { codes, complete } = await linksPointingTo(dependencies, hosts, options);
  const effect = `links that point to ${hosts.join(' or ')} can now fail or lead to other links`;
  return [
    ...(codes.length === 0 ? [] : [`${effect}; change the destinations of: ${codeList(codes)}`]),
    ...(complete ? [] : [`${effect}, and not all links could be checked; look for such destinations in an export`]),
  ];
}

function hostsIn({ domains = [] }: DomainMap, name: string): readonly string[] {
  return domains.filter((one) => one.name === name).flatMap(hostsOf);
}

function lossEffects(change: HostChange, publicHost: string | undefined): readonly Effect[] {
  const { name, before, after } = change;
  const dropped = hostsIn(before, name).filter((host) => !hostsIn(after, name).includes(host));
  if (dropped.length === 0) return [];
  const hosts = dropped.join(', ');
  if (name === defaultDomain)
    return [
      { domain: name, text: `no longer get a certificate on ${hosts}, which this change released to any domain` },
    ];
  const result =
    retiredBy(change).length === dropped.length && !dropped.some((host) => host === publicHost)
      ? '; a retired host returns 404 until you assign or release it'
      : ', where visitors can now reach another domain';
  return [{ domain: name, text: `stopped resolving on ${hosts}${result}` }];
}

function gainEffects(
  { name, before }: HostChange,
  gained: readonly string[],
  publicHost: string | undefined,
): readonly Effect[] {
  return gained.flatMap((host) => {
    const isShared = host === publicHost || before.sharedHosts?.includes(host) === true;
    const domain = ownerOf(host, before) ?? (isShared ? defaultDomain : name);
    if (domain === name) return [];
    const remark =
      host === publicHost && ownerOf(host, before) === undefined
        ? 'unless the proxy for links.publicUrl replaces the Host header'
        : 'which this change released';
    return [{ domain, text: `can now fail or lead to other links on ${host}, ${remark}` }];
  });
}
