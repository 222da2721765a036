// SPDX-License-Identifier: Apache-2.0
// Refuses HTTP requests whose client lacks the scope, and the grants, that they need.
import type { IncomingMessage } from 'node:http';
import { TLSSocket } from 'node:tls';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Caller } from '../../services/shared/dependencies.ts';
import type { Authenticator } from '../auth/authenticator.ts';
import type { Credentials } from '../auth/credentials.ts';
import { isFromOtherHost } from '../shared/cors.ts';
import type { Route, UnnamedRequest } from './route.ts';

/** Returns the client; undefined where no token is needed. @throws ServiceError unauthenticated or forbidden */
export async function authorize(
  authenticator: Authenticator,
  { scope, rights }: Pick<Route, 'scope' | 'rights'>,
  request: UnnamedRequest,
): Promise<Caller | undefined> {
  if (scope === undefined || scope === 'any') return undefined;
  const result = authenticator.authenticate(request.credentials, scope);
  if (result.kind === 'granted') return result.actor;
  if (result.kind === 'unauthenticated')
    throw new ServiceError('unauthenticated', 'send Authorization: Bearer and a valid token');
  if (rights === undefined) throw new ServiceError('forbidden', `a token of scope ${scope} is needed`);
  const wanted = await rights(request);
  const limited = wanted === undefined ? undefined : authenticator.authorize(request.credentials, wanted);
  if (limited?.kind !== 'granted') throw new ServiceError('forbidden', 'the token is not for this');
  return limited.actor;
}

/** `allowsPages`: CORS may let a page of another host send this request. */
export function credentialsOf(
  { socket, headers }: Pick<IncomingMessage, 'socket' | 'headers'>,
  authorization: string | undefined,
  allowsPages = true,
): Credentials {
  // Chromium shows its client certificate for every page, also where CORS allows no credentials.
  const isPage = allowsPages && isFromOtherHost(headers);
  return { authorization, hasClientCertificate: !isPage && socket instanceof TLSSocket && socket.authorized };
}
