// SPDX-License-Identifier: Apache-2.0
// Operations that change who controls a link: transfers and blocks.
import { z } from 'zod';
import { operation } from '../operation.ts';
import { write } from '../permissions.ts';
import { creatorId, link, linkCode, warnings } from './links.ts';

const blocking = {
  method: 'POST',
  tag: 'links',
  headers: ['idempotencyKey', 'ack'],
  body: z.strictObject({ code: linkCode }).meta({ id: 'LinkBlock' }),
  response: {
    status: 200,
    description: 'The new state.',
    schema: z
      .object({
        blocked: z.boolean(),
        warnings: warnings.describe(
          'Names the aliases or the target of a blocked link, or the ban that covers an unblocked one.',
        ),
      })
      .meta({ id: 'LinkBlockState' }),
  },
  errors: ['notFound', 'preconditionFailed'],
  access: 'admin',
} as const;

export const linkControlOperations = {
  transferLink: operation({
    method: 'POST',
    path: '/api/v1/links:transfer',
    tag: 'links',
    summary: 'Transfer a link to another owner',
    description:
      'A live or expired link keeps its clicks and history. Members and contributors can transfer between themselves and their teams.',
    headers: ['ifRevision', 'idempotencyKey', 'ack'],
    body: z
      .strictObject({
        code: linkCode,
        creatorId: creatorId.describe(
          'The new owner: a person’s email address or `user:ID`, `team:NAME`, or any other creator ID.',
        ),
        ifCreatorId: creatorId.optional().describe('Returns 404 unless the link has this owner.'),
        withAliases: z
          .boolean()
          .optional()
          .describe(
            'Unless false, also transfers the aliases that had the same owner, and names those that remain in `warnings`.',
          ),
      })
      .meta({ id: 'LinkTransfer' }),
    response: { status: 200, description: 'The link.', schema: link, headers: { ETag: 'The revision of the link.' } },
    errors: ['notFound', 'gone', 'linkBlocked'],
    access: 'api',
    permissions: () => [write('links', 'all')],
  }),
  blockLink: operation({
    ...blocking,
    path: '/api/v1/links:block',
    summary: 'Block a link',
    description:
      'Stops all redirects of a live, deleted or expired link and its aliases, and rejects changes to them until it is unblocked. Lifting a ban leaves this block, even if the ban blocked the link first.',
  }),
  unblockLink: operation({
    ...blocking,
    path: '/api/v1/links:unblock',
    summary: 'Unblock a link',
    description: 'Returns the link to its state before the block.',
  }),
};
