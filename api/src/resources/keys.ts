// SPDX-License-Identifier: Apache-2.0
// Operations on the key-value store.
import { limits } from '@shortlink/common/limits.ts';
import { z } from 'zod';
import { operation } from '../operation.ts';
import { keyText, read } from '../permissions.ts';
import { policy } from '../policy.ts';
import { base64, bothCursors, cursor, pageLimit, positive, revision } from '../schemas.ts';

export const keyFields = { key: z.string().optional(), keyBase64: base64.optional() };
export const valueFields = { value: z.string().optional(), valueBase64: base64.optional() };

export const keyValue = z
  .object({
    ...keyFields,
    ...valueFields,
    createRevision: revision.describe('The revision at which the key was created.'),
    revision,
    version: positive.describe('Starts at 1 and increases by one with each put.'),
  })
  .meta({ id: 'Key' });

export const keyWritten = z
  .object({ revision, existed: z.boolean().describe('Whether the key existed before.') })
  .meta({ id: 'KeyWritten' });

const byKey = {
  path: '/api/v1/keys/{key}',
  tag: 'keys',
  parameters: { key: z.string().describe('The key, as text. Slashes may be written as / or %2F.') },
  access: 'api',
} as const;
const etag = { ETag: 'The revision of the key.' };

export const keyOperations = {
  listKeys: operation({
    method: 'GET',
    path: '/api/v1/keys',
    tag: 'keys',
    summary: 'List keys and their values',
    parameters: {
      prefix: z.string().optional().describe('Returns only keys with this prefix.'),
      limit: pageLimit(1, limits.rangePageMaxRows),
      cursor,
    },
    headers: ['consistency'],
    response: {
      status: 200,
      description: 'A page of keys in byte order. A page before the last may be empty.',
      schema: z.object({ keys: z.array(keyValue), ...bothCursors }).meta({ id: 'KeyPage' }),
    },
    access: 'api',
    permissions: ({ prefix = '' }) => [read('prefix', keyText(prefix))],
  }),
  getKey: operation({
    ...byKey,
    method: 'GET',
    summary: 'Get a key',
    headers: ['consistency'],
    response: { status: 200, description: 'The key and its value.', schema: keyValue, headers: etag },
    errors: ['notFound'],
    permissions: policy.key.read,
  }),
  putKey: operation({
    ...byKey,
    method: 'PUT',
    summary: 'Set the value of a key',
    headers: ['ifRevision', 'ifAbsent', 'idempotencyKey', 'ack'],
    body: z.strictObject(valueFields).meta({ id: 'NewValue', minProperties: 1, maxProperties: 1 }),
    response: { status: 200, description: 'The new revision.', schema: keyWritten, headers: etag },
    permissions: policy.key.write,
  }),
  deleteKey: operation({
    ...byKey,
    method: 'DELETE',
    summary: 'Delete a key',
    headers: ['ifRevision', 'idempotencyKey', 'ack'],
    response: { status: 200, description: 'Whether the key existed.', schema: keyWritten, headers: etag },
    permissions: policy.key.write,
  }),
};
