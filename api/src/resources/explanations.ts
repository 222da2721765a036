// SPDX-License-Identifier: Apache-2.0
// Explains what a visitor of a short URL gets.
import { limits } from '@shortlink/common/limits.ts';
import { z } from 'zod';
import { operation } from '../operation.ts';
import { read } from '../permissions.ts';
import { creatorId, linkCode, warnings } from './links.ts';

const reason = z
  .enum([
    'redirect',
    'alias',
    'password',
    'confirmation',
    'preview',
    'scheduled',
    'expired',
    'usedUp',
    'deleted',
    'disabled',
    'blocked',
    'banned',
    'blocklisted',
    'brokenAlias',
    'noPreview',
    'unknownCode',
    'root',
    'retiredHost',
    'file',
    'healthCheck',
    'malformed',
  ])
  .meta({ id: 'VisitReason' });

export const explainedVisit = z
  .object({
    status: z.int().describe('The HTTP status that the visitor gets.'),
    location: z.string().optional().describe('The Location header of a redirect. That of an alias is relative.'),
    reason,
    message: z.string().describe('The reason in words.'),
    code: linkCode.optional().describe('The link that the URL names, if any.'),
    creatorId: creatorId.optional().describe('The owner of that link, unless it has been erased.'),
    destination: z.string().optional().describe('The `url` of that link, unless it has been erased.'),
    ban: z
      .object({ kind: z.enum(['host', 'owner']), value: z.string() })
      .optional()
      .describe('The ban that stops the link.'),
    blocklistEntry: z
      .string()
      .optional()
      .describe('The entry of the blocklist that stops the link. It starts with `*.` if it includes subdomains.'),
  })
  .meta({ id: 'ExplainedVisit' });

export const explanationOperations = {
  explainUrl: operation({
    method: 'GET',
    path: '/api/v1/links:explain',
    tag: 'links',
    summary: 'Explain what a visitor of a URL gets',
    description:
      'Runs the decision of a redirect for a browser that matches no rule, without using a visit or counting a click. A caller who is limited to one owner gets 404 unless the URL names one of their links.',
    parameters: {
      url: z.string().max(limits.urlMaxBytes).describe('The URL as the visitor has it. The scheme is optional.'),
    },
    response: {
      status: 200,
      description: 'The response to a visit, and its reason.',
      schema: z
        .object({
          ...explainedVisit.shape,
          target: explainedVisit
            .optional()
            .describe('For an alias, the visit of its target that follows, if the caller may read that link.'),
          warnings: warnings.describe('Why a visitor may get another response.'),
        })
        .meta({ id: 'UrlExplanation' }),
    },
    errors: ['notFound'],
    access: 'api',
    permissions: () => [read('links', 'all')],
  }),
};
