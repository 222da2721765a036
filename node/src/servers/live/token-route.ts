// SPDX-License-Identifier: Apache-2.0
// Issues signed tokens on the listener `live`, where pages of other origins may ask for the cookie that renews theirs.
import { TLSSocket } from 'node:tls';
import { ServiceError } from '@shortlink/common/errors.ts';
import { credentialsOf } from '../http/authorize.ts';
import { readJson } from '../http/body.ts';
import { answerWithToken, tokensPath } from '../http/tokens-route.ts';
import type { TokenIssuer } from '../http/tokens-route.ts';
import { mayUseCookies } from '../shared/cors.ts';
import type { LiveRequest, LiveRoute } from './live-route.ts';

interface TokenRouteOptions extends TokenIssuer {
  /** Of pages that may have cookies. */
  readonly origins: readonly string[];
}

export function tokenRoute(options: TokenRouteOptions): LiveRoute {
  return {
    owns: (path) => path === tokensPath,
    methods: ['POST'],
    handle: async (request) => serve(options, request),
    drain: () => undefined,
  };
}

async function serve(options: TokenRouteOptions, { message, response }: LiveRequest): Promise<void> {
  const { status, headers, body } = await answerWithToken(options, {
    // Only the header: a cookie must not be good for further tokens.
    credentials: credentialsOf(message, message.headers.authorization),
    header: (name) => {
      const value = message.headers[name];
      return Array.isArray(value) ? value.join(', ') : value;
    },
    isTls: message.socket instanceof TLSSocket,
    json: async () => readJson(message),
  });
  if (headers?.['set-cookie'] !== undefined && !mayUseCookies(options.origins, message.headers))
    throw new ServiceError('forbidden', 'cookies are for pages of origins that live.origins names');
  response.writeHead(status, { 'content-type': 'application/json', 'cache-control': 'no-store', ...headers });
  response.end(JSON.stringify(body));
}
