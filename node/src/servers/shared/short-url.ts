// SPDX-License-Identifier: Apache-2.0
// Builds the URL under which visitors reach a link.
import { splitCode } from '@shortlink/common/domains.ts';

/** A node has at most two bases, and parsing one for every link would be slow. */
const roots = new Map<string, string | undefined>();

/**
 * An additional domain is assumed to be served by HTTPS on the standard port, as in the console.
 * @param base the configured URL of the default domain, which is empty or `:PORT` if it is unknown
 */
export function shortUrlOf(code: string, base: string): string | undefined {
  const { path, domain } = splitCode(code);
  if (!roots.has(base)) roots.set(base, URL.parse(base)?.href.replace(/\/+$/, ''));
  const root = domain === undefined ? roots.get(base) : `https://${domain}`;
  return root && `${root}/${encodeURI(path)}`;
}

/** Like `shortUrlOf`, but completes a base of `:PORT` with the host that the client used. */
export function shortUrlFor(code: string, base: string, hostHeader = ''): string {
  const known = shortUrlOf(code, base);
  return known ?? `http://${URL.parse(`http://${hostHeader}`)?.hostname ?? 'localhost'}${base}/${encodeURI(code)}`;
}

/** Returns the parts of the default domain's short URLs that precede the code. */
export function defaultAddressOf(base: string): { readonly defaultHost?: string; readonly defaultPath?: string } {
  const url = URL.parse(base);
  if (url === null) return {};
  const defaultPath = url.pathname.replace(/\/$/, '');
  return { defaultHost: url.hostname, ...(defaultPath !== '' && { defaultPath }) };
}
