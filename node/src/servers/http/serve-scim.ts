// SPDX-License-Identifier: Apache-2.0
// Serves SCIM 2.0, with which an identity provider deactivates people. SCIM has its own media type, errors and rules for
// unknown input, so it is not part of the operation table. It shares authentication and auditing with the other requests.
import { write } from '@shortlink/api/permissions.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { trackingWrites } from '../../services/shared/request-writes.ts';
import { callerOf, missingGrant } from '../auth/authorization.ts';
import type { Principal } from '../auth/principals.ts';
import { HttpError, problemResponse } from '../shared/error-body.ts';
import { RequestBody } from '../shared/request-body.ts';
import { requestTarget } from '../shared/request-target.ts';
import type { ServedRequest } from '../shared/served-request.ts';
import type { ApiServices } from './handlers.ts';
import { audited } from './request/audited-requests.ts';
import { readJsonBody } from './request/body.ts';
import type { DescribeChange } from './request/handler.ts';
import type { ApiResponse } from './request/invoke.ts';
import { RequestAuthentication } from './request/request-authentication.ts';
import { credentialsOf } from './request/request-credentials.ts';
import { endpoints } from './scim/endpoints.ts';
import type { ScimResponse } from './scim/messages.ts';

type ScimServices = Pick<ApiServices, 'authenticator' | 'singleSignOn' | 'scimUsers' | 'scimGroups' | 'events'>;

const basePath = '/scim/v2';
const mediaType = 'application/scim+json';
const mediaTypes = [mediaType, 'application/json'];
const permission = write('scim', 'users');

export function isScimPath(path: string): boolean {
  return path === basePath || path.startsWith(`${basePath}/`);
}

export async function serveScim(services: ScimServices, served: ServedRequest): Promise<ApiResponse> {
  const { status, headers, body } = await respond(services, served).catch((error: unknown) => {
    served.fail(error);
    return errorResponse(error);
  });
  if (body === undefined) return { status };
  return { status, headers: { ...headers, 'content-type': mediaType }, text: JSON.stringify(body) };
}

async function respond(services: ScimServices, served: ServedRequest): Promise<ScimResponse> {
  const { authenticator, singleSignOn, scimUsers, scimGroups, events } = services;
  const { message } = served;
  if (singleSignOn === undefined)
    throw new ServiceError('preconditionFailed', 'SCIM requires single sign-on; set oidc.issuer on every node');
  const { method = '', url = '', headers } = message;
  const { path, query } = requestTarget(url);
  const { template, id, handle } = route(method, path);
  const authentication = new RequestAuthentication(authenticator, credentialsOf(message, headers.authorization));
  served.operation = `SCIM ${method} ${template}`;
  served.authentication = authentication;
  const admit = async (): Promise<Principal> => {
    await authentication.load();
    const principal = authentication.authenticate();
    if (!mayProvision(principal)) throw missingGrant(permission);
    return principal;
  };
  const run = async (describeChange: DescribeChange): Promise<ScimResponse> => {
    await admit();
    await served.admit();
    const hasBody = method !== 'GET' && method !== 'DELETE';
    const body = hasBody ? (await readJsonBody(new RequestBody(served), { mediaTypes })).value : undefined;
    // Authenticate again, because the token may have been revoked while the body was arriving.
    const options = { deadlineMs: served.deadlineMs, actor: callerOf(await admit()) };
    const parameters = Object.fromEntries(new URLSearchParams(query));
    const baseUrl = `${singleSignOn.publicUrl}${basePath}`;
    const request = { scimUsers, scimGroups, baseUrl, id, parameters, body, describeChange };
    return trackingWrites(options.actor, async (actor) => handle({ ...request, options: { ...options, actor } }));
  };
  const timed = async (describeChange: DescribeChange) => served.withDeadline(run(describeChange));
  if (method === 'GET' || template.endsWith('.search')) return timed(() => undefined);
  const operation = { method, path: `${basePath}${template}` };
  return audited(events, { operation, path, principal: () => authentication.principal }, timed);
}

/** The `api` scope includes every grant, and can pass it on to signed tokens, but must not manage people. */
function mayProvision({ scope, signedId, may }: Principal): boolean {
  return scope === 'admin' || (scope === undefined && signedId === undefined && may(permission));
}

function route(method: string, path: string) {
  // A base URL with a trailing slash leads to empty segments.
  const segments = path
    .slice(basePath.length)
    .split('/')
    .filter((segment) => segment !== '');
  const candidates = [`/${segments.join('/')}`, ...(segments.length === 2 ? [`/${segments[0]}/{id}`] : [])];
  const template = candidates.find((one) => Object.hasOwn(endpoints, one));
  if (template === undefined)
    throw new HttpError('noSuchResource', `${path} is not a SCIM endpoint; only /Users and /Groups can be provisioned`);
  const handlers = endpoints[template] ?? {};
  const handle = handlers[method];
  const allow = Object.keys(handlers).join(', ');
  if (handle === undefined)
    throw new HttpError('methodNotAllowed', `this path does not support ${method}; use one of: ${allow}`, { allow });
  return { template, id: segments[1]?.replaceAll(/%3A/gi, ':') ?? '', handle };
}

function errorResponse(error: unknown): ScimResponse {
  const { headers, body: problem } = problemResponse(error);
  const kind = error instanceof ServiceError ? error.kind : '';
  const types: Readonly<Record<string, string | undefined>> = {
    invalid: error instanceof ServiceError ? error.title : undefined,
    malformed: 'invalidSyntax',
    conflict: 'uniqueness',
  };
  const status = kind === 'invalid' ? 400 : problem.status;
  const schemas = ['urn:ietf:params:scim:api:messages:2.0:Error'];
  return { status, headers, body: { schemas, status: String(status), scimType: types[kind], detail: problem.detail } };
}
