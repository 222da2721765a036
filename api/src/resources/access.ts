// SPDX-License-Identifier: Apache-2.0
// Operations on API keys and browser sessions.
import { fitsUtf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { roles, rolesHelp } from '@shortlink/common/people/roles.ts';
import { z } from 'zod';
import { operation } from '../operation.ts';
import { scopes } from '../permissions.ts';
import { ownerWarnings, positive, timestamp, timestampMs } from '../schemas.ts';
import { creatorId } from './links.ts';
import { grants } from './tokens.ts';

const grantsMaxBytes = 16 * 1024;

const id = z.string().regex(/^[0-9a-f]{16}$/, 'must be 16 hexadecimal digits, as shown in the list of API keys');
const role = z.enum([...roles, 'custom']).describe('`custom` means that individual grants apply.');
const name = z
  .string()
  .trim()
  .normalize()
  .refine(
    (text) => text !== '' && fitsUtf8(text, limits.tokenNameMaxBytes) && !/[\p{Cc}\p{Cs}]/u.test(text),
    `must have 1 to ${limits.tokenNameMaxBytes} bytes and no control characters`,
  )
  .meta({ maxLength: limits.tokenNameMaxBytes, description: 'The person or program. It appears in link history.' });

const requestsPerMinute = positive
  .max(limits.requestsPerMinuteMax)
  .describe('The rate limit of the key on each node. Further requests get 429.');

const application = z
  .literal(true)
  .optional()
  .describe(
    'True if the key belongs to no person, even if its creator ID is an email address. This is permanent. A key that had a person’s owner ID gets the creator ID `key:ID`.',
  );

export const newApiKey = z
  .strictObject({
    name,
    role: z.enum(roles).optional().describe(rolesHelp),
    grants: grants
      .refine((list) => fitsUtf8(JSON.stringify(list), grantsMaxBytes), `must total at most ${grantsMaxBytes} bytes`)
      .optional()
      .describe('Individual grants instead of a role, such as `read stream=news.*`.'),
    creatorId: creatorId
      .optional()
      .describe(
        'The creator of links made with this key. Defaults to the name. An email address, `person:…` or `user:ID` must select one person, who then holds the key.',
      ),
    expiresAt: timestampMs.nullish(),
    requestsPerMinute: requestsPerMinute.optional(),
    application,
  })
  .refine((key) => (key.role === undefined) !== (key.grants === undefined), {
    path: ['role'],
    error: 'or grants is required, but not both',
  })
  .meta({ id: 'NewApiKey' });

export const apiKey = z
  .object({
    id,
    name: z.string(),
    role,
    grants: z.array(z.string()).optional(),
    creatorId,
    userId: z.string().optional().describe('Set for a personal key, which has the current role of this user.'),
    holderId: z
      .string()
      .optional()
      .describe('Set for a key that was created for this user. It has at most their access, and ends with them.'),
    application,
    status: z.enum(['active', 'suspended', 'expired', 'revoked']),
    suspension: z.string().optional().describe('Why the key is suspended, and what restores it.'),
    createdAt: timestamp,
    createdBy: z.string(),
    expiresAt: timestamp.optional(),
    requestsPerMinute: requestsPerMinute.optional(),
    revokedAt: timestamp.optional(),
    lastUsedAt: timestamp.optional().describe('Updated about once an hour.'),
    managed: z
      .boolean()
      .optional()
      .describe(
        'True if a ShortLinkAPIKey declares the key. Change its settings there. The operator replaces a revoked key.',
      ),
  })
  .meta({ id: 'ApiKey' });

export const session = z
  .object({
    authentication: z
      .boolean()
      .describe('False if the node runs without authentication, so that everyone is an admin.'),
    name: z.string(),
    userId: z.string().optional().describe('Set for a person’s session or personal key.'),
    userCreatorId: creatorId.optional().describe('The `creatorId` of that user, if they have one.'),
    method: z
      .enum(['oidc', 'invitation'])
      .optional()
      .describe('How a person signed in. Absent for keys, tokens and their sessions.'),
    role,
    scope: z.enum(scopes).optional(),
    creatorId: creatorId.optional().describe('The default creator of new links.'),
    expiresAt: timestamp.optional(),
  })
  .meta({ id: 'Session' });

const byId = {
  path: '/api/v1/api-keys/{id}',
  tag: 'access',
  parameters: { id: id.describe('The key ID.') },
  errors: ['notFound'],
  access: 'admin',
} as const;

export const apiKeyOperations = {
  createApiKey: operation({
    method: 'POST',
    path: '/api/v1/api-keys',
    tag: 'access',
    summary: 'Create an API key',
    description:
      'Only this response contains the token. A retry with the same idempotency key returns the same key with an additional token. The node must have authentication enabled.',
    headers: ['idempotencyKey'],
    body: newApiKey,
    response: {
      status: 201,
      description: 'The key and its token.',
      schema: apiKey.extend({ warnings: ownerWarnings, token: z.string() }).meta({ id: 'CreatedApiKey' }),
    },
    errors: ['preconditionFailed'],
    access: 'admin',
  }),
  listApiKeys: operation({
    method: 'GET',
    path: '/api/v1/api-keys',
    tag: 'access',
    summary: 'List API keys',
    parameters: {
      limit: positive.max(1000).default(100).describe('Maximum page size.'),
      cursor: id.optional().describe('The nextCursor of the previous page.'),
    },
    response: {
      status: 200,
      description: 'A page of keys in ID order.',
      schema: z.object({ apiKeys: z.array(apiKey), nextCursor: z.string().optional() }).meta({ id: 'ApiKeyPage' }),
    },
    access: 'admin',
    allowsAuditors: true,
  }),
  getApiKey: operation({
    ...byId,
    method: 'GET',
    summary: 'Get an API key',
    response: { status: 200, description: 'The key, without its token.', schema: apiKey },
    allowsAuditors: true,
  }),
  updateApiKey: operation({
    ...byId,
    method: 'PATCH',
    summary: 'Change the expiry or rate limit of an API key',
    body: z
      .strictObject({
        expiresAt: timestampMs.nullish().describe('A past time expires the key now. Null removes the expiry.'),
        requestsPerMinute: requestsPerMinute.nullish().describe('Null removes the rate limit.'),
        application,
        takeOver: z.literal(true).optional().describe('Makes you the key’s `createdBy`, as `application` also does.'),
      })
      .meta({ id: 'ApiKeyChanges' }),
    response: { status: 200, description: 'The updated key.', schema: apiKey },
    errors: ['notFound', 'preconditionFailed'],
  }),
  revokeApiKey: operation({
    ...byId,
    method: 'DELETE',
    summary: 'Revoke an API key',
    description:
      'Permanently invalidates the key, its sessions and its signed tokens. The key stays listed for 30 days.',
    response: { status: 204, description: 'The key is revoked. Its subscriptions close within 5 s.' },
  }),
};

export const sessionOperations = {
  getSession: operation({
    method: 'GET',
    path: '/api/v1/session',
    tag: 'access',
    summary: 'Identify the caller',
    description: 'Works with any credential, not only with a session cookie.',
    response: { status: 200, description: 'The name and role of the caller.', schema: session },
    access: 'authenticated',
  }),
  createSession: operation({
    method: 'POST',
    path: '/api/v1/session',
    tag: 'access',
    summary: 'Sign in',
    description:
      'Exchanges a token for a session cookie that lasts `auth.sessionHours`, 12 by default. This request, and every request that uses the cookie, must be same-origin and send `X-Shortlink-Session: 1`.',
    body: z
      .strictObject({ token: z.string().trim().describe('An API key or a static token.') })
      .meta({ id: 'NewSession' }),
    response: {
      status: 200,
      description: 'The new session.',
      schema: session,
      headers: { 'Set-Cookie': 'The session cookie.' },
    },
    errors: ['unauthenticated', 'forbidden', 'preconditionFailed', 'unavailable'],
    access: 'public',
    isIdempotent: true,
  }),
  deleteSession: operation({
    method: 'DELETE',
    path: '/api/v1/session',
    tag: 'access',
    summary: 'Sign out',
    response: { status: 204, description: 'The session, if there was one, is deleted and its cookie is cleared.' },
    errors: ['forbidden', 'unavailable'],
    access: 'public',
  }),
};
