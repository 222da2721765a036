// SPDX-License-Identifier: Apache-2.0
// Lets a search for a short URL find the corresponding link. The index contains the link's code, but not the host of
// the short URL.
import { defaultDomain, hostsOf, joinCode } from '@shortlink/common/domains.ts';
import type { Domain } from '../../core/cluster/cluster-map.ts';

/** Where the default domain is served. */
export interface ShortUrlBases {
  /** The `links.publicUrl` option, which may have a path. */
  readonly publicUrl: string;
  /** Normalized hosts, with or without a port. */
  readonly ownHosts: ReadonlySet<string>;
}

/** Replaces each short URL in the text with its code. The scheme is optional. */
export function withCodes(text: string, bases: ShortUrlBases, domains: readonly Domain[]): string {
  return text.replaceAll(/\S+/g, (word) => codeOf(word, bases, domains) ?? word);
}

function codeOf(word: string, { publicUrl, ownHosts }: ShortUrlBases, domains: readonly Domain[]): string | undefined {
  const url = URL.parse(/^https?:\/\//i.test(word) ? word : `https://${word}`);
  if (url === null || url.pathname === '/') return undefined;
  const { host, hostname, pathname } = url;
  const domain = domains.find((one) => hostsOf(one).includes(hostname));
  const base = URL.parse(publicUrl.replace(/\/*$/, '/'));
  const isPublic = base?.host === host && pathname.startsWith(base.pathname);
  // The path of the public URL belongs to the default domain, even if another domain has the rest of its host.
  if (isPublic && base.pathname !== '/') return pathname.slice(base.pathname.length) || undefined;
  if (domain !== undefined && domain.name !== defaultDomain) return joinCode(pathname.slice(1), domain.name);
  return isPublic || domain !== undefined || ownHosts.has(host) || ownHosts.has(hostname)
    ? pathname.slice(1)
    : undefined;
}
