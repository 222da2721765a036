// SPDX-License-Identifier: Apache-2.0
// Rows, APIs and grants identify a link on a non-default domain by the code `PATH@DOMAIN`. Even a client that is
// unaware of domains therefore cannot confuse such a link with the link that has the same path on the default domain.

/** The domain that serves every host not assigned to another domain. Its codes have no suffix. */
export const defaultDomain = 'default';

export const domainLimits = {
  count: 1000,
  /** The settings of all domains together, without their sites. It keeps the cluster map within one peer message. */
  settingsMaxBytes: 1024 * 1024,
  aliases: 10,
  formerHosts: 20,
  retiredHosts: 1000,
  hostMaxBytes: 128,
  urlMaxBytes: 2048,
} as const;

/** The limit on bans, and on the creators and reserved codes of all domains together. Both are in the cluster map. */
export const restrictionsMax = 1000;

interface DomainHosts {
  readonly name: string;
  readonly aliases: readonly string[];
  readonly primaryHost?: string | undefined;
  readonly formerHosts?: readonly string[] | undefined;
}

/** Returns every host that serves the domain's links. */
export function hostsOf({ name, aliases, primaryHost = name, formerHosts = [] }: DomainHosts): readonly string[] {
  return [...new Set([primaryHost, name, ...aliases, ...formerHosts])].filter((host) => host !== defaultDomain);
}

/** Returns the domain that has this name or normalized host. */
export function findDomain<T extends DomainHosts>(domains: readonly T[] | undefined, host: string): T | undefined {
  return domains?.find(
    ({ name, aliases, primaryHost, formerHosts = [] }) =>
      name === host || primaryHost === host || aliases.includes(host) || formerHosts.includes(host),
  );
}

/** Whether a domain with these creators accepts the links of an owner. */
export function admits(creators: readonly string[], creatorId: string): boolean {
  const isCreator = (id: string): boolean =>
    id.endsWith('*') ? creatorId.startsWith(id.slice(0, -1)) : id === creatorId;
  return creators.length === 0 || creators.some(isCreator);
}

export function joinCode(path: string, domain: string | undefined): string {
  return domain === undefined || domain === defaultDomain ? path : `${path}@${domain}`;
}

/** `domain` is undefined for the default domain. */
export function splitCode(code: string): { readonly path: string; readonly domain: string | undefined } {
  // Most codes have no domain, and `includes` is several times faster than `lastIndexOf`.
  const at = code.includes('@') ? code.lastIndexOf('@') : -1;
  return at === -1 ? { path: code, domain: undefined } : { path: code.slice(0, at), domain: code.slice(at + 1) };
}
