// SPDX-License-Identifier: Apache-2.0
// Ends a signed token before its time.
import { ServiceError } from '@shortlink/common/errors.ts';
import { tokenIdPattern } from '@shortlink/common/token-id.ts';
import type { Credentials } from '../auth/credentials.ts';
import type { TokenRevoker } from '../auth/token-revoker.ts';
import { noTokenCookie } from '../shared/token-cookie.ts';
import type { ApiRequest, ApiResponse, Route } from './route.ts';
import { tokensPath } from './tokens-route.ts';
import type { TokenIssuer } from './tokens-route.ts';

export interface DenialParts extends TokenIssuer {
  readonly revoker: TokenRevoker;
}

export function denyTokenRoute(parts: DenialParts): Route {
  return {
    method: 'DELETE',
    path: `${tokensPath}/{id}`,
    scope: 'any',
    operation: {
      id: 'denyToken',
      tag: 'tokens',
      summary: 'End a signed token now',
      description: 'For the token that it was issued for, an admin, or the token itself, whose cookie is then removed.',
      parameters: [
        {
          name: 'id',
          in: 'path',
          required: true,
          description: 'As it was given with the token.',
          schema: { type: 'string', pattern: tokenIdPattern.source },
        },
      ],
      success: { status: 204, description: 'All tokens of this id are denied. Their subscriptions end within 5 s.' },
      problems: ['forbidden', 'invalid', 'preconditionFailed'],
    },
    handle: async (request) => answerDenial(parts, request, [request.credentials]),
  };
}

/** @throws ServiceError */
export async function answerDenial(
  { authenticator, signed, revoker }: DenialParts,
  { params: [id = ''], header, isTls, timeoutMs }: Pick<ApiRequest, 'params' | 'header' | 'isTls' | 'timeoutMs'>,
  credentials: readonly Credentials[],
): Promise<ApiResponse> {
  const holders = credentials.flatMap((one) => authenticator.principalOf(one) ?? []);
  const itself = holders.find(({ signedId }) => signedId === id);
  const asker = itself ?? holders[0];
  if (asker === undefined) throw new ServiceError('unauthenticated', 'send Authorization: Bearer and a valid token');
  await revoker.deny(asker, id, timeoutMs);
  if (itself === undefined) return { status: 204 };
  return { status: 204, headers: { 'set-cookie': noTokenCookie({ header, isTls, nowMs: signed.clock.nowMs() }) } };
}
