// SPDX-License-Identifier: Apache-2.0
// The session cookie and its CSRF protection. SameSite is not enough, because other ports and sibling subdomains count
// as the same site. The cookie is therefore accepted only with a custom header, which forms and images cannot send, and
// only from the API's own origin, even if CORS allows others.
import type { IncomingHttpHeaders } from 'node:http';
import { ServiceError } from '@shortlink/common/errors.ts';
import { mayUseCookies } from '../../shared/cors.ts';
import { requestHead } from '../../shared/public-url.ts';
import { isSecure, readCookie } from '../../shared/token-cookie.ts';
import type { RequestMessage } from '../request/handler.ts';

const cookieName = 'shortlink-session';

function mayUseSession(headers: IncomingHttpHeaders): boolean {
  return headers['x-shortlink-session'] !== undefined && mayUseCookies([], headers);
}

export function sessionTokenOf(headers: IncomingHttpHeaders): string | undefined {
  return mayUseSession(headers) ? readCookie(headers, cookieName) : undefined;
}

/**
 * Returns the `Set-Cookie` value for a session. It omits the Path attribute, so that browsers scope the cookie to
 * PREFIX/api/v1, where PREFIX is any path prefix that a proxy adds.
 */
export function sessionCookie(token: string, maxAgeMs: number, message: RequestMessage, isHttps = false): string {
  const secure = isHttps || isSecure(requestHead(message)) ? '; Secure' : '';
  return `${cookieName}=${token}; Max-Age=${maxAgeMs / 1000}; HttpOnly; SameSite=Strict${secure}`;
}

export function requireSameOrigin({ headers }: RequestMessage): void {
  if (mayUseSession(headers)) return;
  throw new ServiceError(
    'forbidden',
    'session requests must be same-origin and send "X-Shortlink-Session: 1"; a proxy must preserve the Host header',
  );
}
