// SPDX-License-Identifier: Apache-2.0
// Implements the SCIM endpoints for users.
import type { ScimAttributes, ScimChange, ScimResult, ScimUser } from '../../../services/people/scim-users.ts';
import { patched, replaced } from './changes.ts';
import { createdResponse, resourceResponse } from './messages.ts';
import type { Resource, ScimHandler, ScimRequest, ScimResponse, Source } from './messages.ts';
import type { Filter } from './paths.ts';
import { badRequest, userSchema } from './schemas.ts';
import type { ScimObject } from './schemas.ts';

export const userMethods: Readonly<Record<string, ScimHandler>> = {
  GET: async (request) => userResponse(await request.scimUsers.get(request.id, request.options), request),
  // Okta omits `externalId` from a PUT, so the old one is kept.
  PUT: async (request) => updateUser(request, ({ externalId }) => replaced(userSchema, request.body, { externalId })),
  PATCH: async (request) => updateUser(request, (old) => patched(userSchema, request.body, old)),
  DELETE: deleteUser,
};

export const userSource: Source = {
  schema: userSchema,
  read: async (request, filter) => (await candidatesOf(filter, request)).map(resourceOf),
};

/** Uses the index if the filter compares an indexed attribute. */
async function candidatesOf(filter: Filter, { scimUsers, options }: ScimRequest): Promise<readonly ScimUser[]> {
  const [userName, externalId] = ['userName', 'externalId'].map((name) =>
    filter.find(({ path }) => path.attribute.name === name)?.value.toString(),
  );
  return (userName ?? externalId) === undefined
    ? scimUsers.list(options)
    : scimUsers.find({ userName, externalId }, options);
}

export async function createUser(request: ScimRequest): Promise<ScimResponse> {
  const change = described(request, checked(replaced(userSchema, request.body)));
  const user = await request.scimUsers.create(change, request.options);
  describeResult(request, user);
  return createdResponse(userSchema, resourceOf(user), request);
}

async function updateUser(request: ScimRequest, change: (old: ScimAttributes) => ScimObject): Promise<ScimResponse> {
  const { scimUsers, id, options } = request;
  const user = await scimUsers.update(id, (old) => described(request, checked(change(old))), options);
  describeResult(request, user);
  return userResponse(user, request);
}

async function deleteUser(request: ScimRequest): Promise<ScimResponse> {
  const user = await request.scimUsers.get(request.id, request.options);
  described(request, { ...user.attributes, active: false });
  describeResult(request, await request.scimUsers.delete(user, request.options));
  return { status: 204 };
}

function checked(user: ScimObject): ScimChange {
  const { userName, externalId } = user;
  if (typeof userName !== 'string' || userName.trim() === '') throw badRequest('invalidValue', 'userName is required');
  if (typeof externalId !== 'string' || externalId.trim() === '')
    throw badRequest('invalidValue', 'externalId is required, and must equal the claim that oidc.scimClaim selects');
  return { ...user, userName, externalId };
}

/** Reports a change to the audit log, and returns it. */
function described({ describeChange }: ScimRequest, change: ScimChange): ScimChange {
  describeChange(`scim:${change.externalId}`, { userName: change.userName, active: change.active });
  return change;
}

/** A deactivation that matches nobody is normal before the first sign-in, but also results from a wrong mapping. */
function describeResult(
  { describeChange }: ScimRequest,
  { attributes, matchedUsers, remainingKeys }: ScimResult,
): void {
  describeChange(`scim:${attributes.externalId}`, { matchedUsers, remainingKeys });
}

function userResponse(user: ScimUser, request: ScimRequest): ScimResponse {
  return resourceResponse(userSchema, resourceOf(user), request);
}

/** authentik fails to read a user without `emails`, although RFC 7643 treats that like an empty list. */
function resourceOf(user: ScimUser): Resource {
  return { ...user, attributes: { emails: [], ...user.attributes, active: user.active } };
}
