// SPDX-License-Identifier: Apache-2.0
// Gives browsers a token as a cookie, and reads it from their requests.
import type { IncomingHttpHeaders } from 'node:http';
import type { IssuedToken } from '../auth/issue-token.ts';
import { rememberedMs } from '../auth/principals.ts';

const cookieName = 'shortlink-token';

export interface CookieTarget {
  /** Of the request that asks for the cookie. */
  readonly header: (name: 'origin' | 'sec-fetch-site') => string | undefined;
  readonly isTls: boolean;
  readonly nowMs: number;
}

/** Returns the value of the header `Set-Cookie`. */
export function tokenCookie(
  { token, endsAtMs }: Omit<IssuedToken, 'id'>,
  { header, isTls, nowMs }: CookieTarget,
): string {
  // Where a proxy speaks TLS for the node, a page over TLS shows it: browsers let such pages ask no other servers.
  const isSecure = isTls || header('origin')?.startsWith('https:') === true;
  // Browsers send cookies without this to other sites of the same owner only.
  const isForOtherSite = isSecure && header('sec-fetch-site') === 'cross-site';
  // Browsers go on sending a token that has ended, so that pages are told to come back instead of being refused for good.
  const keptMs = endsAtMs + rememberedMs - nowMs;
  return [
    `${cookieName}=${token}`,
    'Path=/',
    `Max-Age=${Math.max(0, Math.floor(keptMs / 1000))}`,
    'HttpOnly',
    ...(isSecure ? ['Secure'] : []),
    ...(isForOtherSite ? ['SameSite=None', 'Partitioned'] : ['SameSite=Strict']),
  ].join('; ');
}

/** Returns the value of a header `Set-Cookie` that removes the cookie. */
export function noTokenCookie(target: CookieTarget): string {
  return tokenCookie({ token: '', endsAtMs: -rememberedMs }, target);
}

export function tokenOfCookie({ cookie = '' }: IncomingHttpHeaders): string | undefined {
  const pairs = cookie.split(';').map((pair) => pair.trim());
  return pairs.find((pair) => pair.startsWith(`${cookieName}=`))?.slice(cookieName.length + 1);
}
