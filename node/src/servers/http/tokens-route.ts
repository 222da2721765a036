// SPDX-License-Identifier: Apache-2.0
// Defines the HTTP route that issues signed tokens, as JSON or as a cookie.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Authenticator } from '../auth/authenticator.ts';
import { issueToken, signedTokenLimits } from '../auth/issue-token.ts';
import type { SignedTokens } from '../auth/principals.ts';
import { tokenCookie } from '../shared/token-cookie.ts';
import { Fields } from './fields.ts';
import type { ApiRequest, ApiResponse, Route } from './route.ts';
import { formatTimestamp } from './timestamp.ts';

export const tokensPath = '/api/v1/tokens';

type TokenRequest = Pick<ApiRequest, 'credentials' | 'header' | 'isTls' | 'json'>;

export interface TokenIssuer {
  readonly authenticator: Authenticator;
  readonly signed: SignedTokens;
}

export function tokensRoute(issuer: TokenIssuer): Route {
  return {
    method: 'POST',
    path: tokensPath,
    scope: 'any',
    operation: {
      id: 'issueToken',
      tag: 'tokens',
      summary: 'Get a token that ends by itself, for a browser',
      description: 'Every node takes it. It has at most the rights and the time of the token that asks.',
      request: 'NewToken',
      success: {
        status: 200,
        description: 'The token, or when the one in the cookie ends.',
        schema: 'Token',
        headers: { 'Set-Cookie': 'The token, when the request asks for a cookie.' },
      },
      problems: ['forbidden', 'invalid', 'tooLarge', 'unsupportedMediaType'],
    },
    handle: async (request) => answerWithToken(issuer, request),
  };
}

/** @throws ServiceError */
export async function answerWithToken(
  { authenticator, signed }: TokenIssuer,
  request: TokenRequest,
): Promise<ApiResponse> {
  const asker = authenticator.principalOf(request.credentials);
  if (asker === undefined) throw new ServiceError('unauthenticated', 'send Authorization: Bearer and a valid token');
  const fields = new Fields(await request.json(), ['grants', 'ttlSeconds', 'cookie']);
  const grants = fields.array('grants').map((grant) => (typeof grant === 'string' ? grant : ''));
  const issued = issueToken(signed, asker, {
    grants,
    ttlSeconds: fields.optionalInteger('ttlSeconds') ?? signedTokenLimits.defaultTtlSeconds,
  });
  const nowMs = signed.clock.nowMs();
  const about = {
    id: issued.id,
    expiresAt: formatTimestamp(issued.endsAtMs),
    ttlSeconds: Math.floor((issued.endsAtMs - nowMs) / 1000),
  };
  if (fields.optionalBoolean('cookie') !== true) return { status: 200, body: { token: issued.token, ...about } };
  const cookie = tokenCookie(issued, { header: request.header, isTls: request.isTls, nowMs });
  return { status: 200, headers: { 'set-cookie': cookie }, body: about };
}
