// SPDX-License-Identifier: Apache-2.0
// Defines the HTTP routes that read, set, delete and list keys.
import { prefixEnd, utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { KvRow } from '../../core/statemachine/reads/reads.ts';
import type { KvService } from '../../services/kv/kv.ts';
import { keyText } from '../auth/grants.ts';
import { bytesFields, bytesOf } from './bytes-fields.ts';
import { Fields } from './fields.ts';
import { checkQueryNames, limitOf } from './query-parameters.ts';
import { answerRead } from './route.ts';
import type { ApiRequest, ApiResponse, OpenApiParameter, Route, UnnamedRequest } from './route.ts';
import {
  consistencyParameter,
  cursorParameter,
  idempotencyParameter,
  ifMatch,
  ifMatchParameter,
  mutation,
} from './shared-parameters.ts';

const keyParameter: OpenApiParameter = {
  name: 'key',
  in: 'path',
  required: true,
  description: 'The key, a text. Slashes in it may be written as / or as %2F.',
  schema: { type: 'string' },
};
const ifNoneMatchParameter: OpenApiParameter = {
  name: 'If-None-Match',
  in: 'header',
  description: 'With *, the request is refused if the key exists.',
  schema: { enum: ['*'] },
};
const listParameters: readonly OpenApiParameter[] = [
  { name: 'prefix', in: 'query', description: 'Only keys that begin with this text.', schema: { type: 'string' } },
  {
    name: 'limit',
    in: 'query',
    description: 'Most keys of the page.',
    schema: { type: 'integer', minimum: 1, maximum: limits.rangePageMaxRows, default: 100 },
  },
  cursorParameter,
];
const etagHeader = { ETag: 'The revision of the key.' };
const defaultLimit = 100;

export function keysRoutes(kv: KvService): readonly Route[] {
  return [listRoute(kv), getRoute(kv), putRoute(kv), deleteRoute(kv)];
}

function getRoute(kv: KvService): Route {
  return {
    method: 'GET',
    path: '/api/v1/keys/{key}',
    scope: 'api',
    rights: async (request) => [{ action: 'read', item: 'key', value: keyText(keyOf(request)) }],
    operation: {
      id: 'getKey',
      tag: 'keys',
      summary: 'Read a key',
      parameters: [keyParameter, consistencyParameter],
      success: { status: 200, description: 'The key with its value.', schema: 'Key', headers: etagHeader },
      problems: ['notFound', 'invalid'],
    },
    handle: async (request) =>
      answerRead(request, async (options) => {
        const { row } = await kv.get(keyOf(request), options);
        if (row === undefined) throw noSuchKey();
        return { status: 200, headers: { etag: `"${row.revision}"` }, body: keyJson(row) };
      }),
  };
}

function putRoute(kv: KvService): Route {
  return {
    method: 'PUT',
    path: '/api/v1/keys/{key}',
    scope: 'api',
    rights: async (request) => [{ action: 'write', item: 'key', value: keyText(keyOf(request)) }],
    operation: {
      id: 'putKey',
      tag: 'keys',
      summary: 'Set the value of a key',
      parameters: [keyParameter, ifMatchParameter, ifNoneMatchParameter, idempotencyParameter],
      request: 'NewValue',
      success: { status: 200, description: 'What was written.', schema: 'KeyWritten', headers: etagHeader },
      problems: ['preconditionFailed', 'invalid', 'idempotencyMismatch', 'tooLarge', 'unsupportedMediaType'],
    },
    handle: async (request) => {
      const value = bytesOf(new Fields(await request.json(), ['value', 'valueBase64']), 'value');
      const ifRevision = revisionBeforePut(request);
      return written(await kv.put({ key: keyOf(request), value, ifRevision }, mutation(request)));
    },
  };
}

function deleteRoute(kv: KvService): Route {
  return {
    method: 'DELETE',
    path: '/api/v1/keys/{key}',
    scope: 'api',
    rights: async (request) => [{ action: 'write', item: 'key', value: keyText(keyOf(request)) }],
    operation: {
      id: 'deleteKey',
      tag: 'keys',
      summary: 'Delete a key',
      parameters: [keyParameter, ifMatchParameter, idempotencyParameter],
      success: { status: 200, description: 'Whether there was such a key.', schema: 'KeyWritten' },
      problems: ['preconditionFailed', 'invalid', 'idempotencyMismatch'],
    },
    handle: async (request) =>
      written(await kv.delete(keyOf(request), { ...mutation(request), ifRevision: revisionBeforeDelete(request) })),
  };
}

function listRoute(kv: KvService): Route {
  return {
    method: 'GET',
    path: '/api/v1/keys',
    scope: 'api',
    rights: async ({ query }) => [{ action: 'read', item: 'prefix', value: keyText(utf8(query.get('prefix') ?? '')) }],
    operation: {
      id: 'listKeys',
      tag: 'keys',
      summary: 'List keys with their values',
      parameters: [...listParameters, consistencyParameter],
      success: { status: 200, description: 'A page of keys in the order of their bytes.', schema: 'KeyPage' },
      problems: ['invalid'],
    },
    handle: async (request) => {
      const { query } = request;
      checkQueryNames(query, ['prefix', 'limit', 'cursor']);
      const gte = utf8(query.get('prefix') ?? '');
      const range = gte.length === 0 ? {} : { gte, lt: prefixEnd(gte) };
      const page = { limit: limitOf(query, defaultLimit), cursor: query.get('cursor') ?? undefined };
      return answerRead(request, async (options) => {
        const { rows, cursor } = await kv.range({ ...range, ...page, reverse: false, keysOnly: false }, options);
        return { status: 200, body: { keys: rows.map(keyJson), cursor: cursor ?? null } };
      });
    },
  };
}

/** A write checks one revision, or that the key is missing. Other conditions are refused, since they must not be ignored. */
function revisionBeforePut(request: ApiRequest): number | undefined {
  const [match, noneMatch] = [request.header('if-match')?.trim(), request.header('if-none-match')?.trim()];
  if (noneMatch === '*' && match === undefined) return 0;
  if (noneMatch !== undefined) {
    throw new ServiceError('invalid', 'If-None-Match must be *, and come without If-Match', { field: 'If-None-Match' });
  }
  if (match === '*') throw new ServiceError('invalid', 'If-Match must be the ETag of the key', { field: 'If-Match' });
  return ifMatch(request);
}

/** A deletion checks one revision. If-None-Match is refused, since it must not be ignored. */
function revisionBeforeDelete(request: ApiRequest): number | undefined {
  if (request.header('if-none-match') === undefined) return ifMatch(request);
  throw new ServiceError('invalid', 'a deletion takes If-Match, but not If-None-Match', { field: 'If-None-Match' });
}

function keyOf(request: UnnamedRequest): Uint8Array {
  return utf8(request.params[0] ?? '');
}

function written({ revision, existed }: { readonly revision: number; readonly existed: boolean }): ApiResponse {
  return { status: 200, headers: { etag: `"${revision}"` }, body: { revision, existed } };
}

function noSuchKey(): ServiceError {
  return new ServiceError('notFound', 'there is no such key');
}

function keyJson({ key, value, createRevision, revision, version }: KvRow) {
  return { ...bytesFields('key', key), ...bytesFields('value', value), createRevision, revision, version };
}
