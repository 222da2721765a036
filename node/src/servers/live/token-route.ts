// SPDX-License-Identifier: Apache-2.0
// Issues signed tokens on the listener `live`, where pages of other origins may ask for the cookie that renews theirs.
import type { IncomingMessage } from 'node:http';
import { TLSSocket } from 'node:tls';
import { ServiceError } from '@shortlink/common/errors.ts';
import { credentialsOf } from '../http/authorize.ts';
import { readJson } from '../http/body.ts';
import { answerDenial } from '../http/deny-token-route.ts';
import type { DenialParts } from '../http/deny-token-route.ts';
import type { ApiRequest } from '../http/route.ts';
import { answerWithToken, tokensPath } from '../http/tokens-route.ts';
import type { TokenIssuer } from '../http/tokens-route.ts';
import { mayUseCookies } from '../shared/cors.ts';
import { browserCredentials } from './browser-credentials.ts';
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
    ...cookieTargetOf(message),
    json: async () => readJson(message),
  });
  if (headers?.['set-cookie'] !== undefined && !mayUseCookies(options.origins, message.headers))
    throw new ServiceError('forbidden', 'cookies are for pages of origins that live.origins names');
  response.writeHead(status, { 'content-type': 'application/json', 'cache-control': 'no-store', ...headers });
  response.end(JSON.stringify(body));
}

/** Denies a token. Here the cookie counts, so that a page can sign out with it. */
export function signOutRoute(options: TokenRouteOptions & DenialParts, timeoutMs: number): LiveRoute {
  const prefix = `${tokensPath}/`;
  return {
    owns: (path) => path.startsWith(prefix),
    methods: ['DELETE'],
    handle: async ({ message, response, path, query }) => {
      const request = { ...cookieTargetOf(message), params: [path.slice(prefix.length)], timeoutMs };
      const credentials = browserCredentials(message, query, options.origins);
      const { status, headers } = await answerDenial(options, request, credentials);
      response.writeHead(status, { ...headers }).end();
    },
    drain: () => undefined,
  };
}

function cookieTargetOf(message: IncomingMessage): Pick<ApiRequest, 'header' | 'isTls'> {
  return {
    header: (name) => {
      const value = message.headers[name];
      return Array.isArray(value) ? value.join(', ') : value;
    },
    isTls: message.socket instanceof TLSSocket,
  };
}
