// SPDX-License-Identifier: Apache-2.0
// Issues a signed token that has a subset of the caller's permissions and expires no later than the caller's
// credential.
import { hash, randomBytes } from 'node:crypto';
import { ServiceError } from '@shortlink/common/errors.ts';
import { formatTokenId } from '@shortlink/common/people/token-id.ts';
import { userIdOf } from '@shortlink/common/people/user-ids.ts';
import { checkGrants, formatGrant } from './grants.ts';
import type { Principal, SignedTokens } from './principals.ts';
import { signedTokenMaxLength } from './signed-token.ts';

export interface TokenRequest {
  readonly grants: readonly string[];
  readonly ttlSeconds: number;
}

export interface IssuedToken {
  readonly id: string;
  readonly token: string;
  readonly expiresAtMs: number;
}

/** @throws ServiceError */
export function issueToken(
  { keys, clock }: SignedTokens,
  parent: Principal,
  { grants, ttlSeconds }: TokenRequest,
): IssuedToken {
  // Such a token would outlive the session, and enabling a disabled user would revive it.
  if (userIdOf(parent.id) !== undefined)
    throw new ServiceError('forbidden', 'a person’s session cannot issue signed tokens; use a personal key');
  // A signed token is checked against its issuer's own permissions, which do not include those of a selected team.
  if (parent.memberId !== undefined)
    throw new ServiceError('forbidden', 'a request that selects a team cannot issue tokens; use a key of that team');
  const excess = checkGrants(grants).find((grant) => !parent.may(grant));
  if (excess !== undefined)
    throw new ServiceError('forbidden', `the requested grant "${formatGrant(excess)}" exceeds your permissions`);
  // JWT claims have a resolution of one second.
  const expiresAtMs = Math.floor(Math.min(parent.expiresAtMs, clock.nowMs() + ttlSeconds * 1000) / 1000) * 1000;
  const parts = {
    issuer: issuerOf(parent),
    issuedAtMs: keys.idTimeMs(clock.nowMs()),
    endsAtMs: keys.idTimeMs(expiresAtMs),
  };
  // A token derived from another signed token shares that parent's ID, so that revoking the parent also revokes the
  // derived token.
  const id = parent.signedId ?? formatTokenId(parts, randomBytes(9).toString('base64url'));
  const claims = { id, name: parent.name, issuerId: parent.id, earlierKeys: parent.keys, grants, expiresAtMs };
  const token = keys.sign(claims, parent.tokenHash);
  if (token.length > signedTokenMaxLength) {
    const message = `the token would have more than ${signedTokenMaxLength} characters; request fewer or shorter grants`;
    throw new ServiceError('tooLarge', message, { field: 'grants' });
  }
  return { id, token, expiresAtMs };
}

/** Returns the short hash that identifies this issuer within the IDs of signed tokens. */
export function issuerOf({ id }: Pick<Principal, 'id'>): string {
  return hash('sha256', id, 'base64url').slice(0, 16);
}
