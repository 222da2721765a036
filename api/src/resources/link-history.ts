// SPDX-License-Identifier: Apache-2.0
// Operations on the history of links and on the trash.
import { limits } from '@shortlink/common/limits.ts';
import { z } from 'zod';
import { operation } from '../operation.ts';
import { read, write } from '../permissions.ts';
import { cursor, natural, pageLimit, revision, timestamp } from '../schemas.ts';
import { link, linkCode, warnings } from './links.ts';

const actor = z.string().optional().describe('The name of the token that made the change, if it was recorded.');

export const keptUntil = timestamp
  .optional()
  .describe('When the deleted or expired link is discarded. Omitted if it is kept indefinitely.');

const linkVersion = z
  .object({
    revision: revision.describe('An expiry can have the same revision as the version before it.'),
    at: timestamp,
    action: z.enum(['created', 'updated', 'deleted', 'expired', 'restored']),
    actor,
    changed: z.array(z.string()).describe('The fields that differ from the previous version.'),
    link,
  })
  .meta({ id: 'LinkVersion', description: 'A change and the resulting link. A removal shows the last live state.' });

const trashedLink = link
  .extend({ removedAt: timestamp, reason: z.enum(['deleted', 'expired']), removedBy: actor, keptUntil })
  .meta({ id: 'TrashedLink' });

const copies = {
  objectStoreUntil: timestamp
    .optional()
    .describe('When the data is erased from the object store. Omitted if there is none.'),
  backupsUntil: timestamp
    .optional()
    .describe('When the last backup with the data expires, provided that there is a newer one.'),
  otherCopies: z
    .array(z.string())
    .optional()
    .describe('Describes the copies that these dates do not cover, such as those from before a restore.'),
};

/** `code` and `creatorId` grants, which web pages often hold, must not reveal or restore what was removed. */
export const linkHistoryOperations = {
  linkHistory: operation({
    method: 'GET',
    path: '/api/v1/links:history',
    tag: 'links',
    summary: 'List the versions of a link',
    description: 'Also works for a deleted or expired link, for as long as it is kept.',
    parameters: { code: z.string().describe('The short code.') },
    headers: ['consistency'],
    response: {
      status: 200,
      description: `Up to ${limits.historyMaxVersions} versions, newest first.`,
      schema: z.object({ versions: z.array(linkVersion), keptUntil }).meta({ id: 'LinkHistory' }),
    },
    errors: ['notFound', 'gone', 'preconditionFailed'],
    access: 'api',
    permissions: () => [read('links', 'all')],
  }),
  restoreLink: operation({
    method: 'POST',
    path: '/api/v1/links:restore',
    tag: 'links',
    summary: 'Restore a deleted link or an earlier version',
    description: 'The link keeps its code, creator and creation time. An expiry in the past is not restored.',
    headers: ['ifRevision', 'idempotencyKey', 'ack'],
    body: z
      .strictObject({
        code: linkCode,
        revision: natural.optional().describe('The version to restore. By default, the last change is undone.'),
        ifRevision: natural.optional().describe('Overrides If-Match. 0 requires that the link is deleted or expired.'),
      })
      .meta({ id: 'LinkRestore' }),
    response: {
      status: 200,
      description: 'The restored link.',
      schema: link,
      headers: { ETag: 'The revision of the link.' },
    },
    errors: ['notFound', 'gone'],
    access: 'api',
    permissions: () => [write('links', 'all')],
  }),
  resetClicks: operation({
    method: 'POST',
    path: '/api/v1/clicks:reset',
    tag: 'links',
    summary: 'Reset the clicks of a link',
    description:
      'Permanently erases the statistics and the imported total of a live or expired link. Later visits count again. The totals of its owner and of the cluster keep the counted clicks, and used visits still count towards `maxVisits`.',
    headers: ['ifRevision', 'idempotencyKey', 'ack'],
    body: z.strictObject({ code: linkCode }).meta({ id: 'ClickReset' }),
    response: { status: 200, description: 'The link.', schema: link, headers: { ETag: 'The revision of the link.' } },
    errors: ['notFound', 'gone', 'linkBlocked'],
    access: 'api',
    permissions: () => [write('links', 'all')],
  }),
  purgeLink: operation({
    method: 'POST',
    path: '/api/v1/links:purge',
    tag: 'links',
    summary: 'Permanently erase a link',
    description:
      'Erases a live, deleted or expired link with its history and clicks. Only its code remains. The request is safe to repeat.',
    isIdempotent: true,
    headers: ['ack'],
    body: z.strictObject({ code: linkCode }).meta({ id: 'LinkPurge' }),
    response: {
      status: 200,
      description: 'How long copies of the data remain.',
      schema: z
        .object({ ...copies, warnings: warnings.describe('Names the aliases of the link.') })
        .meta({ id: 'PurgedLink' }),
    },
    errors: ['notFound', 'preconditionFailed'],
    access: 'admin',
  }),
  purgeLinks: operation({
    method: 'POST',
    path: '/api/v1/links:purgeAll',
    tag: 'links',
    summary: 'Permanently erase links by external ID, tag or owner',
    description:
      'Erases live, deleted and expired links with their history and clicks. Requires an administrator, or the key of the application that owns the links. While the response has `nextCursor`, repeat the request with it.',
    isIdempotent: true,
    headers: ['ack'],
    body: z
      .strictObject({
        externalId: z.string().optional().describe('Selects the links with this ID.'),
        tag: z.string().optional().describe('Selects the links with this tag, which must be in lower case.'),
        everything: z
          .boolean()
          .optional()
          .describe('Selects all links, statistics and shared reports of `creatorId`. Requires an administrator.'),
        creatorId: z
          .string()
          .optional()
          .describe(
            'The owner of the links. An application can omit it, but the request then fails if the key may change matching links of other owners. An administrator must specify it, select a team or pass `allOwners`.',
          ),
        literal: z.boolean().optional().describe('Takes `creatorId` as it is stored, even if it also names a person.'),
        allOwners: z.boolean().optional().describe('Selects among the links of all owners. Requires an administrator.'),
        dryRun: z.boolean().optional().describe('Lists the links, and erases nothing.'),
        cursor,
      })
      .meta({ id: 'LinkSelectionPurge' }),
    response: {
      status: 200,
      description: 'The links that were erased, and how long copies of their data remain.',
      schema: z
        .object({
          codes: z.array(linkCode).describe('The links that this request erased, or would erase.'),
          creatorIds: z
            .array(z.string())
            .optional()
            .describe(
              'The owners of the links in `codes`. With `everything`, the selected owner and the creator IDs that were merged into them.',
            ),
          blockedCodes: z
            .array(linkCode)
            .describe('The blocked links that remain. Only an administrator can erase them.'),
          nextCursor: z.string().optional().describe('Omitted once the purge is complete.'),
          warnings: warnings.describe(
            'Names the aliases of the links, and the former creator IDs that are not included.',
          ),
          ...copies,
        })
        .meta({ id: 'PurgedLinks' }),
    },
    errors: ['preconditionFailed'],
    access: 'api',
    permissions: () => [read('links', 'all'), write('links', 'all')],
  }),
  getExpiryPolicy: operation({
    method: 'GET',
    path: '/api/v1/expiry-policy',
    tag: 'links',
    summary: 'Get how long expired links are kept',
    response: {
      status: 200,
      description: 'The retention of expired links without `expiredUrl`, according to the responding node.',
      schema: z
        .object({ keepDays: z.number().optional().describe('Omitted if they are kept until they are deleted.') })
        .meta({ id: 'ExpiryPolicy' }),
    },
    access: 'api',
    permissions: () => [read('links', 'all')],
  }),
  listTrash: operation({
    method: 'GET',
    path: '/api/v1/links:trash',
    tag: 'links',
    summary: 'List deleted and expired links',
    parameters: {
      creatorId: z.string().optional().describe('Only the links of this creator.'),
      reason: z.enum(['deleted', 'expired']).optional().describe('Only the links that were removed in this way.'),
      includeRetained: z
        .boolean()
        .optional()
        .describe('Defaults to true. With false, omits the links that expired more than `links.historyDays` ago.'),
      limit: pageLimit(1, limits.listMaxLinks),
      cursor,
    },
    headers: ['consistency'],
    response: {
      status: 200,
      description: 'A page of links that can be restored, most recently removed first.',
      schema: z
        .object({
          links: z.array(trashedLink),
          nextCursor: z.string().optional().describe('Omitted on the last page.'),
        })
        .meta({ id: 'TrashPage' }),
    },
    errors: ['preconditionFailed'],
    access: 'api',
    permissions: ({ creatorId }) => [
      read('links', 'all'),
      ...(creatorId === undefined ? [] : [read('creatorId', creatorId)]),
    ],
  }),
};
