// SPDX-License-Identifier: Apache-2.0
// Finds and checks the tokens of a request to the live listener. An EventSource cannot set headers, so a token may also
// arrive in the query or in a cookie.
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Permission } from '@shortlink/api/permissions.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Caller } from '../../services/shared/dependencies.ts';
import { errorOfRejection, keepLoaded } from '../auth/authenticator.ts';
import type { Authenticator } from '../auth/authenticator.ts';
import { bearerTokenOf } from '../auth/credentials.ts';
import type { Credentials } from '../auth/credentials.ts';
import { credentialsOf } from '../http/request/request-credentials.ts';
import { mayUseCookies } from '../shared/cors.ts';
import { tokenOfCookie } from '../shared/token-cookie.ts';

/**
 * An authentication error after which an EventSource should retry, because the page might renew its token, or the node
 * might regain the ability to verify the API key.
 */
export class TemporaryAuthError extends ServiceError {}

/**
 * Returns the request's credentials. If the Authorization header has no bearer token, returns both the token in the
 * query and the token in the cookie. An EventSource reconnects with its original URL, so a renewed token can arrive
 * only in the cookie.
 */
export function browserCredentials(
  message: IncomingMessage,
  query: string,
  origins: readonly string[],
): readonly Credentials[] {
  const { headers } = message;
  if (bearerTokenOf(headers.authorization) !== undefined) return [credentialsOf(message, headers.authorization)];
  const cookie = mayUseCookies(origins, headers) ? tokenOfCookie(headers) : undefined;
  const tokens = [new URLSearchParams(query).get('access_token') ?? undefined, cookie];
  const given = tokens.filter((token) => token !== undefined);
  if (given.length === 0) return [credentialsOf(message, undefined)];
  return given.map((token) => credentialsOf(message, `Bearer ${token}`));
}

/** Loads the API keys behind the credentials, and keeps them current until the response closes. @throws ServiceError */
export async function loadWhileOpen(
  authenticator: Authenticator,
  credentials: readonly Credentials[],
  response: ServerResponse,
): Promise<void> {
  for (const one of credentials) {
    const loading = authenticator.load(one);
    if (loading === undefined) continue;
    await loading.catch((error: unknown) => {
      throw error instanceof ServiceError ? new TemporaryAuthError(error.kind, error.message) : error;
    });
    if (!response.destroyed)
      response.once(
        'close',
        keepLoaded(authenticator, one, () => response.destroy()),
      );
  }
}

/**
 * Returns the caller identified by the first credential that has all the required permissions. @throws ServiceError if
 * no credential has them all
 */
export function checkAny(
  authenticator: Authenticator,
  credentials: readonly Credentials[],
  required: readonly Permission[],
): Caller {
  const results = credentials.map((one) => authenticator.authorize(one, required));
  const granted = results.find((result) => result.kind === 'granted');
  if (granted !== undefined) return granted.actor;
  if (results.some((result) => result.kind === 'unauthenticated' && result.isExpired === true))
    throw new TemporaryAuthError('unauthenticated', 'the token has expired');
  throw errorOfRejection(results.find((result) => result.kind === 'forbidden') ?? { kind: 'unauthenticated' });
}

/**
 * Counts the request against the rate limit of every credential, because any of them may be the one that authorizes the
 * request. @throws ServiceError rateLimited
 */
export function chargeAll(authenticator: Authenticator, credentials: readonly Credentials[]): void {
  for (const one of credentials) {
    const excess = authenticator.charge(one);
    if (excess !== undefined)
      throw new TemporaryAuthError(excess.kind, excess.message, { retryAfterMs: excess.retryAfterMs });
  }
}
