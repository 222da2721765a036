// SPDX-License-Identifier: Apache-2.0
// Runs one operation: checks the caller's scope, validates the input, checks the grants that the input requires, calls
// the handler and builds the response. A caller who cannot use the operation is rejected before the body is read.
import { isPathParameter } from '@shortlink/api/operation.ts';
import type { InputOf, Operation } from '@shortlink/api/operation.ts';
import { compiled, dropAfterFirstError, validate, validateParameter } from '@shortlink/api/validate.ts';
import { ackHeader } from '@shortlink/common/data/ack-level.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { userIdOf } from '@shortlink/common/people/user-ids.ts';
import type { Acks } from '../../../services/data/acks/acks.ts';
import { needsLookup } from '../../../services/people/owners.ts';
import type { Owners } from '../../../services/people/owners.ts';
import type { Caller } from '../../../services/shared/dependencies.ts';
import { trackingWrites } from '../../../services/shared/request-writes.ts';
import {
  callerOf,
  hasScope,
  missingPermission,
  missingScope,
  notMember,
  requirePermissions,
  viewerOf,
} from '../../auth/authorization.ts';
import type { Principal } from '../../auth/principals.ts';
import { ageHeader, problemOfError } from '../../shared/error-body.ts';
import { checkParameterNames } from '../../shared/parameter-names.ts';
import { ReadAge } from '../../shared/read-age.ts';
import type { JsonBody } from './body.ts';
import { JsonText, RawResponse, StreamedText } from './handler.ts';
import type { Context, DescribeChange, RequestMessage } from './handler.ts';
import { longListJson } from './long-list-json.ts';
import { ownerFieldsOf, ownerLimitOf, resolveOwnerFields, withWarnings } from './owner-fields.ts';
import type { RequestAuthentication } from './request-authentication.ts';
import { headerOptionsOf, isNotModified, nearHeader } from './request-headers.ts';
import { checkQueryEncoding } from './router.ts';
import type { RouteMatch } from './router.ts';
import { setWarningHeader } from './warning-header.ts';

/** Up to this many values, the issues of a body in which every value is invalid need only a few megabytes. */
const manyValues = 10_000;

export interface ApiRequest extends RouteMatch {
  readonly message: RequestMessage;
  readonly query: string;
  readonly authentication: RequestAuthentication;
  readonly newDeadline: Context['newDeadline'];
  readonly acks: Acks;
  readonly owners: Owners;
  readonly routingHint: string | undefined;
  /** Its deadline is final once the body has arrived. */
  readonly served: { readonly deadlineMs: number };
  /** Reserves the request's memory, and returns its body if the operation has one. @throws ServiceError, HttpError */
  readonly receive: () => Promise<JsonBody | undefined> | undefined;
  readonly reserveValues: Context['reserveValues'];
}

export interface ApiResponse {
  readonly status: number;
  readonly headers?: RawResponse['headers'];
  /** JSON, unless `headers` sets another content type. */
  readonly text?: string | undefined;
  /** A binary body, instead of `text`. */
  readonly bytes?: Uint8Array | undefined;
  /** A body of unknown length, instead of `text`. */
  readonly pieces?: AsyncIterable<string>;
  readonly failure?: RawResponse['failure'];
}

/** `handle` must be the handler of `request.operation`. @throws ServiceError, HttpError */
export async function invoke(
  request: ApiRequest,
  handle: (input: never, context: Context) => Promise<unknown>,
  describeChange: DescribeChange,
): Promise<ApiResponse> {
  const { operation, message, newDeadline, routingHint } = request;
  // Most requests need no records, and even an await of undefined allocates.
  const loading = loadCaller(request);
  if (loading !== undefined) await loading;
  const admitted = admit(request);
  const body = await request.receive();
  const { deadlineMs } = request.served;
  // Authenticate again, because the token may have been revoked while the body was arriving.
  const reloading = body && loadCaller(request);
  if (reloading !== undefined) await reloading;
  const { principal, limited } = body === undefined ? admitted : admit(request);
  const input = inputOf(request, body, principal);
  const resolving = principal && resolveOwners(request, input, principal);
  const warnings = resolving === undefined ? [] : await resolving;
  const ifCreator = principal && ownerLimitOf(request.id, operation, input, principal);
  if (limited !== undefined) requirePermissions(limited, operation.permissions?.(input as InputOf<Operation>) ?? []);

  const requested = headerOptionsOf(operation, message.headers);
  const { ack, consistency, idempotencyKey, ifRevision } = requested;
  const headers: Record<string, string> = {};
  if (routingHint !== undefined) headers[nearHeader] = routingHint;
  if (requested.near === 'ask' && routingHint !== undefined) return hintRequired(headers);
  const near = requested.near === 'ask' ? undefined : requested.near;
  const caller = principal && callerOf(principal);
  const setHeader = (name: string, value: string): void => void (headers[name] = value);
  setWarningHeader({ setHeader }, warnings);
  const age = new ReadAge();
  const run = (actor: Caller | undefined): Promise<unknown> => {
    const options = { deadlineMs, consistency, onAge: age.onAge, idempotencyKey, ifRevision, near, actor, ifCreator };
    return handle(input as never, {
      options,
      newDeadline,
      principal,
      message,
      bodyText: body?.text ?? '',
      reserveValues: request.reserveValues,
      setHeader,
      describeChange,
    });
  };
  try {
    const value = await (caller === undefined || operation.method === 'GET'
      ? run(caller)
      : trackingWrites(caller, ack === undefined ? run : (actor) => request.acks.run(ack, { actor, deadlineMs }, run)));
    if (ack !== undefined) setHeader(ackHeader, String(ack));
    if (age.ms !== undefined) Object.assign(headers, ageHeader(age.ms));
    return responseOf(request, withWarnings(operation, value, warnings), headers);
  } catch (error) {
    throw age.attachTo(error);
  }
}

/** Resolves the owners in `input`, and returns warnings. Returns undefined if nothing needs a lookup. */
function resolveOwners(
  { id, operation, owners, served }: ApiRequest,
  input: Record<string, unknown>,
  principal: Principal,
): Promise<readonly string[]> | undefined {
  const named = ownerFieldsOf(id, input);
  if (named.length === 0) return undefined;
  const viewer = viewerOf(principal);
  // Any visitor of a web page can read the page's signed token, so it resolves only the user:ID that receives a link.
  const fields = named.filter(({ use, text }) =>
    principal.signedId === undefined
      ? needsLookup(text, use, viewer)
      : use === 'recipient' && userIdOf(text) !== undefined,
  );
  if (fields.length === 0) return undefined;
  const hasCursor = (input['cursor'] ?? Reflect.get(Object(input['body']), 'cursor')) !== undefined;
  const options = { deadlineMs: served.deadlineMs, actor: callerOf(principal), viewer, hasCursor };
  const name = [input['name'], input['domain']].find((value) => typeof value === 'string');
  return resolveOwnerFields(owners, fields, options, name).then((warnings) => {
    // A grant names an exact creator ID, so it keeps applying to the text that the request has.
    if (missingPermission(principal, operation.permissions?.(input as InputOf<Operation>) ?? []) !== undefined)
      for (const { text, set } of fields) set(text);
    return warnings;
  });
}

/** @throws ServiceError invalid or malformed */
function inputOf(
  request: ApiRequest,
  body: JsonBody | undefined,
  principal: Principal | undefined,
): Record<string, unknown> {
  const { body: schema, bodyName } = request.operation;
  const input = parametersOf(request, principal?.selectedOwner);
  if (schema !== undefined && body !== undefined && body.valueCount > manyValues)
    dropAfterFirstError(schema, body.value);
  input['body'] = schema && validate(compiled(schema), body?.value, bodyName);
  return input;
}

/** Ends a long response once its caller's credentials have expired or were revoked. */
async function* whileAdmitted(request: ApiRequest, pieces: AsyncIterable<string>): AsyncGenerator<string> {
  for await (const piece of pieces) {
    await request.authentication.load();
    admit(request);
    yield piece;
  }
}

/** @throws ServiceError preconditionFailed */
function responseOf(request: ApiRequest, value: unknown, headers: Record<string, string>): ApiResponse {
  if (value instanceof RawResponse) {
    const { text, bytes, failure } = value;
    return { status: value.status, headers: { ...headers, ...value.headers }, text, bytes, failure };
  }
  const { operation, message } = request;
  if (operation.response.headers?.['ETag'] !== undefined)
    headers['etag'] = `"${(value as { readonly revision: number }).revision}"`;
  const { status, schema } = operation.response;
  if (schema === undefined) return { status, headers };
  if (value instanceof StreamedText) return { status, headers, pieces: whileAdmitted(request, value.pieces) };
  if (operation.method === 'GET' && isNotModified(message.headers, headers['etag'])) return { status: 304, headers };
  const bytes = longListJson(value);
  if (bytes !== undefined) return { status, headers: { 'content-type': 'application/json', ...headers }, bytes };
  return { status, headers, text: value instanceof JsonText ? value.text : JSON.stringify(value) };
}

function hintRequired(offer: Readonly<Record<string, string>>): ApiResponse {
  const error = new ServiceError('preconditionFailed', 'repeat the request with the X-Shortlink-Near of this response');
  const problem = problemOfError(error);
  const headers = { ...offer, 'content-type': 'application/problem+json' };
  return { status: problem.status, headers, text: JSON.stringify(problem) };
}

/** Loads the records that `admit` needs. Returns undefined if it needs none. */
function loadCaller({ operation, authentication }: ApiRequest): Promise<void> | undefined {
  return operation.access === 'public' ? undefined : authentication.load();
}

/**
 * Authenticates the caller. `limited` is set if the principal lacks the operation's scope, in which case its grants
 * must be checked.
 */
function admit({ operation, authentication }: ApiRequest): {
  readonly principal?: Principal;
  readonly limited?: Principal;
} {
  const { access } = operation;
  if (access === 'public') return {};
  const principal = authentication.authenticate();
  if (principal.deniedTeam !== undefined) throw notMember(principal.deniedTeam);
  if (access === 'authenticated' || hasScope(principal, access)) return { principal };
  if (operation.allowsAuditors === true && principal.isAuditor === true) return { principal };
  if (operation.permissions === undefined) throw missingScope(access);
  return { principal, limited: principal };
}

function parametersOf(
  { id, operation, pathValues, query }: ApiRequest,
  selectedOwner: string | undefined,
): Record<string, unknown> {
  // Operations that redirect read the query themselves. It is either passed on to the live listener, or comes from an
  // identity provider, which may add parameters of its own.
  if (operation.response.status >= 300) return {};
  if (operation.parameters === undefined && query === '') return {};
  const { parameters = {} } = operation;
  checkQueryEncoding(query);
  const queryValues = new URLSearchParams(query);
  // The schema requires this parameter, because an optional one has another type in generated clients.
  if (id === 'listLinks' && selectedOwner !== undefined && !queryValues.has('creatorId'))
    queryValues.set('creatorId', selectedOwner);
  const known = Object.keys(parameters).filter((name) => !isPathParameter(operation, name));
  checkParameterNames(queryValues, known);
  const entries = Object.entries(parameters).map(([name, schema]) => {
    const inPath = pathValues.get(name);
    return [name, validateParameter(schema, inPath === undefined ? queryValues.getAll(name) : [inPath], name)] as const;
  });
  return Object.fromEntries(entries);
}
