// SPDX-License-Identifier: Apache-2.0
// Recognizes destinations under a public URL with a path, such as https://example.org/go. They are short URLs and can
// form a redirect loop, whereas the rest of that host is an ordinary website. A former host of the default
// domain can be either, depending on its DNS record.
import { hostNameOf } from '@shortlink/common/links/host-names.ts';

export interface OwnPath {
  /** The host and the path, such as `example.org/go/`. */
  readonly prefix: string;
  /** The option `links.rejectOwnPath`. Without it, such a destination only gets a warning. */
  readonly isRejected: boolean;
}

/** Returns undefined unless the public URL has a path. */
export function ownPathOf(publicUrl: string, isRejected: boolean): OwnPath | undefined {
  const url = URL.parse(publicUrl);
  return url === null || url.pathname === '/' ? undefined : { prefix: routeOf(url), isRejected };
}

export function isUnder({ prefix }: OwnPath, destination: string): boolean {
  const url = URL.parse(destination);
  return url !== null && /^https?:$/.test(url.protocol) && routeOf(url).startsWith(prefix);
}

/** Destinations that are accepted, although they may be short URLs. */
export interface DoubtfulDestinations {
  readonly ownPath?: OwnPath | undefined;
  /** The former hosts of the default domain. */
  readonly formerHosts?: ReadonlySet<string> | undefined;
}

export function loopWarnings(
  { ownPath, formerHosts }: DoubtfulDestinations,
  destinations: readonly (string | undefined)[],
): string[] {
  const urls = destinations.filter((url) => url !== undefined);
  const warnings: string[] = [];
  if (ownPath !== undefined && urls.some((url) => isUnder(ownPath, url)))
    warnings.push(`a destination under ${ownPath.prefix} is itself a short URL, and can form a redirect loop`);
  for (const host of formerHosts ?? []) {
    // Stored URLs are normalized, so the substring test saves parsing almost all of them.
    if (urls.some((url) => url.includes(host) && hostNameOf(URL.parse(url)?.hostname ?? '') === host))
      warnings.push(
        `${host} is a former host of this service; if its DNS record still points here, the destination is a short URL, and can form a redirect loop`,
      );
  }
  return warnings;
}

/** Proxies redirect HTTP to HTTPS, and may decode the path and merge its slashes before they choose a route. */
function routeOf({ hostname, port, pathname }: URL): string {
  const path = `${pathname}/`.replaceAll(/%[2-7][\da-f]/gi, (escape) => decodeURIComponent(escape));
  return `${hostNameOf(hostname)}${port && `:${port}`}${path.replaceAll(/\/+/g, '/')}`;
}
