// SPDX-License-Identifier: Apache-2.0
// The requests and responses that all SCIM resources share (RFC 7644, sections 3.4.2 and 3.9).
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import type { EventDetails } from '@shortlink/common/admin/audit-events.ts';
import type { ScimGroups } from '../../../services/people/scim-groups.ts';
import type { ScimRecord, ScimUsers } from '../../../services/people/scim-users.ts';
import type { WriteOptions } from '../../../services/shared/dependencies.ts';
import { maxResults } from './discovery.ts';
import { matches, parseFilter, project } from './paths.ts';
import type { Filter } from './paths.ts';
import { badRequest, fieldOf } from './schemas.ts';
import type { Schema, ScimObject } from './schemas.ts';

export interface ScimRequest {
  readonly scimUsers: ScimUsers;
  readonly scimGroups: ScimGroups;
  /** The public URL of /scim/v2. */
  readonly baseUrl: string;
  /** The value of `{id}` in the path. */
  readonly id: string;
  readonly parameters: unknown;
  readonly body: unknown;
  readonly options: WriteOptions;
  readonly describeChange: (target: string, details: EventDetails) => void;
}

export interface ScimResponse {
  readonly status: number;
  readonly body?: ScimObject;
  readonly headers?: Readonly<Record<string, string>>;
}

export type ScimHandler = (request: ScimRequest) => ScimResponse | Promise<ScimResponse>;

export type Resource = ScimRecord<object> & { readonly id: string };

export interface Source {
  readonly schema: Schema;
  /** Returns at least the resources that match the filter. */
  readonly read: (request: ScimRequest, filter: Filter) => Promise<readonly Resource[]>;
}

export function resourceResponse(schema: Schema, resource: Resource, request: ScimRequest): ScimResponse {
  return { status: 200, body: resourceJson(schema, resource, request) };
}

export function createdResponse(schema: Schema, resource: Resource, request: ScimRequest): ScimResponse {
  const headers = { location: locationOf(schema, resource, request) };
  return { status: 201, headers, body: resourceJson(schema, resource, request) };
}

/** The first source's schema must have every attribute of the others, because it defines the filter. */
export async function searchResponse(
  request: ScimRequest,
  ...sources: readonly [Source, ...Source[]]
): Promise<ScimResponse> {
  const { parameters } = request;
  const text = fieldOf(parameters, 'filter') ?? '';
  if (typeof text !== 'string') throw badRequest('invalidFilter', 'filter must be a string');
  const filter = parseFilter(text, sources[0].schema);
  const startIndex = Math.max(1, integerOf(parameters, 'startIndex') ?? 1);
  const count = Math.min(maxResults, Math.max(0, integerOf(parameters, 'count') ?? maxResults));
  const reads = sources.map(async ({ schema, read }) => (await read(request, filter)).map((one) => ({ schema, one })));
  const found = (await Promise.all(reads))
    .flat()
    .filter(({ one }) => matches({ ...one.attributes, id: one.id }, filter));
  const page = found
    .slice(startIndex - 1, startIndex - 1 + count)
    .map(({ schema, one }) => resourceJson(schema, one, request));
  return listResponse(page, found.length, startIndex);
}

export function listResponse(page: readonly ScimObject[], totalResults = page.length, startIndex = 1): ScimResponse {
  const schemas = ['urn:ietf:params:scim:api:messages:2.0:ListResponse'];
  return { status: 200, body: { schemas, totalResults, startIndex, itemsPerPage: page.length, Resources: page } };
}

function resourceJson(schema: Schema, resource: Resource, request: ScimRequest): ScimObject {
  const meta = {
    resourceType: schema.name,
    created: formatTimestamp(resource.createdAtMs),
    lastModified: formatTimestamp(resource.modifiedAtMs),
    location: locationOf(schema, resource, request),
  };
  const whole = { schemas: [schema.id], id: resource.id, ...resource.attributes, meta };
  const included = namesOf(request.parameters, 'attributes');
  if (included.length > 0) return project(schema, whole, included, false);
  return project(schema, whole, namesOf(request.parameters, 'excludedAttributes'), true);
}

function locationOf({ name }: Schema, { id }: Resource, { baseUrl }: ScimRequest): string {
  return `${baseUrl}/${name}s/${id}`;
}

function integerOf(parameters: unknown, name: string): number | undefined {
  const value = fieldOf(parameters, name) ?? '';
  if (value === '') return undefined;
  if (typeof value !== 'object' && Number.isSafeInteger(Number(value))) return Number(value);
  throw badRequest('invalidValue', `${name} must be an integer`);
}

function namesOf(parameters: unknown, name: string): readonly string[] {
  const texts = [fieldOf(parameters, name)].flat().filter((one) => typeof one === 'string');
  return texts.flatMap((text) => text.match(/[^\s,]+/g) ?? []).slice(0, 100);
}
