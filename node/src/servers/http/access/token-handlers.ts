// SPDX-License-Identifier: Apache-2.0
// Issues and revokes signed tokens. The live listener serves the same two operations.
import type { Json, OutputOf } from '@shortlink/api/operation.ts';
import type { newToken, tokenOperations } from '@shortlink/api/resources/tokens.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { defined } from '@shortlink/common/assert.ts';
import { tokenGrantWarning } from '../../auth/grants.ts';
import { issueToken } from '../../auth/issue-token.ts';
import type { SignedTokens } from '../../auth/principals.ts';
import type { TokenRevoker } from '../../auth/token-revoker.ts';
import { requestHead } from '../../shared/public-url.ts';
import { noTokenCookie, tokenCookie } from '../../shared/token-cookie.ts';
import type { Context, Handlers } from '../request/handler.ts';

type TokenContext = Pick<Context, 'principal' | 'message' | 'setHeader'>;

export function tokenHandlers(signed: SignedTokens, revoker: TokenRevoker): Handlers<typeof tokenOperations> {
  return {
    issueToken: async ({ body }, context) => respondWithToken(signed, body, context),
    denyToken: async ({ id }, context) => revokeToken(revoker, id, context, context.options.deadlineMs),
  };
}

/** @throws ServiceError */
export function respondWithToken(
  signed: SignedTokens,
  request: Json<typeof newToken>,
  { principal, message, setHeader }: TokenContext,
): OutputOf<typeof tokenOperations.issueToken> {
  const issued = issueToken(signed, defined(principal, 'principal'), request);
  const nowMs = signed.clock.nowMs();
  if (request.cookie) setHeader('set-cookie', tokenCookie(issued, { ...requestHead(message), nowMs }));
  const warnings = request.grants.flatMap((grant) => tokenGrantWarning(grant) ?? []);
  return {
    token: request.cookie ? undefined : issued.token,
    id: issued.id,
    expiresAt: formatTimestamp(issued.expiresAtMs),
    ttlSeconds: Math.floor((issued.expiresAtMs - nowMs) / 1000),
    warnings: warnings.length === 0 ? undefined : warnings,
  };
}

/** A token that revokes itself also clears its cookie. @throws ServiceError */
export async function revokeToken(
  revoker: TokenRevoker,
  id: string,
  { principal, message, setHeader, describeChange }: TokenContext & Pick<Context, 'describeChange'>,
  deadlineMs: number,
): Promise<void> {
  await revoker.revoke(defined(principal, 'principal'), id, deadlineMs);
  describeChange(`signed:${id}`);
  if (principal?.signedId === id) setHeader('set-cookie', noTokenCookie(requestHead(message)));
}
