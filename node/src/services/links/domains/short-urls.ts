// SPDX-License-Identifier: Apache-2.0
// Builds the URL under which visitors reach a link. A domain's host is assumed to be served by HTTPS on the standard
// port. The default domain uses `links.publicUrl`, unless it was renamed or another domain captures that URL.
import { defaultDomain, splitCode } from '@shortlink/common/links/domains.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import type { BannableLink } from '../../../core/links/reads/resolution.ts';
import type { Blocklist } from '../blocklist/blocklist.ts';
import { blocklistEntryOf, isStoppedByBan } from '../fields/banned-links.ts';
import { captorOf } from './public-url.ts';
import type { DomainMap } from './public-url.ts';

type ServedMap = DomainMap & Pick<ClusterMap, 'bans'>;

interface Roots extends DomainMap {
  readonly base: string;
  /** The normalized base, if it is a URL. */
  readonly root: string | undefined;
  readonly primaryHosts: ReadonlyMap<string, string>;
}

export class ShortUrls {
  readonly #configured: string;
  readonly #map: () => ServedMap | undefined;
  readonly #fallback: string;
  readonly #blocklist: Blocklist | undefined;
  #roots: Roots | undefined;

  /**
   * @param configured the configured base of the default domain, which is empty or `:PORT` if it is unknown
   * @param fallback replaces a captured base if the default domain has no other host
   */
  constructor(configured: string, map: () => ServedMap | undefined, fallback = '', blocklist?: Blocklist) {
    this.#configured = configured;
    this.#map = map;
    this.#fallback = fallback;
    this.#blocklist = blocklist;
  }

  /** The current base of the default domain, which is empty or `:PORT` if it is unknown. */
  get base(): string {
    return this.#current().base;
  }

  /** The primary hosts of renamed domains, by name. */
  get primaryHosts(): ReadonlyMap<string, string> {
    return this.#current().primaryHosts;
  }

  of(code: string): string | undefined {
    const { path, domain } = splitCode(code);
    const roots = this.#current();
    const root = domain === undefined ? roots.root : `https://${roots.primaryHosts.get(domain) ?? domain}`;
    return root && `${root}/${encodeURI(path)}`;
  }

  /** Whether a ban or the blocklist stops the link's short URL from redirecting. */
  isBanned(link: BannableLink): boolean {
    return isStoppedByBan(this.#map(), this.#blocklist, link);
  }

  /** Whether the blocklist stops the link, and no ban does. */
  isOnlyBlocklisted(link: BannableLink): boolean {
    return blocklistEntryOf(link, this.#blocklist) !== undefined && !isStoppedByBan(this.#map(), undefined, link);
  }

  /** Like `of`, but completes a base of `:PORT` with the host that the client used. */
  forClient(code: string, hostHeader = ''): string {
    const known = this.of(code);
    return (
      known ?? `http://${URL.parse(`http://${hostHeader}`)?.hostname ?? 'localhost'}${this.base}/${encodeURI(code)}`
    );
  }

  /** Like `base`, but for a map that may be newer than this node's. */
  baseIn(map: DomainMap): string {
    const { primaryHost, formerHosts = [] } = map.domains?.find(({ name }) => name === defaultDomain) ?? {};
    if (primaryHost !== undefined) return `https://${primaryHost}`;
    if (captorOf(this.#configured, map) === undefined) return this.#configured;
    return formerHosts.length === 0 ? this.#fallback : `https://${formerHosts.at(-1)}`;
  }

  /** Parsing the base for every link would be slow, so the result is cached until the domains change. */
  #current(): Roots {
    const { domains, retiredHosts } = this.#map() ?? {};
    const cached = this.#roots;
    if (cached !== undefined && cached.domains === domains && cached.retiredHosts === retiredHosts) return cached;
    const base = this.baseIn({ domains, retiredHosts });
    const primaryHosts = new Map<string, string>();
    for (const { name, primaryHost } of domains ?? [])
      if (primaryHost !== undefined) primaryHosts.set(name, primaryHost);
    this.#roots = { domains, retiredHosts, base, root: URL.parse(base)?.href.replace(/\/+$/, ''), primaryHosts };
    return this.#roots;
  }
}

/** Returns the parts of the default domain's short URLs that precede the code. */
export function defaultAddressOf(base: string): {
  readonly defaultUrl?: string;
  readonly defaultHost?: string;
  readonly defaultPath?: string;
} {
  const url = URL.parse(base);
  if (url === null) return {};
  const defaultPath = url.pathname.replace(/\/$/, '');
  return {
    defaultUrl: url.origin + defaultPath,
    defaultHost: url.hostname,
    ...(defaultPath !== '' && { defaultPath }),
  };
}
