// SPDX-License-Identifier: Apache-2.0
// Issues and revokes signed tokens on the live listener, where cross-origin pages can obtain and renew their cookie.
import { ServiceError } from '@shortlink/common/errors.ts';
import { callWithin } from '../../ports/deadline.ts';
import type { EventService } from '../../services/admin/audit-log/events.ts';
import type { Authenticator } from '../auth/authenticator.ts';
import { missingToken } from '../auth/authorization.ts';
import type { SignedTokens } from '../auth/principals.ts';
import type { TokenRevoker } from '../auth/token-revoker.ts';
import { respondWithToken, revokeToken } from '../http/access/token-handlers.ts';
import { audited } from '../http/request/audited-requests.ts';
import { readJsonBody } from '../http/request/body.ts';
import { credentialsOf } from '../http/request/request-credentials.ts';
import { mayUseCookies } from '../shared/cors.ts';
import { checkParameterNames } from '../shared/parameter-names.ts';
import { browserCredentials } from './browser-credentials.ts';
import type { LiveRequest, LiveRoute } from './live-route.ts';

interface TokenRouteOptions {
  readonly authenticator: Authenticator;
  readonly signed: SignedTokens;
  /** Origins whose pages may use cookies. */
  readonly origins: readonly string[];
}

interface SignOutRouteOptions extends TokenRouteOptions {
  readonly revoker: TokenRevoker;
  readonly events: EventService;
}

const tokensPath = '/api/v1/tokens';

export function tokenRoute(options: TokenRouteOptions): LiveRoute {
  return {
    name: tokensPath,
    owns: (path) => path === tokensPath,
    methods: ['POST'],
    handle: async (request) => serve(options, request),
    drain: () => undefined,
  };
}

async function serve(
  { authenticator, signed, origins }: TokenRouteOptions,
  { message, body: source, response, query }: LiveRequest,
): Promise<void> {
  // Accept only the Authorization header, so that a cookie cannot be exchanged for a token that scripts can read.
  const principal = authenticator.principalOf(credentialsOf(message, message.headers.authorization));
  if (principal === undefined) throw missingToken();
  checkParameterNames(new URLSearchParams(query), []);
  const { value } = await readJsonBody(source);
  // Loaded on first use, because nothing else in this thread needs Zod.
  const { newToken } = await import('@shortlink/api/resources/tokens.ts');
  const { validate } = await import('@shortlink/api/validate.ts');
  const request = validate(newToken, value);
  if (request.cookie && !mayUseCookies(origins, message.headers))
    throw new ServiceError('forbidden', 'this origin may not use cookies; add it to live.origins');
  const body = respondWithToken(signed, request, { principal, message, setHeader: response.setHeader.bind(response) });
  response.writeHead(200, { 'content-type': 'application/json' });
  response.end(JSON.stringify(body));
}

/** Revokes a token. This route accepts the cookie, so that a page can sign out. */
export function signOutRoute(
  { authenticator, origins, revoker, events, signed }: SignOutRouteOptions,
  timeoutMs: number,
): LiveRoute {
  const prefix = `${tokensPath}/`;
  const operation = { method: 'DELETE', path: `${prefix}{id}` } as const;
  return {
    name: prefix,
    owns: (path) => path.startsWith(prefix),
    methods: ['DELETE'],
    handle: async ({ message, response, path, query }) => {
      checkParameterNames(new URLSearchParams(query), ['access_token']);
      const id = path.slice(prefix.length);
      const principals = browserCredentials(message, query, origins).flatMap(
        (one) => authenticator.principalOf(one) ?? [],
      );
      const principal = principals.find(({ signedId }) => signedId === id) ?? principals[0];
      if (principal === undefined) throw missingToken();
      const request = { principal, message, setHeader: response.setHeader.bind(response) };
      await audited(events, { operation, path, principal: () => principal }, async (describeChange) =>
        revokeToken(revoker, id, { ...request, describeChange }, callWithin(signed.clock, timeoutMs).deadlineMs),
      );
      response.writeHead(204).end();
    },
    drain: () => undefined,
  };
}
