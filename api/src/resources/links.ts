// SPDX-License-Identifier: Apache-2.0
// Operations on short links.
import { limits } from '@shortlink/common/limits.ts';
import { linkStatuses } from '@shortlink/common/links/link-status.ts';
import { qrCorrections, qrFormats, qrPixels } from '@shortlink/common/links/qr-options.ts';
import { z } from 'zod';
import { dayOrTime } from '../day-or-time.ts';
import { attributeChangeFields, attributeFields } from '../link-attributes.ts';
import { optionChangeFields, optionFields } from '../link-options.ts';
import { operation } from '../operation.ts';
import { policy } from '../policy.ts';
import {
  bothCursors,
  boundedArray,
  cursor,
  errorStatus,
  ownerWarnings,
  pageLimit,
  problem,
  revision,
  timestamp,
  timestampMs,
} from '../schemas.ts';

export const linkCode = z.string().meta({ minLength: 1, maxLength: limits.codeMaxBytes });
export const creatorId = z.string().meta({ minLength: 1, maxLength: limits.creatorIdMaxBytes });
const url = z.string().meta({ format: 'uri', maxLength: limits.urlMaxBytes });

export const warnings = z.array(z.string()).optional();

export const linkStatus = z.enum(linkStatuses).meta({ id: 'LinkStatus' });

export const link = z
  .object({
    code: linkCode.describe('Ends in @DOMAIN unless the link belongs to the default domain.'),
    shortUrl: z
      .string()
      .optional()
      .meta({ format: 'uri', description: 'The URL to share. On the default domain, it requires links.publicUrl.' }),
    domain: z.string().optional().describe('Absent for the default domain.'),
    url: url.describe('The destination, normalized as browsers do (WHATWG URL).'),
    creatorId,
    createdAt: timestamp,
    updatedAt: timestamp,
    expiresAt: timestamp.nullable(),
    disabled: z.boolean(),
    blocked: z.boolean().optional().describe('True if an administrator has blocked the link, which also disables it.'),
    banned: z
      .boolean()
      .optional()
      .describe('True if a ban or the responding node’s blocklist stops the link, whether or not it is also blocked.'),
    revision: revision.min(1),
    ...attributeFields,
    ...optionFields,
    usedVisits: z
      .int()
      .optional()
      .describe('The visits that count towards maxVisits, if any. Omitted by writes, lists and stale reads.'),
    targetStatus: linkStatus
      .optional()
      .describe(
        'For an alias, the status of its target, which also counts its clicks. Omitted by writes and stale reads, and if the target is unavailable.',
      ),
    reused: z.boolean().optional().describe('True if a create with reuse or externalId returned an existing link.'),
    transferredAliases: z
      .array(linkCode)
      .optional()
      .describe('The aliases that this transfer moved with the link. A retry omits those that had already moved.'),
    warnings: warnings.describe('Why the link may not work as intended. Only in the response to a write.'),
  })
  .meta({ id: 'Link' });

export const newLink = z
  .strictObject({
    url: url.describe('The destination, or `alias-of:CODE` for an alias of a link on the same domain.'),
    code: linkCode.optional().describe('Generated if omitted.'),
    domain: z.string().optional().describe('The name of a configured domain. It is appended to the code as @DOMAIN.'),
    codeLength: z.int().optional().meta({
      minimum: limits.generatedCodeMinLength,
      maximum: limits.generatedCodeMaxLength,
      description: 'Length of the generated code.',
    }),
    expiresAt: timestampMs.nullish(),
    creatorId: creatorId.optional(),
    reuse: z
      .boolean()
      .optional()
      .describe(
        "Returns the creator's live link with the same domain, destination, expiry, options and card, and with the requested tags, if there is one. Not allowed with a password, with maxVisits or in a transaction.",
      ),
    ...attributeChangeFields,
    ...optionChangeFields,
  })
  .meta({ id: 'NewLink' });

export const linkChanges = z
  .strictObject({
    url: url.optional().describe('`alias-of:CODE` makes the link an alias, unless it has aliases itself.'),
    expiresAt: timestampMs.nullish().describe('Null removes the expiry.'),
    disabled: z.boolean().optional(),
    ...attributeChangeFields,
    ...optionChangeFields,
  })
  .meta({ id: 'LinkChanges', minProperties: 1 });

const batchResult = z
  .union([
    z.object({ status: z.literal(201).meta({ type: 'integer' }), link }),
    z.object({ status: errorStatus, error: problem }),
    z.object({ status: z.literal(200).meta({ type: 'integer' }), link }),
  ])
  .meta({ id: 'BatchResult' });

const byCode = {
  path: '/api/v1/links/{code}',
  tag: 'links',
  parameters: { code: z.string().describe('The short code. Slashes may be written as / or %2F.') },
  errors: ['notFound', 'gone'],
  access: 'api',
} as const;
const conditionalParameters = {
  ...byCode.parameters,
  ifUnusedSince: dayOrTime
    .optional()
    .describe(
      'Fails with 412 unless a search with this unusedSince would find the link. An update also needs If-Match.',
    ),
};
const etag = { ETag: 'The revision of the link.' };

export const linkOperations = {
  createLink: operation({
    method: 'POST',
    path: '/api/v1/links',
    tag: 'links',
    summary: 'Create a link',
    headers: ['idempotencyKey', 'near', 'ack'],
    body: newLink,
    response: {
      status: 201,
      description: 'The new link.',
      alternative: { status: 200, description: 'With reuse or externalId, the existing link.' },
      mediaTypes: { 'text/plain': 'The short URL, if the Accept header prefers text/plain.' },
      schema: link,
      headers: {
        ...etag,
        Location: 'The API path of the link.',
        Link: 'The short URL, with rel="shortlink". Absent if the node does not know its public address.',
      },
    },
    errors: ['conflict'],
    access: 'api',
    permissions: ({ body }) => policy.link.create(body),
  }),
  createLinks: operation({
    method: 'POST',
    path: '/api/v1/links:batch',
    tag: 'links',
    summary: 'Create up to 1,000 links',
    description:
      'Each link succeeds or fails independently. A missing, unknown or wrongly typed field fails the whole request.',
    headers: ['idempotencyKey', 'near', 'ack'],
    body: z
      .strictObject({ links: boundedArray(newLink, limits.batchMaxLinks).meta({ minItems: 1 }) })
      .meta({ id: 'NewLinks' }),
    response: {
      status: 200,
      description: 'One result per link, in request order.',
      schema: z.object({ results: z.array(batchResult) }).meta({ id: 'BatchResults' }),
    },
    access: 'api',
    permissions: ({ body }) => body.links.flatMap(policy.link.create),
  }),
  listLinks: operation({
    method: 'GET',
    path: '/api/v1/links',
    tag: 'links',
    summary: 'List the links of a creator',
    parameters: {
      creatorId: z
        .string('is required; to list the links of all creators, use GET /api/v1/links:search')
        .describe('The creator. Only a request that selects a team can omit it.'),
      limit: pageLimit(1, limits.listMaxLinks),
      cursor,
    },
    headers: ['consistency'],
    response: {
      status: 200,
      description: 'A page of links, oldest first.',
      schema: z.object({ links: z.array(link), ...bothCursors, warnings: ownerWarnings }).meta({ id: 'LinkPage' }),
    },
    access: 'api',
    permissions: policy.link.list,
  }),
  getLink: operation({
    ...byCode,
    method: 'GET',
    summary: 'Get a link',
    headers: ['consistency'],
    response: { status: 200, description: 'The link.', schema: link, headers: etag },
    permissions: policy.link.read,
  }),
  findLink: operation({
    method: 'GET',
    path: '/api/v1/links:find',
    tag: 'links',
    summary: 'Get a link by its external ID',
    description: 'Also finds an expired link, but not a deleted one. It does not use the search index.',
    parameters: {
      externalId: z.string().describe('The case-sensitive ID.'),
      creatorId: z.string().optional().describe("The link's owner. By default, the owner of the caller's new links."),
    },
    response: { status: 200, description: 'The link.', schema: link, headers: etag },
    errors: ['notFound'],
    access: 'api',
    permissions: policy.link.find,
  }),
  getQrCode: operation({
    method: 'GET',
    path: '/api/v1/links:qr',
    tag: 'links',
    summary: 'Get the QR code of a link',
    description:
      'The image is black on white, and encodes the short URL with `?qr`, so visits count as scans. A node that listens on all interfaces needs `links.publicUrl`.',
    parameters: {
      code: z.string().describe('The short code.'),
      format: z.enum(qrFormats).default('svg').describe('The image format.'),
      pixels: z
        .int()
        .min(qrPixels.min)
        .max(qrPixels.max)
        .default(qrPixels.default)
        .describe('The width and height. A PNG image is enlarged if a module would have fewer than 2 pixels.'),
      correction: z.enum(qrCorrections).default('M').describe('The error correction level.'),
    },
    response: {
      status: 200,
      description: 'The image.',
      headers: { 'X-Shortlink-Warning': 'Set for an alias whose target is not active.' },
      mediaTypes: { 'image/svg+xml': 'With format=svg.', 'image/png': 'With format=png.' },
    },
    errors: ['notFound', 'gone', 'preconditionFailed'],
    access: 'api',
    permissions: policy.link.read,
  }),
  updateLink: operation({
    ...byCode,
    parameters: conditionalParameters,
    method: 'PATCH',
    summary: 'Update a link',
    description: 'Omitted fields keep their values. Null removes an optional field, and a list is replaced as a whole.',
    headers: ['ifRevision', 'idempotencyKey', 'ack'],
    body: linkChanges,
    response: { status: 200, description: 'The updated link.', schema: link, headers: etag },
    permissions: policy.link.write,
  }),
  deleteLink: operation({
    ...byCode,
    parameters: conditionalParameters,
    method: 'DELETE',
    summary: 'Delete a link',
    description: 'The link can be restored from the trash. Its code is not reused unless the cluster policy allows it.',
    headers: ['ifRevision', 'idempotencyKey', 'ack'],
    response: {
      status: 204,
      description: 'The link was deleted.',
      headers: { 'X-Shortlink-Warning': 'Names the aliases of the link, if any.' },
    },
    permissions: policy.link.write,
  }),
};
