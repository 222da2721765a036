// SPDX-License-Identifier: Apache-2.0
// The protocol of Shlink's REST API: its versions, credentials and problem types.
import { ServiceError } from '@shortlink/common/errors.ts';
import { preflightHeaders } from '../../shared/cors.ts';
import { HttpError, problemResponse } from '../../shared/error-body.ts';
import { requestTarget } from '../../shared/request-target.ts';
import type { ApiResponse } from '../request/invoke.ts';
import { newRouter } from '../request/router.ts';
import type { Exchange } from './exchange.ts';
import { parseFields } from './form-reader.ts';
import { hasKind } from './link-calls.ts';
import { readFields } from './shlink-body.ts';
import { shlinkFieldNames } from './shlink-fields.ts';
import { shlinkRoutes } from './shlink-routes.ts';
import type { ShlinkRoute } from './shlink-routes.ts';

/** `inVersion2` is the type under /rest/v1 and /rest/v2. */
const problemTypes = {
  'invalid-data': { status: 400, title: 'Invalid data', inVersion2: 'INVALID_ARGUMENT' },
  'non-unique-slug': { status: 400, title: 'Invalid custom slug', inVersion2: 'INVALID_SLUG' },
  'missing-authentication': { status: 401, title: 'Invalid authorization', inVersion2: 'INVALID_AUTHORIZATION' },
  'invalid-api-key': { status: 401, title: 'Invalid API key', inVersion2: 'INVALID_API_KEY' },
  'short-url-not-found': { status: 404, title: 'Short URL not found', inVersion2: 'INVALID_SHORTCODE' },
  'not-found': { status: 404, title: 'Not found', inVersion2: 'NOT_FOUND' },
  'mercure-not-configured': {
    status: 501,
    title: 'Mercure integration not configured',
    inVersion2: 'MERCURE_NOT_CONFIGURED',
  },
  'not-implemented': { status: 501, title: 'Not implemented', inVersion2: 'NOT_IMPLEMENTED' },
} as const;

/** What is known about a request so far, for its error response. */
interface Subject {
  readonly isVersion2: boolean;
  hasKey?: boolean;
  shortCode?: string | undefined;
  customSlug?: unknown;
}

const route = newRouter<ShlinkRoute>(shlinkRoutes);
const methods = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE'];

export async function serveShlink(exchange: Exchange): Promise<ApiResponse> {
  const { path, query } = requestTarget(exchange.message.url ?? '');
  const subject: Subject = { isVersion2: /^\/+rest\/v[12]\//.test(path) };
  const work = run(exchange, path.replace(/^\/+rest(?:\/v\d)?/, '').replace(/\/$/, ''), query, subject);
  const response = await exchange.respond(work, (error) => errorResponse(error, subject));
  if (!exchange.services.authenticator.isConfigured) return response;
  // Shlink's web client and extensions rely on this. It is safe, because a page can only send a key that it knows.
  return { ...response, headers: { ...response.headers, 'access-control-allow-origin': '*' } };
}

async function run(exchange: Exchange, path: string, queryText: string, subject: Subject): Promise<ApiResponse> {
  const { method = '', headers } = exchange.message;
  if (method === 'OPTIONS') return { status: 204, headers: preflightHeaders(methods, headers) };
  const { id, operation, pathValues } = route(method, path);
  if (id === 'shorten' && method === 'HEAD') throw new HttpError('methodNotAllowed', 'use GET', { allow: 'GET' });
  const query = parseFields(queryText);
  subject.shortCode = pathValues.get('code');
  if (id !== 'health') {
    const key = (id === 'shorten' ? query.get('apiKey') : null) ?? headers['x-api-key']?.toString();
    subject.hasKey = key !== undefined && key !== '';
    await exchange.authenticate(key);
    await exchange.admit(`Shlink ${id}`);
  }
  if ('unsupported' in operation)
    return problem(id === 'mercure' ? 'mercure-not-configured' : 'not-implemented', subject, {
      detail: operation.unsupported,
    });
  const body = operation.hasBody && (await readFields(exchange));
  subject.customSlug = Reflect.get(Object(body) as object, 'customSlug') ?? query.get('customSlug');
  return operation.handle({ exchange, query, body, shortCode: subject.shortCode });
}

function errorResponse(error: unknown, subject: Subject): ApiResponse {
  const { status, headers, body } = problemResponse(error);
  const { detail } = body;
  const { hasKey, shortCode, customSlug } = subject;
  const field = body.field?.replace(/[.[].*/, '');
  if (hasKind(error, 'unauthenticated'))
    return hasKey === true
      ? problem('invalid-api-key', subject, { detail: 'the API key is invalid, expired or revoked' })
      : problem('missing-authentication', subject, {
          detail: 'send an API key in the header X-Api-Key',
          expectedHeaders: ['X-Api-Key'],
        });
  if (hasKind(error, 'notFound', 'gone')) return problem('short-url-not-found', subject, { detail, shortCode });
  if (hasKind(error, 'conflict')) return problem('non-unique-slug', subject, { detail, customSlug });
  if (hasKind(error, 'invalid', 'malformed')) {
    const invalidElements = field === undefined ? [] : [shlinkFieldNames.get(field) ?? field];
    return problem('invalid-data', subject, { detail, invalidElements });
  }
  if (!(error instanceof ServiceError) && status === 404)
    return problem('not-found', subject, { detail: "this path is not part of Shlink's REST API" });
  // Shlink has no type for the remaining errors, such as a rate limit.
  return { status, headers, text: JSON.stringify(body) };
}

function problem(name: keyof typeof problemTypes, { isVersion2 }: Subject, fields: object): ApiResponse {
  const { status, title, inVersion2 } = problemTypes[name];
  const type = isVersion2 ? inVersion2 : `https://shlink.io/api/error/${name}`;
  const text = JSON.stringify({ type, title, status, ...fields });
  return { status, headers: { 'content-type': 'application/problem+json' }, text };
}
