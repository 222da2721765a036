// SPDX-License-Identifier: Apache-2.0
// Decides which web pages of other origins may read answers (CORS, the Fetch standard).
import type { IncomingHttpHeaders } from 'node:http';

/** How long browsers may remember the answer to a preflight request. */
const preflightMaxAgeSeconds = 7200;

/** `origins`: as the option live.origins has them. Credentials, that is cookies, are only for origins that it names. */
export function corsHeaders(
  origins: readonly string[],
  { origin }: IncomingHttpHeaders,
): Readonly<Record<string, string>> {
  const isForAll = origins.includes('*');
  // Caches must not give the answer for one origin to another one.
  const vary = origins.some((one) => one !== '*') ? { vary: 'Origin' } : {};
  if (origin !== undefined && isNamed(origins, origin))
    return { ...vary, 'access-control-allow-origin': origin, 'access-control-allow-credentials': 'true' };
  return isForAll ? { ...vary, 'access-control-allow-origin': '*' } : vary;
}

/**
 * For the HTTP API, which is for named origins alone; undefined for every other client. It has no cookies.
 */
export function apiCorsHeaders(
  origins: readonly string[],
  { origin }: IncomingHttpHeaders,
): Readonly<Record<string, string>> | undefined {
  if (origin === undefined || !isNamed(origins, origin)) return undefined;
  const exposed = 'age, etag, location, retry-after';
  return { vary: 'Origin', 'access-control-allow-origin': origin, 'access-control-expose-headers': exposed };
}

function isNamed(origins: readonly string[], origin: string): boolean {
  return origin !== '*' && origins.includes(origin);
}

/** Returns the origins that count where every client may do everything: those that are named, and pages of this machine. */
export function originsWithoutTokens(
  origins: readonly string[],
  { headers: { origin = '' } }: { readonly headers: IncomingHttpHeaders },
): readonly string[] {
  const isLocal = /^https?:\/\/(?:localhost|127\.\d+\.\d+\.\d+|\[::1\])(?::\d+)?$/.test(origin);
  return isLocal ? origins : origins.filter((one) => one !== '*');
}

/** The further headers of the answer to a preflight request. */
export function preflightHeaders(
  methods: readonly string[],
  headers: IncomingHttpHeaders,
): Readonly<Record<string, string>> {
  const asked = headers['access-control-request-headers'];
  return {
    'access-control-allow-methods': methods.join(', '),
    ...(asked === undefined ? {} : { 'access-control-allow-headers': asked }),
    'access-control-max-age': String(preflightMaxAgeSeconds),
  };
}

/** Whether the request may use cookies: pages that are neither named nor of this host must not, whatever the browser sends with theirs. */
export function mayUseCookies(origins: readonly string[], headers: IncomingHttpHeaders): boolean {
  const { origin, 'sec-fetch-site': site } = headers;
  // Pages of this host, clients that are no browser, and images or scripts in pages of others.
  if (origin === undefined) return site !== 'cross-site' && site !== 'same-site';
  return isNamed(origins, origin) || !isFromOtherHost(headers);
}

/** Whether a web page of another host or port has sent the request. */
export function isFromOtherHost({ origin, host }: IncomingHttpHeaders): boolean {
  return origin !== undefined && URL.parse(origin)?.host !== host;
}
