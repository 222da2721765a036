// SPDX-License-Identifier: Apache-2.0
// Operations on bans of destination hosts and owners.
import { z } from 'zod';
import { operation } from '../operation.ts';
import { cursor, natural, ownerWarnings } from '../schemas.ts';
import { linkCode, warnings } from './links.ts';
import { remainingAccess } from './people.ts';

const fields = {
  kind: z.enum(['host', 'owner']).describe('What is banned: a destination host, or the owner of links.'),
  value: z
    .string()
    .max(8192)
    .describe(
      'A host, a pattern such as `*.example.com`, or the name of an owner. A person’s address or ID stands for all of their creator IDs.',
    ),
};
const ban = z
  .object({
    ...fields,
    stopsLinks: z
      .boolean()
      .optional()
      .describe('True if the links that match do not redirect, even if they are not blocked.'),
    alsoBanned: z
      .array(z.string())
      .optional()
      .describe('The person’s other creator IDs. Like the next fields, only in the response to a ban.'),
    remainingAccess,
    warnings: ownerWarnings,
  })
  .meta({ id: 'Ban' });
const matchingLinks = z
  .array(
    z
      .object({ code: linkCode, url: z.string().describe('The destination that matches.') })
      .meta({ id: 'MatchingLink' }),
  )
  .optional();
const byValue = { path: '/api/v1/bans/{kind}/{value}', tag: 'links', parameters: fields, access: 'admin' } as const;

export const banOperations = {
  listBans: operation({
    method: 'GET',
    path: '/api/v1/bans',
    tag: 'links',
    summary: 'List bans',
    response: {
      status: 200,
      description: 'The bans, oldest first.',
      schema: z.object({ bans: z.array(ban) }).meta({ id: 'BanList' }),
    },
    access: 'admin',
    allowsAuditors: true,
  }),
  putBan: operation({
    ...byValue,
    method: 'PUT',
    summary: 'Ban a destination host or an owner',
    description:
      'Within about a second, every node rejects matching writes and, from feature level 13, stops redirecting the links that match. `links:blockMatching` then blocks them. A domain’s `rootUrl` and `notFoundUrl` are ignored while their host is banned.',
    parameters: {
      ...fields,
      keepLinks: z
        .boolean()
        .optional()
        .describe('Only reject writes, and let existing links redirect. This also changes an existing ban.'),
    },
    response: { status: 200, description: 'The ban, with its host in canonical form.', schema: ban },
    errors: ['conflict', 'preconditionFailed'],
  }),
  deleteBan: operation({
    ...byValue,
    method: 'DELETE',
    summary: 'Lift a ban',
    response: {
      status: 204,
      description: 'The ban was lifted. Blocked links stay blocked, and the others redirect again.',
    },
    errors: ['notFound'],
  }),
  blockMatchingLinks: operation({
    method: 'POST',
    path: '/api/v1/links:blockMatching',
    tag: 'links',
    summary: 'Block or unblock the links of an owner or a destination host',
    description:
      'Scans some of the live, expired and deleted links. Repeat the request with `nextCursor` until that is absent. A URL stands for its whole host, so use `dryRun` first. Unblocking skips links that were blocked individually, and those that a ban or a host list rejects.',
    body: z
      .strictObject({
        ...fields,
        blocked: z.boolean().optional().describe('False unblocks. The default is true.'),
        dryRun: z.boolean().optional().describe('Report the links without changing them.'),
        asIfLifted: z
          .boolean()
          .optional()
          .describe('With `dryRun`, reports what unblocking would do once this ban is lifted.'),
        includeUnconfirmed: z
          .boolean()
          .optional()
          .describe('Also unblock the links in `unconfirmed`. The default is false.'),
        cursor,
      })
      .meta({ id: 'MatchingLinks' }),
    response: {
      status: 200,
      description: 'The links that this request changed.',
      schema: z
        .object({
          value: z.string().optional().describe('The creator ID, or the host in canonical form.'),
          codes: z.array(linkCode),
          examples: matchingLinks.describe('The first five links of `codes`.'),
          unconfirmed: matchingLinks.describe(
            'When unblocking, the links whose block has no recorded cause, was imported, or was caused by another ban that has been lifted.',
          ),
          warnings: warnings.describe('Names the aliases of the links that are blocked.'),
          kept: natural
            .optional()
            .describe(
              'When unblocking, the number of links that stay blocked individually, or because of a ban or a host list.',
            ),
          domains: z
            .array(z.string())
            .optional()
            .describe(
              'The domains whose `rootUrl` or `notFoundUrl` is on the host, if any. The request does not change them.',
            ),
          nextCursor: z.string().optional(),
        })
        .meta({ id: 'BlockedLinks' }),
    },
    errors: ['preconditionFailed'],
    access: 'admin',
  }),
};
