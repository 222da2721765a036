// SPDX-License-Identifier: Apache-2.0
// Operations on short-lived signed tokens.
import { signedTokenLimits, tokenIdPattern } from '@shortlink/common/people/token-id.ts';
import { z } from 'zod';
import { operation } from '../operation.ts';
import { boundedArray, positive, timestamp } from '../schemas.ts';

const { maxGrants, maxTtlSeconds, defaultTtlSeconds } = signedTokenLimits;

export const grants = boundedArray(z.string(), maxGrants)
  .refine((list) => list.length > 0, 'must contain at least one grant')
  .meta({ minItems: 1 });

export const newToken = z
  .strictObject({
    grants: grants.describe('For example `watch code=hello`. They must not exceed the permissions of the caller.'),
    ttlSeconds: positive
      .max(maxTtlSeconds)
      .default(defaultTtlSeconds)
      .describe('The token never outlives the credential that requested it.'),
    cookie: z.boolean().default(false).describe('Returns the token in an HttpOnly cookie for the live listener.'),
  })
  .meta({ id: 'NewToken' });

const token = z
  .object({
    id: z.string().describe('Used to revoke the token. A token requested with a signed token inherits its ID.'),
    token: z.string().optional().describe('Omitted if the token is in the cookie.'),
    expiresAt: timestamp,
    ttlSeconds: z.int().describe('Time until expiry, for clients with an inaccurate clock.'),
    warnings: z.array(z.string()).optional().describe('Grants that probably do not match what was intended.'),
  })
  .meta({ id: 'Token' });

export const tokenOperations = {
  issueToken: operation({
    method: 'POST',
    path: '/api/v1/tokens',
    tag: 'tokens',
    summary: 'Issue a signed token',
    description: 'Signed tokens are meant for browsers. Every node accepts them, and none stores them.',
    body: newToken,
    response: {
      status: 200,
      description: 'The token and its expiry.',
      schema: token,
      headers: { 'Set-Cookie': 'The token, if the request asked for a cookie.' },
    },
    errors: ['forbidden'],
    access: 'authenticated',
    isIdempotent: true,
  }),
  denyToken: operation({
    method: 'DELETE',
    path: '/api/v1/tokens/{id}',
    tag: 'tokens',
    summary: 'Revoke a signed token',
    description: 'The caller must be the issuer, an administrator, or the token itself, whose cookie is then cleared.',
    parameters: { id: z.string().meta({ pattern: tokenIdPattern.source, description: 'The token ID.' }) },
    response: {
      status: 204,
      description: 'All tokens with this ID are revoked. Their subscriptions close within 5 s.',
    },
    errors: ['forbidden', 'preconditionFailed'],
    access: 'authenticated',
  }),
};
