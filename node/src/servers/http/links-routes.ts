// SPDX-License-Identifier: Apache-2.0
// Defines the HTTP routes that create, read, change, delete and list links.
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { Link } from '../../core/statemachine/rows/link.ts';
import type { NewLink } from '../../services/links/link-fields.ts';
import type { LinksService } from '../../services/links/links.ts';
import type { CreateOutcome } from '../../services/links/propose-links.ts';
import { permissionsForNewLinks } from '../auth/grants.ts';
import { problemOfError } from './error-body.ts';
import { Fields } from './fields.ts';
import { linkJson } from './link-json.ts';
import { checkQueryNames, limitOf } from './query-parameters.ts';
import type { OpenApiParameter, ApiResponse, Route, UnnamedRequest } from './route.ts';
import { answerRead } from './route.ts';
import {
  consistencyParameter,
  cursorParameter,
  idempotencyParameter,
  ifMatch,
  ifMatchParameter,
  mutation,
} from './shared-parameters.ts';

const codeParameter: OpenApiParameter = {
  name: 'code',
  in: 'path',
  required: true,
  description: 'The code. Slashes in it may be written as / or as %2F.',
  schema: { type: 'string' },
};
const listParameters: readonly OpenApiParameter[] = [
  { name: 'creatorId', in: 'query', required: true, description: 'Creator of the links.', schema: { type: 'string' } },
  {
    name: 'limit',
    in: 'query',
    description: 'Most links of the page; also a page before the last one may have fewer.',
    schema: { type: 'integer', minimum: 1, maximum: limits.listMaxLinks, default: 100 },
  },
  cursorParameter,
];
const etagHeader = { ETag: 'The revision of the link.' };
const defaultListLimit = 100;

export function linksRoutes(links: LinksService): readonly Route[] {
  return [
    createRoute(links),
    listRoute(links),
    batchRoute(links),
    getRoute(links),
    updateRoute(links),
    deleteRoute(links),
  ];
}

function createRoute(links: LinksService): Route {
  return {
    method: 'POST',
    path: '/api/v1/links',
    scope: 'api',
    rights: async (request) => permissionsForNewLinks([readNewLink(await request.json(), '')]),
    operation: {
      id: 'createLink',
      tag: 'links',
      summary: 'Create a link',
      parameters: [idempotencyParameter],
      request: 'NewLink',
      success: {
        status: 201,
        description: 'The link.',
        schema: 'Link',
        headers: { ...etagHeader, Location: 'Path of the link in this API.' },
      },
      problems: ['conflict', 'invalid', 'idempotencyMismatch', 'tooLarge', 'unsupportedMediaType'],
    },
    handle: async (request) => {
      const link = await links.create(readNewLink(await request.json(), ''), mutation(request));
      const path = link.code.split('/').map(encodeURIComponent).join('/');
      const { headers, ...response } = linkResponse(link);
      return { ...response, status: 201, headers: { ...headers, location: `/api/v1/links/${path}` } };
    },
  };
}

function batchRoute(links: LinksService): Route {
  return {
    method: 'POST',
    path: '/api/v1/links:batch',
    scope: 'api',
    rights: async (request) => permissionsForNewLinks(newLinksOf(await request.json())),
    operation: {
      id: 'createLinks',
      tag: 'links',
      summary: 'Create up to 1,000 links',
      description:
        'Each link succeeds or fails by itself; the results are in the order of the links. A link that does not fit the schema fails the whole request.',
      parameters: [idempotencyParameter],
      request: 'NewLinks',
      success: { status: 200, description: 'One result per link.', schema: 'BatchResults' },
      problems: ['invalid', 'tooLarge', 'unsupportedMediaType'],
    },
    handle: async (request) => {
      const outcomes = await links.createBatch(newLinksOf(await request.json()), mutation(request));
      return { status: 200, body: { results: outcomes.map(batchResult) } };
    },
  };
}

function getRoute(links: LinksService): Route {
  return {
    method: 'GET',
    path: '/api/v1/links/{code}',
    scope: 'api',
    rights: async (request) => [{ action: 'read', item: 'code', value: codeOf(request) }],
    operation: {
      id: 'getLink',
      tag: 'links',
      summary: 'Read a link',
      parameters: [codeParameter, consistencyParameter],
      success: { status: 200, description: 'The link.', schema: 'Link', headers: etagHeader },
      problems: ['notFound', 'gone', 'invalid'],
    },
    handle: async (request) =>
      answerRead(request, async (options) => linkResponse(await links.get(codeOf(request), options))),
  };
}

function updateRoute(links: LinksService): Route {
  return {
    method: 'PATCH',
    path: '/api/v1/links/{code}',
    scope: 'api',
    rights: async (request) => [{ action: 'write', item: 'code', value: codeOf(request) }],
    operation: {
      id: 'updateLink',
      tag: 'links',
      summary: 'Change a link',
      description: 'Fields that the request leaves out do not change.',
      parameters: [codeParameter, ifMatchParameter, idempotencyParameter],
      request: 'LinkChanges',
      success: { status: 200, description: 'The changed link.', schema: 'Link', headers: etagHeader },
      problems: [
        'notFound',
        'gone',
        'preconditionFailed',
        'invalid',
        'idempotencyMismatch',
        'tooLarge',
        'unsupportedMediaType',
      ],
    },
    handle: async (request) => {
      const fields = new Fields(await request.json(), ['url', 'expiresAt', 'disabled']);
      const changes = { ...linkChangesOf(fields), ifRevision: ifMatch(request) };
      return linkResponse(await links.update(codeOf(request), changes, mutation(request)));
    },
  };
}

function deleteRoute(links: LinksService): Route {
  return {
    method: 'DELETE',
    path: '/api/v1/links/{code}',
    scope: 'api',
    rights: async (request) => [{ action: 'write', item: 'code', value: codeOf(request) }],
    operation: {
      id: 'deleteLink',
      tag: 'links',
      summary: 'Delete a link',
      description: 'Its code is not reused, unless the policy of the cluster allows it.',
      parameters: [codeParameter, ifMatchParameter, idempotencyParameter],
      success: { status: 204, description: 'The link was deleted.' },
      problems: ['notFound', 'gone', 'preconditionFailed', 'invalid', 'idempotencyMismatch'],
    },
    handle: async (request) => {
      await links.delete(codeOf(request), { ...mutation(request), ifRevision: ifMatch(request) });
      return { status: 204 };
    },
  };
}

function listRoute(links: LinksService): Route {
  return {
    method: 'GET',
    path: '/api/v1/links',
    scope: 'api',
    rights: async ({ query }) => [{ action: 'read', item: 'creatorId', value: listQuery(query).creatorId }],
    operation: {
      id: 'listLinks',
      tag: 'links',
      summary: 'List the links of a creator',
      parameters: [...listParameters, consistencyParameter],
      success: { status: 200, description: 'A page of links in the order of their creation.', schema: 'LinkPage' },
      problems: ['invalid'],
    },
    handle: async (request) => {
      const { creatorId, limit, cursor } = listQuery(request.query);
      return answerRead(request, async (options) => {
        const page = await links.list({ creatorId, limit, cursor }, options);
        return { status: 200, body: { links: page.links.map(linkJson), cursor: page.cursor ?? null } };
      });
    },
  };
}

function listQuery(parameters: URLSearchParams) {
  checkQueryNames(parameters, ['creatorId', 'limit', 'cursor']);
  const creatorId = parameters.get('creatorId');
  if (creatorId === null) throw new ServiceError('invalid', 'creatorId is missing', { field: 'creatorId' });
  return { creatorId, limit: limitOf(parameters, defaultListLimit), cursor: parameters.get('cursor') ?? undefined };
}

/** `path` begins the names of fields in the error. @throws ServiceError invalid */
function newLinksOf(body: unknown): readonly NewLink[] {
  const rows = new Fields(body, ['links']).array('links');
  return rows.map((row, i) => readNewLink(row, `links[${i}]`));
}

export function readNewLink(value: unknown, path: string): NewLink {
  const fields = new Fields(value, ['url', 'code', 'codeLength', 'expiresAt', 'creatorId'], path);
  return {
    url: fields.string('url'),
    code: fields.optionalString('code'),
    codeLength: fields.optionalInteger('codeLength'),
    // Answers have null where a link has no expiry, so requests may, too.
    expiresAtMs: fields.optionalTimestamp('expiresAt') ?? undefined,
    creatorId: fields.optionalString('creatorId'),
  };
}

/** @throws ServiceError invalid */
export function linkChangesOf(fields: Fields) {
  return {
    url: fields.optionalString('url'),
    expiresAtMs: fields.optionalTimestamp('expiresAt'),
    disabled: fields.optionalBoolean('disabled'),
  };
}

function codeOf(request: UnnamedRequest): string {
  return request.params[0] ?? '';
}

function linkResponse(link: Link): ApiResponse {
  return { status: 200, headers: { etag: `"${link.revision}"` }, body: linkJson(link) };
}

function batchResult(outcome: CreateOutcome) {
  if (outcome.ok) return { status: 201, link: linkJson(outcome.link) };
  const error = problemOfError(outcome.error);
  return { status: error.status, error };
}
