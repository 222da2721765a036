// SPDX-License-Identifier: Apache-2.0
// Matches the host of a URL against `links.allowedDestinations` and `links.blockedDestinations`. Patterns and hosts are
// compared in canonical form, so that no other spelling of a host escapes a list.
import { hostNameOf } from '@shortlink/common/links/host-names.ts';

interface HostPatterns {
  /** If not empty, a host must match one of these. */
  readonly allowed: readonly string[];
  /** Takes precedence over `allowed`. */
  readonly blocked: readonly string[];
  /** Like `blocked`, but set by administrators at run time. */
  readonly banned?: readonly string[] | undefined;
}

/** `example.com` matches only that host. `*.example.com` matches its subdomains, at any depth. */
export class HostLists implements HostPatterns {
  readonly allowed: readonly string[];
  readonly blocked: readonly string[];
  readonly banned: readonly string[];
  readonly #banned: ReadonlySet<string>;
  readonly #allowed: ReadonlySet<string>;
  readonly #blocked: ReadonlySet<string>;

  constructor({ allowed, blocked, banned = [] }: HostPatterns) {
    this.allowed = allowed;
    this.blocked = blocked;
    this.banned = banned;
    this.#banned = new Set(banned.map(canonicalPattern));
    this.#allowed = new Set(allowed.map(canonicalPattern));
    this.#blocked = new Set(blocked.map(canonicalPattern));
  }

  /**
   * Returns why the lists reject a URL's host, as a phrase such as "a.example, which is blocked by …". URLs without a
   * host, such as `mailto:` URLs, are restricted only by their scheme.
   */
  rejection(hostname: string): string | undefined {
    if (hostname === '' || this.#allowed.size + this.#blocked.size + this.#banned.size === 0) return undefined;
    const host = hostNameOf(hostname);
    if (matches(this.#banned, host)) return `${host}, which an administrator has banned`;
    if (matches(this.#blocked, host)) return `${host}, which is blocked by links.blockedDestinations`;
    if (this.#allowed.size === 0 || matches(this.#allowed, host)) return undefined;
    return `${host}, which is not in links.allowedDestinations`;
  }
}

function matches(patterns: ReadonlySet<string>, host: string): boolean {
  for (let dot = host.indexOf('.'); dot !== -1; dot = host.indexOf('.', dot + 1))
    if (patterns.has(`*${host.slice(dot)}`)) return true;
  return patterns.has(host);
}

export function canonicalPattern(pattern: string): string {
  return pattern.startsWith('*.') ? `*.${hostNameOf(pattern.slice(2))}` : hostNameOf(pattern);
}

/** Returns a function that tests whether a URL is on one of these hosts or patterns. */
export function hostMatcher(patterns: readonly string[]): (url: string | undefined) => boolean {
  if (patterns.length === 0) return () => false;
  const hosts = new HostLists({ allowed: [], blocked: patterns });
  return (url) => url !== undefined && hosts.rejection(hostnameOf(url)) !== undefined;
}

/** Redirects call this, so the usual form of a URL is not parsed. */
function hostnameOf(url: string): string {
  return /^https?:\/\/([a-z][a-z\d.-]*\.[a-z]+)\//.exec(url)?.[1] ?? URL.parse(url)?.hostname ?? '';
}
