// SPDX-License-Identifier: Apache-2.0
// Finds the tokens of a request to the listener `live`: browsers cannot give an `EventSource` a header.
import type { IncomingMessage } from 'node:http';
import type { Permission } from '@shortlink/api/permissions.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Caller } from '../../services/shared/dependencies.ts';
import type { Authenticator } from '../auth/authenticator.ts';
import type { Credentials } from '../auth/credentials.ts';
import { credentialsOf } from '../http/request-credentials.ts';
import { mayUseCookies } from '../shared/cors.ts';
import { tokenOfCookie } from '../shared/token-cookie.ts';

/** The token was good, and the client may have a new one soon. */
export class EndedToken extends ServiceError {}

/** The token of the header, or else those of the query and of the cookie: an `EventSource` keeps its first query for ever. */
export function browserCredentials(
  message: IncomingMessage,
  query: string,
  origins: readonly string[],
): readonly Credentials[] {
  const { headers } = message;
  if (headers.authorization !== undefined) return [credentialsOf(message, headers.authorization)];
  const cookie = mayUseCookies(origins, headers) ? tokenOfCookie(headers) : undefined;
  const tokens = [new URLSearchParams(query).get('access_token') ?? undefined, cookie];
  const given = tokens.filter((token) => token !== undefined);
  if (given.length === 0) return [credentialsOf(message, undefined)];
  return given.map((token) => credentialsOf(message, `Bearer ${token}`));
}

/** Returns the client by the token that is for all of this. @throws ServiceError when none is */
export function checkAny(
  authenticator: Authenticator,
  credentials: readonly Credentials[],
  wanted: readonly Permission[],
): Caller {
  const results = credentials.map((one) => authenticator.authorize(one, wanted));
  const granted = results.find(({ kind }) => kind === 'granted');
  if (granted?.kind === 'granted') return granted.actor;
  if (results.some((result) => result.kind === 'unauthenticated' && result.hasEnded === true))
    throw new EndedToken('unauthenticated', 'the token has ended');
  if (results.some(({ kind }) => kind === 'forbidden'))
    throw new ServiceError('forbidden', 'the token is not for this');
  throw new ServiceError('unauthenticated', 'send Authorization: Bearer and a valid token');
}
