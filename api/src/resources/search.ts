// SPDX-License-Identifier: Apache-2.0
import { limits } from '@shortlink/common/limits.ts';
import { maxLabels } from '@shortlink/common/link-attributes.ts';
import { z } from 'zod';
import { operation } from '../operation.ts';
import { read } from '../permissions.ts';
import { boundedArray, cursor, natural, positive } from '../schemas.ts';
import { link } from './links.ts';

const creatorId = z.string().max(limits.creatorIdMaxBytes).optional().describe('Only links of this creator.');
const limit = positive.max(limits.listMaxLinks);
const complete = z
  .boolean()
  .describe('False if the search index is being built, is behind a shard, or has exceeded its size limit.');

const clicks = natural.optional();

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
      q: z
        .string()
        .max(1024)
        .optional()
        .describe('Words, or their beginnings, in the code, URL, title, tags or notes.'),
      tag: boundedArray(z.string().max(256), maxLabels)
        .optional()
        .describe('Only links with this tag. May be repeated.'),
      creatorId,
      url: z.string().max(limits.urlMaxBytes).optional().describe('Only links with exactly this destination.'),
      disabled: z.boolean().optional().describe('Only disabled links, or only enabled ones.'),
      sort: z.enum(['newest', 'clicks']).default('newest').describe('clicks lists the most clicked links first.'),
      includeClicks: z.boolean().default(false).describe('Return the clicks of each link. Implied by sort=clicks.'),
      limit: limit.default(50).describe('Maximum page size. Any page may be shorter.'),
      cursor,
    },
    response: {
      status: 200,
      description: 'A page of links.',
      schema: z
        .object({
          links: z.array(
            link.extend({ clicks: clicks.describe('All-time clicks, if requested.') }).meta({ id: 'FoundLink' }),
          ),
          nextCursor: z.string().optional().describe('Cursor for the next page; absent on the last page.'),
          complete,
        })
        .meta({ id: 'SearchPage' }),
    },
  }),
  listTags: operation({
    ...fromIndex,
    path: '/api/v1/tags',
    summary: 'Count links by tag',
    description: 'For members, only their own links are counted.',
    parameters: {
      creatorId,
      sort: z.enum(['links', 'clicks']).default('links').describe('Order by the number of links, or by their clicks.'),
      limit: limit.default(100).describe('Maximum number of tags.'),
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
          complete,
        })
        .meta({ id: 'TagList' }),
    },
  }),
};
