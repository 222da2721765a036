// SPDX-License-Identifier: Apache-2.0
// Defines the JSON Schemas of signed tokens in the HTTP API.
import { signedTokenLimits } from '../../auth/issue-token.ts';
import { list, object, timestamp } from './schema-parts.ts';

const grant = { type: 'string', description: 'Such as watch code=hello or read stream=news.*' } as const;

export const tokenSchemas = {
  NewToken: object(
    {
      grants: { ...list(grant, signedTokenLimits.maxGrants), minItems: 1, description: 'At most what the asker may.' },
      ttlSeconds: {
        type: 'integer',
        minimum: 1,
        maximum: signedTokenLimits.maxTtlSeconds,
        default: signedTokenLimits.defaultTtlSeconds,
        description: 'A token that was issued for a signed one ends with it at the latest.',
      },
      cookie: {
        type: 'boolean',
        default: false,
        description: 'Give the token as a cookie that scripts cannot read. The listener live takes it.',
      },
    },
    ['grants'],
  ),
  Token: object(
    {
      id: {
        type: 'string',
        description: 'By which it is denied. A token that a signed one asks for has the id of that one.',
      },
      token: { type: 'string', description: 'Missing when it is in the cookie.' },
      expiresAt: timestamp,
      ttlSeconds: { type: 'integer', description: 'Time until then, for clients whose clock is wrong.' },
    },
    ['id', 'expiresAt', 'ttlSeconds'],
  ),
} as const;
