// SPDX-License-Identifier: Apache-2.0
// Finds the link that a pasted short URL names, for the console, the CLI and the node. The host must be one of the
// cluster's, because the URL of another shortener could otherwise select an unrelated link that has the same path.
import { defaultDomain, findDomain, joinCode } from './domains.ts';
import { hostNameOf } from './host-names.ts';

type ParsedUrl = Readonly<Record<'host' | 'hostname' | 'port' | 'pathname', string>>;

/** This package is compiled without the types of browsers and Node.js, which both have this class. */
declare const URL: { new (text: string): ParsedUrl; canParse(text: string): boolean };

export interface ShortUrlHosts {
  readonly domains?: Parameters<typeof findDomain>[0];
  readonly retiredHosts?: readonly { readonly host: string; readonly domain: string }[] | undefined;
  /** The base of the default domain's short URLs, which may have a path. Without a port, it matches any port. */
  readonly publicUrl: string;
  /** Further hosts of the default domain, with or without a port. */
  readonly ownHosts?: ReadonlySet<string>;
}

export function hasHttpScheme(text: string): boolean {
  return /^\s*https?:\/\//i.test(text);
}

/** Returns undefined unless the text is a short URL of the cluster. The scheme is optional, and a query is ignored. */
export function codeOfShortUrl(text: string, hosts: ShortUrlHosts): string | undefined {
  const url = urlOf(text.trim());
  const place = url && placeOf(url, hosts);
  if (place === undefined) return undefined;
  // A trailing plus sign selects the preview page.
  const path = percentDecoded(place.path).replaceAll(/^\/+|\+?\/?$/g, '');
  return path === '' || path.includes('@') ? undefined : joinCode(path, place.domain);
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

function urlOf(text: string): ParsedUrl | undefined {
  // The URL parser would take the first segment of a path for the host.
  if (text.startsWith('/')) return undefined;
  const absolute = hasHttpScheme(text) ? text : `https://${text}`;
  return URL.canParse(absolute) ? new URL(absolute) : undefined;
}

function placeOf(url: ParsedUrl, hosts: ShortUrlHosts): Record<'domain' | 'path', string> | undefined {
  const { domains, retiredHosts, publicUrl, ownHosts = new Set() } = hosts;
  const host = hostNameOf(url.hostname);
  const base = urlOf(publicUrl.replace(/\/*$/, '/'));
  const isPublic =
    base?.hostname === host && ['', url.port].includes(base.port) && url.pathname.startsWith(base.pathname);
  // The path of the public URL belongs to the default domain, even if another domain has the rest of its host.
  if (isPublic && base.pathname !== '/')
    return { domain: defaultDomain, path: url.pathname.slice(base.pathname.length) };
  const domain = findDomain(domains, host)?.name ?? retiredHosts?.find((one) => one.host === host)?.domain;
  const isKnown = domain !== undefined || isPublic || ownHosts.has(url.host) || ownHosts.has(host);
  return isKnown && host !== defaultDomain ? { domain: domain ?? defaultDomain, path: url.pathname } : undefined;
}
