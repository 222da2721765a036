// SPDX-License-Identifier: Apache-2.0
// The transaction operation, which changes a link, a key and streams atomically.
import { limits } from '@shortlink/common/limits.ts';
import { z } from 'zod';
import { bytesOf } from '../bytes-fields.ts';
import { operation } from '../operation.ts';
import type { Permission } from '../permissions.ts';
import { policy } from '../policy.ts';
import { boundedArray, guarded, natural, positive, revision } from '../schemas.ts';
import { keyFields, keyWritten, valueFields } from './keys.ts';
import { link, linkChanges, linkCode, newLink, warnings } from './links.ts';

const ifRevision = z.int().optional().meta({ minimum: 0, description: 'The required revision.' });
const keyCondition = ifRevision.describe('The required revision; 0 requires that the key does not exist.');
const stream = z.string();

const parts = {
  createLink: newLink.meta({ required: ['code'] }),
  updateLink: z.strictObject({ code: linkCode, ...linkChanges.shape, ifRevision }),
  deleteLink: z.strictObject({ code: linkCode, ifRevision }),
  putKey: z.strictObject({ ...keyFields, ...valueFields, ifRevision: keyCondition }),
  deleteKey: z.strictObject({ ...keyFields, ifRevision: keyCondition }),
  appendStream: z.strictObject({
    stream,
    messages: z
      .array(z.unknown())
      .optional()
      .describe('JSON values, or strings if contentType is not JSON. Omitting it is the same as an empty array.'),
    contentType: z.string().optional().describe('The content type of the stream. Defaults to application/json.'),
    create: z.boolean().optional().describe('Creates the stream if it does not exist.'),
    ttlSeconds: positive.optional().describe('With create: the stream expires after being idle this long.'),
    close: z.boolean().optional().describe('Closes the stream after these messages.'),
    expectedNumber: positive.optional().describe('The number that the first message must receive.'),
    fence: z.string().optional().describe('The fencing token that the stream must have.'),
    producer: z.strictObject({ id: z.string(), epoch: natural, sequence: natural }).optional(),
  }),
  deleteStream: z.strictObject({ stream }),
  trimStream: z.strictObject({ stream, before: positive.describe('The first message to keep.') }),
  setFence: z.strictObject({ stream, fence: z.string().optional().describe('Omit to remove the fencing token.') }),
};

type Parts = typeof parts;
/** One validated part of a transaction, tagged with the name of its field. */
export type Part = {
  [Type in keyof Parts]: { readonly type: Type; readonly fields: z.output<Parts[Type]> };
}[keyof Parts];

function findPartProblem(value: unknown): string | undefined {
  const names = typeof value === 'object' && value !== null ? Object.keys(value) : [];
  if (names.length === 1 && names.every((name) => Object.hasOwn(parts, name))) return undefined;
  return `must be an object with exactly one of: ${Object.keys(parts).join(', ')}`;
}

const part = guarded(findPartProblem, z.strictObject(parts).partial())
  .transform((value) => Object.entries(value).map(([type, fields]) => ({ type, fields }))[0] as Part)
  .meta({ id: 'Change', minProperties: 1, maxProperties: 1 });

export const changeResult = z
  .union([
    link,
    z.object({ revision }),
    keyWritten,
    z.object({ firstNumber: positive.describe('The first message appended or retained.'), nextNumber: positive }),
  ])
  .meta({ id: 'ChangeResult' });

function permissionsFor({ type, fields }: Part): readonly Permission[] {
  switch (type) {
    case 'createLink':
      return policy.link.create(fields);
    case 'updateLink':
    case 'deleteLink':
      return policy.link.write(fields);
    case 'putKey':
    case 'deleteKey':
      return policy.key.write({ key: bytesOf(fields, 'key') });
    case 'appendStream':
      return policy.stream.append(fields);
    case 'deleteStream':
    case 'trimStream':
    case 'setFence':
      return policy.stream.write(fields);
  }
}

export const changeOperations = {
  change: operation({
    method: 'POST',
    path: '/api/v1/changes',
    tag: 'changes',
    summary: 'Run a transaction',
    description:
      'Applies all parts in order, or none; an error names the rejected part. All parts must share a routing key, as the link hello, the key hello and streams with {hello} in their names do.',
    headers: ['idempotencyKey', 'ack'],
    body: boundedArray(part, limits.changeMaxParts).meta({ id: 'Changes', minItems: 1 }),
    allowsDeepJson: true,
    bodyName: 'parts',
    response: {
      status: 200,
      description: 'The result of each part.',
      schema: z
        .object({
          revision: revision.describe('The revision of everything that the transaction changed.'),
          results: z.array(changeResult).describe('One result per part, in request order.'),
          warnings: warnings.describe('Names the aliases of a link that the transaction stops.'),
        })
        .meta({ id: 'Changed' }),
    },
    errors: ['notFound', 'gone', 'conflict', 'preconditionFailed'],
    access: 'api',
    permissions: ({ body }) => body.flatMap(permissionsFor),
  }),
};
