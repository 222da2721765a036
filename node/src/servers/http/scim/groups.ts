// SPDX-License-Identifier: Apache-2.0
// Implements the SCIM endpoints for groups.
import type { GroupAttributes, MemberChange, ScimGroup } from '../../../services/people/scim-groups.ts';
import { patched, replaced } from './changes.ts';
import { patchedMembers, replacedMembers } from './members.ts';
import { createdResponse, resourceResponse } from './messages.ts';
import type { ScimHandler, ScimRequest, ScimResponse, Source } from './messages.ts';
import { badRequest, groupSchema } from './schemas.ts';
import type { ScimObject } from './schemas.ts';

export const groupMethods: Readonly<Record<string, ScimHandler>> = {
  GET: async (request) =>
    resourceResponse(groupSchema, await request.scimGroups.get(request.id, request.options), request),
  PUT: async (request) =>
    updateGroup(request, () => replaced(groupSchema, request.body), replacedMembers(request.body)),
  PATCH: async (request) =>
    updateGroup(request, (old) => patched(groupSchema, request.body, old), patchedMembers(request.body)),
  DELETE: async (request) => {
    const { scimGroups, id, options } = request;
    describe(request, await scimGroups.get(id, options));
    await scimGroups.delete(id, options);
    return { status: 204 };
  },
};

export const groupSource: Source = {
  schema: groupSchema,
  read: async ({ scimGroups, options }) => scimGroups.list(options),
};

export async function createGroup(request: ScimRequest): Promise<ScimResponse> {
  const { scimGroups, body, options } = request;
  const group = await scimGroups.create(checked(replaced(groupSchema, body)), replacedMembers(body), options);
  describe(request, group);
  return createdResponse(groupSchema, group, request);
}

async function updateGroup(
  request: ScimRequest,
  change: (old: GroupAttributes) => ScimObject,
  members: readonly MemberChange[],
): Promise<ScimResponse> {
  const group = await request.scimGroups.update(request.id, (old) => checked(change(old)), members, request.options);
  describe(request, group);
  return resourceResponse(groupSchema, group, request);
}

function describe({ describeChange }: ScimRequest, { id, attributes }: ScimGroup): void {
  describeChange(`scim-group:${id}`, { displayName: attributes.displayName });
}

function checked(group: ScimObject): GroupAttributes {
  const { displayName } = group;
  if (typeof displayName === 'string' && displayName.trim() !== '') return { ...group, displayName };
  throw badRequest('invalidValue', 'displayName is required');
}
