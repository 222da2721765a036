// SPDX-License-Identifier: Apache-2.0
import { unusedCandidatesMax } from '@shortlink/common/analytics/attention.ts';
import type { UnusedWarning } from '@shortlink/common/analytics/attention.ts';
import { limits } from '@shortlink/common/limits.ts';
import { maxLabels } from '@shortlink/common/links/link-attributes.ts';
import { linkStatuses } from '@shortlink/common/links/link-status.ts';
import { z } from 'zod';
import { dayOrTime } from '../day-or-time.ts';
import { operation } from '../operation.ts';
import { read } from '../permissions.ts';
import {
  boundedArray,
  cursor,
  describedEnum,
  filterWarnings,
  natural,
  nextCursor,
  positive,
  timestamp,
} from '../schemas.ts';
import { keptUntil } from './link-history.ts';
import { link, linkStatus } from './links.ts';

const creatorId = z.string().max(limits.creatorIdMaxBytes).optional().describe('Only links of this creator.');
const limit = positive.max(limits.listMaxLinks);
const complete = z
  .boolean()
  .describe('False if the search index is being built, is behind a shard, or has exceeded its size limit.');

const truncated = z
  .boolean()
  .optional()
  .describe('True if links may be missing because the search index is full, so that a retry does not help.');

const linksRead = natural
  .optional()
  .describe(
    'Set if one owner has more links than a request can count or rank. The same request continues after this many.',
  );

const clicks = natural.optional();

const status = boundedArray(linkStatus, linkStatuses.length)
  .optional()
  .describe('Only links with this status. May be repeated. By default, all but deleted.');

/** The filters that searches and exports share. */
export const linkFilters = {
  q: z.string().max(1024).optional().describe('Words, or their beginnings, in the code, URL, title, tags or notes.'),
  tag: boundedArray(z.string().max(256), maxLabels).optional().describe('Only links with this tag. May be repeated.'),
  creatorId,
  domain: z.string().max(256).optional().describe('Only links of this domain, which may be "default".'),
  status,
};

export const lastClickAt = timestamp
  .optional()
  .describe('The start of the quarter hour of the last click. Absent if no click with a date is kept.');

export const foundLink = link
  .extend({
    clicks: clicks.describe('All-time clicks, if requested.'),
    lastClickAt,
    unusedWarning: describedEnum<UnusedWarning>({
      scheduled: 'a link that unusedSince found has not started yet',
      new: 'it or one of its aliases was created or started since that time',
      changed: 'it or one of its aliases was edited or restored since that time',
      requested: 'a program has requested it since that time, or someone has opened its password or confirmation page',
    }).optional(),
    status: linkStatus,
    removedAt: timestamp.optional().describe('When the link expired or was deleted.'),
    removedBy: z.string().optional().describe('The name of the token that deleted the link.'),
    keptUntil,
  })
  .meta({ id: 'FoundLink' });

const fromIndex = {
  method: 'GET',
  tag: 'links',
  errors: ['preconditionFailed', 'searchDisabled'],
  access: 'api',
  permissions: () => [read('links', 'all')],
} as const;

export const searchOperations = {
  searchLinks: operation({
    ...fromIndex,
    path: '/api/v1/links:search',
    summary: 'Search or list all links',
    description: 'A link must match every parameter that is given. Members see only their own links.',
    parameters: {
      ...linkFilters,
      url: z.string().max(limits.urlMaxBytes).optional().describe('Only links with exactly this destination.'),
      disabled: z.boolean().optional().describe('Only disabled links, or only enabled ones.'),
      unusedSince: dayOrTime
        .optional()
        .describe(
          `Only links that were neither requested nor changed since this UTC date or RFC 3339 timestamp. total is then omitted if more than ${unusedCandidatesMax} links would have to be examined.`,
        ),
      omitNew: z
        .boolean()
        .optional()
        .describe('With unusedSince, false also returns the links that have an unusedWarning.'),
      sort: z
        .enum(['newest', 'clicks', 'relevance', 'oldest', 'lastClick'])
        .default('newest')
        .describe(
          'newest and oldest follow createdAt. clicks lists the most clicked links first, lastClick the most recently clicked, and relevance those whose code is q.',
        ),
      includeTotal: z.boolean().default(false).describe('Return the number of matches.'),
      includeClicks: z.boolean().default(false).describe('Return the clicks of each link. Implied by sort=clicks.'),
      includeLastClick: z
        .boolean()
        .optional()
        .describe('Return lastClickAt. Implied by sort=lastClick and unusedSince.'),
      limit: limit.default(50).describe('Maximum page size. Any page may be shorter.'),
      cursor,
    },
    response: {
      status: 200,
      description: 'A page of links.',
      schema: z
        .object({
          links: z.array(foundLink),
          total: natural
            .optional()
            .describe(
              `The matches on all pages, if requested. Counting stops at ${limits.searchMaxTotal}. If the search index is full, the total of a large owner is omitted until further requests have finished the count.`,
            ),
          nextCursor,
          complete,
          truncated,
          truncatedAt: timestamp
            .optional()
            .describe('With truncated, the live links that may be missing were created at or before this time.'),
          indexedLinks: natural.optional().describe('While the search index is being built, the links that it has.'),
          linksRead,
          unusedSince: timestamp.optional().describe('Confirms that the filter was applied.'),
          omitNew: z.boolean().optional().describe('Confirms that parameter.'),
          unusedCaveat: z
            .string()
            .optional()
            .describe(
              'With unusedSince, why links that may be unused were omitted. If only links with undated clicks were, complete stays true.',
            ),
          warnings: filterWarnings,
        })
        .meta({ id: 'SearchPage' }),
    },
  }),
  listCreators: operation({
    ...fromIndex,
    path: '/api/v1/creators',
    summary: 'Count links by creator',
    description: 'Members see only themselves.',
    parameters: { status, limit: limit.default(100).describe('Maximum number of creators.'), cursor },
    response: {
      status: 200,
      description: 'The creators with the most links first.',
      schema: z
        .object({
          creators: z.array(z.object({ creatorId: z.string(), count: positive })),
          nextCursor,
          complete,
          linksRead,
        })
        .meta({ id: 'CreatorList' }),
    },
  }),
  listTags: operation({
    ...fromIndex,
    path: '/api/v1/tags',
    summary: 'Count links by tag',
    description: 'For members, only their own links are counted.',
    parameters: {
      creatorId,
      status,
      sort: z.enum(['links', 'clicks']).default('links').describe('Order by the number of links, or by their clicks.'),
      limit: limit.default(100).describe('Maximum number of tags.'),
      cursor,
    },
    response: {
      status: 200,
      description: 'Tags, in descending order.',
      schema: z
        .object({
          tags: z.array(
            z
              .object({
                tag: z.string(),
                count: positive,
                clicks: clicks.describe('All-time clicks of these links, with sort=clicks.'),
              })
              .meta({ id: 'TagCount' }),
          ),
          nextCursor,
          complete,
          linksRead,
          warnings: filterWarnings,
        })
        .meta({ id: 'TagList' }),
    },
  }),
};
