// SPDX-License-Identifier: Apache-2.0
// Matches the host of a URL against `links.allowedDestinations` and `links.blockedDestinations`. Patterns and hosts are
// compared in canonical form, so that no other spelling of a host escapes a list.
import { hostNameOf, hostnameOf } from '@shortlink/common/links/host-names.ts';
import { canonicalPattern, matchesPattern } from '@shortlink/common/links/host-patterns.ts';
import type { Blocklist } from '../blocklist/blocklist.ts';

interface HostPatterns {
  /** If not empty, a host must match one of these. */
  readonly allowed: readonly string[];
  /** Takes precedence over `allowed`. */
  readonly blocked: readonly string[];
  /** Like `blocked`, but set by administrators at run time. */
  readonly banned?: readonly string[] | undefined;
  readonly blocklist?: Blocklist | undefined;
}

/** `example.com` matches only that host. `*.example.com` matches its subdomains, at any depth. */
export class HostLists implements HostPatterns {
  readonly allowed: readonly string[];
  readonly blocked: readonly string[];
  readonly banned: readonly string[];
  readonly blocklist: Blocklist | undefined;
  readonly #banned: ReadonlySet<string>;
  readonly #allowed: ReadonlySet<string>;
  readonly #blocked: ReadonlySet<string>;

  constructor({ allowed, blocked, banned = [], blocklist }: HostPatterns) {
    this.allowed = allowed;
    this.blocked = blocked;
    this.banned = banned;
    this.blocklist = blocklist;
    this.#banned = new Set(banned.map(canonicalPattern));
    this.#allowed = new Set(allowed.map(canonicalPattern));
    this.#blocked = new Set(blocked.map(canonicalPattern));
  }

  /**
   * Returns why the lists reject a URL's host, as a phrase such as "a.example, which is blocked by …". URLs without a
   * host, such as `mailto:` URLs, are restricted only by their scheme.
   */
  rejection(hostname: string): string | undefined {
    const patterns = this.#allowed.size + this.#blocked.size + this.#banned.size;
    if (hostname === '' || (patterns === 0 && this.blocklist === undefined)) return undefined;
    const host = hostNameOf(hostname);
    if (matchesPattern(this.#banned, host)) return `${host}, which an administrator has banned`;
    if (matchesPattern(this.#blocked, host)) return `${host}, which is blocked by links.blockedDestinations`;
    if (this.blocklist?.entryFor(host) !== undefined) return `${host}, which is on the blocklist`;
    if (this.#allowed.size === 0 || matchesPattern(this.#allowed, host)) return undefined;
    return `${host}, which is not in links.allowedDestinations`;
  }
}

/** Returns a function that tests whether a URL is on one of these hosts or patterns, or on the blocklist. */
export function hostMatcher(patterns: readonly string[], blocklist?: Blocklist): (url: string | undefined) => boolean {
  if (patterns.length === 0 && blocklist === undefined) return () => false;
  const hosts = new HostLists({ allowed: [], blocked: patterns, blocklist });
  return (url) => url !== undefined && hosts.rejection(hostnameOf(url)) !== undefined;
}
