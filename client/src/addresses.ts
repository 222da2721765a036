// SPDX-License-Identifier: Apache-2.0
// Validates the base URLs passed to `connect` and those that nodes advertise.
import { UsageError } from './errors.ts';

export const watchPath = '/api/v1/watch';

/** Returns an absolute URL without a trailing slash. In a browser, the address may be relative to the page. */
export function baseUrl(address: string): string {
  const url = parse(address.trim());
  if (url !== undefined && (url.username !== '' || url.password !== ''))
    throw new UsageError(`connect: the URL for ${url.host} must not contain credentials; use the token option`);
  if (url === undefined || !/^https?:\/\/[^?#]*$/.test(url.href))
    throw new UsageError(`connect: "${address}" is not a base URL; use http(s)://host[:port][/prefix]`);
  return url.href.replace(/\/+$/, '');
}

function parse(address: string): URL | undefined {
  const page = globalThis as { document?: { baseURI: string }; location?: { href: string } };
  // "127.0.0.1:7500" would be a valid relative path.
  const base =
    address.includes(':') && !address.startsWith('/') ? undefined : (page.document?.baseURI ?? page.location?.href);
  try {
    return new URL(address === '' ? '/' : address, base);
  } catch {
    return undefined;
  }
}

/** Returns the base URL for watches and streams, given the `Location` of a node's redirect for `watchPath`. */
export function liveUrl(node: string, location: string): string {
  const { origin, pathname, protocol } = new URL(location, `${node}${watchPath}`);
  if (node.startsWith('https:') && protocol !== 'https:')
    throw new UsageError(
      `${node} redirects watches and streams to ${origin}, which is not encrypted; route ${watchPath} and /streams/ to the live port in your proxy, or pass connect({ nodes, live })`,
    );
  if (!pathname.endsWith(watchPath))
    throw new UsageError(
      `${node}${watchPath} redirects to ${origin}${pathname}, which is not a Shortlink node; check the URL`,
    );
  return origin + pathname.slice(0, -watchPath.length);
}
