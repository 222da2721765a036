// SPDX-License-Identifier: Apache-2.0
// Operations on the visitors who do not reach their destination.
import {
  attentionFixes,
  attentionKinds,
  attentionMaxEntries,
  checksPerReport,
  turnAwayReasons,
} from '@shortlink/common/analytics/attention.ts';
import type { AttentionView } from '@shortlink/common/analytics/attention.ts';
import { limits } from '@shortlink/common/limits.ts';
import { z } from 'zod';
import { dayOrTime } from '../day-or-time.ts';
import { operation } from '../operation.ts';
import { read, write } from '../permissions.ts';
import { policy } from '../policy.ts';
import { boundedArray, describedEnum, natural, positive } from '../schemas.ts';
import { creatorId, linkCode } from './links.ts';
import { foundLink, lastClickAt } from './search.ts';

const kind = z.enum(attentionKinds).meta({ id: 'AttentionKind' });

const view = describedEnum<AttentionView>({
  all: 'every entry that the caller may read',
  mine: 'the problems and misprints of the links of the caller and their teams, without links that ended as intended or had few visits',
  fixable: 'the same for all links that the caller may change',
  unknownCodes: 'the codes that browsers requested and that resemble no link, for callers who may change all links',
});

const entry = z
  .object({
    kind,
    code: z.string(),
    visitors: natural.describe(
      'The failed visits of the last 30 days, or the clicks of a link that still redirects. Repeated visits count each time.',
    ),
    fix: z.enum(attentionFixes),
    link: foundLink.optional().describe('Absent for an unknown code. Its status is why it turns visitors away.'),
    suggestion: foundLink.optional().describe('The link that an unknown code probably stands for.'),
    alternatives: z.array(foundLink).optional().describe('The other links that it resembles, the closest first.'),
    deadUrls: z.array(z.string()).optional(),
  })
  .meta({ id: 'AttentionEntry' });

const linkCheck = z
  .strictObject({
    code: linkCode,
    deadUrls: boundedArray(z.string().max(limits.urlMaxBytes), 100).describe(
      'Its dead destinations, exactly as the link has them. Empty if all work.',
    ),
  })
  .meta({ id: 'LinkCheck' });

const unreachableLink = z
  .strictObject({
    code: linkCode,
    urls: boundedArray(z.string().max(limits.urlMaxBytes), 100).describe(
      'Its unreachable destinations, exactly as the link has them. Empty if it has none.',
    ),
  })
  .meta({ id: 'UnreachableLink' });

const turnedAway = z
  .object({
    date: z.string().describe('A UTC day, as YYYY-MM-DD.'),
    reason: z.enum(turnAwayReasons),
    visitors: positive,
  })
  .meta({ id: 'TurnedAway' });

const reading = { method: 'GET', tag: 'links', access: 'api' } as const;
const writing = {
  method: 'POST',
  tag: 'links',
  access: 'api',
  isIdempotent: true,
  errors: ['notFound', 'preconditionFailed'],
} as const;

export const attentionOperations = {
  listAttention: operation({
    ...reading,
    path: '/api/v1/attention',
    summary: 'List what needs attention',
    description:
      'Lists unknown codes, links that turn visitors away, dead destinations, and visited links that expire within a week. By default, members see only their own links, and no unknown codes.',
    parameters: {
      view: view.optional(),
      creatorId: creatorId.optional().describe('Only the entries of this owner, such as team:NAME.'),
      domain: z
        .string()
        .max(256)
        .optional()
        .describe('With view=unknownCodes, only this domain, which may be "default".'),
      limit: positive.max(attentionMaxEntries).default(50).describe('Maximum number of entries.'),
    },
    response: {
      status: 200,
      description: 'The entries with the most visitors first.',
      schema: z
        .object({
          entries: z.array(entry),
          view: z
            .string()
            .optional()
            .describe('The view of this list. By default, it is mine, or all for a caller who can change no link.'),
          otherOwners: natural
            .optional()
            .describe('How many more entries view=fixable has. Only for callers who may change all links.'),
          hasMore: z.boolean().describe('True if there are more entries than the limit.'),
          complete: z
            .boolean()
            .describe('False if the search index is incomplete or disabled, or there were too many links to examine.'),
        })
        .meta({ id: 'AttentionList' }),
    },
    errors: ['preconditionFailed'],
    permissions: () => [read('links', 'all')],
  }),
  dismissAttention: operation({
    ...writing,
    path: '/api/v1/attention:dismiss',
    summary: 'Dismiss an entry that needs attention',
    description:
      'Hides the entry from everyone for 30 days, unless the status, expiry, visit limit or destinations of its link change. Requires permission to change the link, or all links for an unknown code.',
    body: z
      .strictObject({
        kind,
        code: linkCode,
        dismissed: z.boolean().default(true).describe('False shows the entry again.'),
        permanent: z
          .boolean()
          .optional()
          .describe('Hides an unknown code without a time limit. The owner of its suggestion may also do this.'),
      })
      .meta({ id: 'Dismissal' }),
    response: { status: 204, description: 'The choice is stored.' },
    permissions: ({ body }) => (body.kind === 'unknownCode' ? [write('links', 'all')] : policy.link.write(body)),
  }),
  reportLinkChecks: operation({
    ...writing,
    path: '/api/v1/attention:report',
    summary: 'Report the results of a link check',
    description: 'Replaces the earlier results of these links, and keeps them for 30 days. The links do not change.',
    body: z
      .strictObject({
        links: boundedArray(linkCheck, checksPerReport),
        unreachable: boundedArray(unreachableLink, checksPerReport)
          .optional()
          .describe(
            'A destination counts as dead once consecutive reports of its link have named it for an hour or more.',
          ),
      })
      .meta({ id: 'LinkChecks' }),
    response: {
      status: 200,
      description: 'The results are stored.',
      schema: z
        .object({
          skipped: natural.describe(
            'Links with dead destinations that do not exist, or that the caller may not change.',
          ),
        })
        .meta({ id: 'ReportedChecks' }),
    },
    permissions: () => [write('links', 'all')],
  }),
  getLinkActivity: operation({
    ...reading,
    path: '/api/v1/clicks:activity',
    summary: 'Get the last click of a link, and the visitors that it turned away',
    description: 'Also covers expired and deleted links, while they are kept.',
    parameters: {
      code: z.string().describe('The code of a link.'),
      from: dayOrTime
        .optional()
        .describe('First UTC day of turnedAway, as YYYY-MM-DD. Defaults to a period of 30 days.'),
      to: dayOrTime.optional().describe('Last day, inclusive. Defaults to today.'),
    },
    response: {
      status: 200,
      description: 'The counts are in time order.',
      schema: z.object({ lastClickAt, turnedAway: z.array(turnedAway) }).meta({ id: 'LinkActivity' }),
    },
    errors: ['notFound', 'preconditionFailed'],
    permissions: policy.link.read,
  }),
};
