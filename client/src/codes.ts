// SPDX-License-Identifier: Apache-2.0
// The code of a link is `PATH` in the default domain, and `PATH@DOMAIN` in any other.

export const defaultDomain = 'default';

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

export function joinCode(path: string, domain: string | undefined): string {
  return domain === undefined || domain === defaultDomain ? path : `${path}@${domain}`;
}

/** `domain` is undefined for the default domain. */
export function splitCode(code: string): { readonly path: string; readonly domain: string | undefined } {
  // Most codes have no domain, and `includes` is several times faster than `lastIndexOf`.
  const at = code.includes('@') ? code.lastIndexOf('@') : -1;
  return at === -1 ? { path: code, domain: undefined } : { path: code.slice(0, at), domain: code.slice(at + 1) };
}

/** Leaves a text with a malformed escape as it is. */
export function percentDecoded(text: string): string {
  if (!text.includes('%')) return text;
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** Returns a host as domains name it: in lower case and Punycode, without a scheme or port. */
export function hostNameOf(host: string): string {
  if (/^[a-z][a-z\d.-]*\.[a-z]+$/.test(host)) return host;
  const url = `http://${host.trim().replace(/^https?:\/\//i, '')}`;
  return URL.canParse(url) ? new URL(url).hostname.replace(/\.$/, '') : host;
}
