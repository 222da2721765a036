// SPDX-License-Identifier: Apache-2.0
// Issues signed tokens, with at most the rights and the time of who asks.
import { hash, randomBytes } from 'node:crypto';
import { ServiceError } from '@shortlink/common/errors.ts';
import { formatTokenId } from '@shortlink/common/token-id.ts';
import { parseGrant } from './grants.ts';
import type { Principal, SignedTokens } from './principals.ts';
import { signedTokenMaxLength } from './signed-token.ts';

export interface TokenWish {
  readonly grants: readonly string[];
  readonly ttlSeconds: number;
}

export interface IssuedToken {
  readonly id: string;
  readonly token: string;
  readonly endsAtMs: number;
}

/** @throws ServiceError */
export function issueToken({ keys, clock }: SignedTokens, asker: Principal, wish: TokenWish): IssuedToken {
  const { grants, ttlSeconds } = wish;
  const rights = grants.map((grant, i) => {
    const right = parseGrant(grant);
    if (right !== undefined) return right;
    throw new ServiceError('invalid', `grants[${i}] is no grant, such as "watch code=hello"`, {
      field: `grants[${i}]`,
    });
  });
  if (!rights.every(asker.may)) throw new ServiceError('forbidden', 'you may not do all that these grants name');
  // The claims of a token have whole seconds.
  const endsAtMs = Math.floor(Math.min(asker.endsAtMs, clock.nowMs() + ttlSeconds * 1000) / 1000) * 1000;
  const parts = { issuer: issuerOf(asker), issuedAtMs: clock.nowMs(), endsAtMs };
  // With an id of its own, a token would outlive the denial of the one that has asked for it.
  const id = asker.signedId ?? formatTokenId(parts, randomBytes(9).toString('base64url'));
  const token = keys.sign({ id, name: asker.name, issuerId: asker.id, earlierKeys: asker.keys, grants, endsAtMs });
  if (token.length > signedTokenMaxLength)
    throw new ServiceError('tooLarge', `the token would have more than ${signedTokenMaxLength} characters: name less`, {
      field: 'grants',
    });
  return { id, token, endsAtMs };
}

/** Returns how the ids of signed tokens name this issuer. */
export function issuerOf({ id }: Pick<Principal, 'id'>): string {
  return hash('sha256', id, 'base64url').slice(0, 16);
}
