// SPDX-License-Identifier: Apache-2.0
// Operations that import and export links in bulk. Clients parse and write the files.
import { limits } from '@shortlink/common/limits.ts';
import { domainLimits } from '@shortlink/common/links/domains.ts';
import { publicAttributeNames, settableOptionNames } from '@shortlink/common/links/link-attributes.ts';
import { z } from 'zod';
import { attributeFields } from '../link-attributes.ts';
import { optionTransferFields } from '../link-options.ts';
import { operation } from '../operation.ts';
import { read, write } from '../permissions.ts';
import {
  boundedArray,
  cursor,
  describedEnum,
  filterWarnings,
  natural,
  problem,
  timestamp,
  timestampMs,
} from '../schemas.ts';
import { creatorId, link, linkCode } from './links.ts';
import { linkFilters } from './search.ts';

const action = z.enum(['created', 'updated', 'deleted', 'expired', 'restored']);
const removalReason = z
  .enum(['deleted', 'expired'])
  .optional()
  .describe('Present if the link was removed. Its import reserves the code, and an update also removes the link here.');
const url = link.shape.url.optional().describe('Absent if the link was removed.');
const history = <Version extends z.ZodType>(version: Version) =>
  boundedArray(version, limits.historyMaxVersions).optional().describe('The recorded versions, newest first.');

const importedState = {
  url,
  expiresAt: timestampMs.optional(),
  disabled: z.boolean().optional(),
  ...attributeFields,
  ...optionTransferFields,
  validFrom: timestampMs.optional(),
  // One row with too many tags must not fail the others.
  tags: z.array(z.string()).optional(),
};

export const importedVersion = z
  .strictObject({ at: timestampMs, action, actor: z.string().optional(), ...importedState })
  .meta({ id: 'ImportedVersion' });

const rowSource = z
  .strictObject({
    key: z
      .string()
      .max(256)
      .optional()
      .describe(
        'Rows without a code that have a password or visit limit get separate links if their keys differ. Any other row without a code or an external ID is a conflict if it has a key and isRepeat, unless reuse is set.',
      ),
    isRepeat: z
      .boolean()
      .optional()
      .describe('A different, earlier row of the file would get the same link, and takes precedence.'),
    formerCreatorIds: boundedArray(creatorId, 2)
      .optional()
      .describe('Other owners with which an earlier import may have derived the code.'),
    formerTags: z
      .array(z.string())
      .optional()
      .describe('Other tags with which an earlier import may have derived the code.'),
    emptyFields: boundedArray(
      z.enum([...publicAttributeNames, ...settableOptionNames, 'expiresAt', 'disabled']).exclude(['password']),
      32,
    )
      .optional()
      .describe('An update removes these fields if the row omits them. It keeps other omitted fields.'),
    keepsCounts: z
      .boolean()
      .optional()
      .describe('An update ignores clicks and usedVisits. Set it for rows that were exported from this cluster.'),
    isExport: z
      .boolean()
      .optional()
      .describe('The row is from exportLinks, so it changes a link with another createdAt only if keepEdits is false.'),
    uncertainFields: boundedArray(z.enum(['code']), 32)
      .optional()
      .describe(
        'Fields that may have been misread. With an uncertain code, an update never changes a link with another createdAt. With isExport, the default is code.',
      ),
  })
  .meta({ id: 'RowSource' });

export const importedLink = z
  .strictObject({
    code: linkCode
      .optional()
      .describe(
        'If omitted, externalId names the link. A new link then gets a code that is derived from the other fields, so a repeated import finds it.',
      ),
    domain: z.string().optional(),
    creatorId: creatorId.optional(),
    createdAt: timestampMs.optional(),
    updatedAt: timestampMs.optional(),
    clicks: natural.optional().describe('The click total in the previous system.'),
    ...importedState,
    blocked: link.shape.blocked,
    removalReason,
    removedAt: timestampMs.optional(),
    history: history(importedVersion),
    source: rowSource.optional(),
  })
  .meta({ id: 'ImportedLink' });

const importResult = z
  .object({
    status: describedEnum({
      created: 'the link was created, or the code of a removed link was reserved',
      exists: 'visitors already get what the row describes, apart from restrictions that were added here',
      renamed: 'the code was in use, and the link was created with another',
      updated: 'with onConflict update, the link was changed',
      restored: 'with onConflict update, the deleted link was restored with the fields of the row',
      deleted: 'with onConflict update, the link was moved to the trash',
      conflict: 'visitors of the code get something else',
      skipped: 'the link was removed, and has no code to reserve',
      invalid: 'a field was rejected',
    }),
    code: linkCode.optional(),
    message: z.string().optional(),
    differences: z
      .array(z.string())
      .optional()
      .describe('The fields that an update changes, or that cause a conflict.'),
    leftBehind: linkCode
      .optional()
      .describe('In an update, a link on the default domain that an earlier import may have created from this row.'),
    field: z.string().optional().describe('The field for which the link is invalid, if it is known.'),
    reason: problem.shape.reason,
  })
  .meta({ id: 'ImportResult' });

const exportedState = {
  url,
  expiresAt: timestamp.optional(),
  disabled: z.boolean().optional(),
  ...attributeFields,
  ...optionTransferFields,
};

export const exportedLink = z
  .object({
    code: linkCode,
    domain: link.shape.domain,
    creatorId: creatorId.optional(),
    createdAt: timestamp.optional(),
    updatedAt: timestamp.optional(),
    clicks: natural.optional(),
    ...exportedState,
    blocked: link.shape.blocked.describe('True if the link is blocked, or a ban stops it.'),
    removalReason,
    removedAt: timestamp.optional(),
    history: history(
      z
        .object({ at: timestamp, action, actor: z.string().optional(), ...exportedState })
        .meta({ id: 'ExportedVersion' }),
    ),
  })
  .meta({ id: 'ExportedLink' });

export const importExportOperations = {
  importLinks: operation({
    method: 'POST',
    path: '/api/v1/links:import',
    tag: 'links',
    summary: 'Import up to 1,000 links',
    description:
      'Keeps creation times and click totals, and changes existing links only if onConflict is update. The request is safe to repeat.',
    isIdempotent: true,
    headers: ['ack'],
    body: z
      .strictObject({
        links: boundedArray(importedLink, limits.batchMaxLinks),
        onConflict: describedEnum({
          skip: 'report the link and continue (default)',
          fail: 'report the link and ignore all later ones',
          rename: 'append a suffix to the code',
          update: 'change, delete or restore the link, unless it is blocked or purged',
        }).optional(),
        strict: z
          .boolean()
          .optional()
          .describe('A restriction that was added here, such as an expiry that the row lacks, is a conflict too.'),
        keepEdits: z
          .boolean()
          .optional()
          .describe(
            "Unless this is false, an update leaves a link alone if it was created, changed or deleted here since the row's updatedAt or its last import, except for its imported click total.",
          ),
        reuse: z
          .boolean()
          .optional()
          .describe('A row that would get a generated or renamed code uses an existing link, as in createLink.'),
        dryRun: z.boolean().optional().describe('Returns the results without changing links.'),
        defaultCreatorId: creatorId.optional().describe('The owner of rows that name none, instead of the caller.'),
        plannedDomains: boundedArray(z.string(), domainLimits.count)
          .optional()
          .describe('Domains that a dry run treats as configured.'),
      })
      .meta({ id: 'LinkImport' }),
    response: {
      status: 200,
      description: 'One result per link, in request order.',
      schema: z.object({ results: z.array(importResult) }).meta({ id: 'ImportResults' }),
    },
    errors: ['preconditionFailed'],
    access: 'api',
    permissions: ({ body }) => [
      write('links', 'all'),
      ...(body.reuse === true || body.onConflict === 'update' ? [read('links', 'all')] : []),
      ...(body.defaultCreatorId === undefined ? [] : [write('creatorId', body.defaultCreatorId)]),
      ...body.links.flatMap((one, i) =>
        one.creatorId === undefined ? [] : [{ ...write('creatorId', one.creatorId), field: `links[${i}].creatorId` }],
      ),
    ],
  }),
  exportLinks: operation({
    method: 'GET',
    path: '/api/v1/links:export',
    tag: 'links',
    summary: 'Export all links',
    description:
      'Each link that exists throughout the export appears once. Deleted and expired links appear as tombstones. A filter selects among these links, and omits the deleted ones unless status includes them.',
    parameters: {
      ...linkFilters,
      status: linkFilters.status.describe(
        'Only links with this status. May be repeated. With another filter, the default is all but deleted.',
      ),
      cursor,
    },
    response: {
      status: 200,
      description:
        'A page of links, in code order except for a member or with a filter. A page before the last may be empty.',
      schema: z
        .object({
          links: z.array(exportedLink),
          blocklisted: z
            .array(linkCode)
            .optional()
            .describe(
              'The links of this page that only the responding node’s blocklist stops. Their rows do not show it.',
            ),
          shortUrlBase: z
            .string()
            .optional()
            .describe("The URL under which the default domain's links are served, if the node knows it."),
          primaryHosts: z
            .record(z.string(), z.string())
            .optional()
            .describe('The hosts in the short URLs of renamed domains, by domain name.'),
          nextCursor: z.string().optional(),
          warnings: filterWarnings,
        })
        .meta({ id: 'ExportPage' }),
    },
    errors: ['preconditionFailed', 'searchDisabled'],
    access: 'api',
    permissions: () => [read('links', 'all')],
  }),
};
