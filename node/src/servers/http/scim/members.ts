// SPDX-License-Identifier: Apache-2.0
// Reads the changes to a group's members from a request whose form `changes.ts` checks. The members are not part of the
// group's schema, because they are never returned. The functions throw ServiceError invalid.
import type { MemberChange } from '../../../services/people/scim-groups.ts';
import { parsePath } from './paths.ts';
import { badRequest, fieldOf, groupSchema } from './schemas.ts';
import type { Schema } from './schemas.ts';

const memberSchema: Schema = {
  ...groupSchema,
  attributes: [
    { name: 'members', type: 'complex', multiValued: true, subAttributes: [{ name: 'value', type: 'string' }] },
  ],
};

/** For POST and PUT. Providers omit an empty list. */
export function replacedMembers(body: unknown): readonly MemberChange[] {
  return [{ op: 'replace', ids: idsIn(membersIn(body)) }];
}

export function patchedMembers(body: unknown): readonly MemberChange[] {
  return [fieldOf(body, 'Operations')].flat().flatMap((operation): MemberChange | [] => {
    const [name, text, value] = ['op', 'path', 'value'].map((field) => fieldOf(operation, field));
    const op = (['add', 'remove', 'replace'] as const).find((one) => one === String(name).toLowerCase());
    if (op === undefined) return [];
    if (typeof text !== 'string' || text === '')
      return membersIn(value) === undefined ? [] : { op, ids: idsIn(membersIn(value)) };
    const path = parsePath(text, memberSchema);
    if (path === undefined) return [];
    if (path.filter.length > 0)
      return op === 'add' ? [] : { op: 'remove', ids: path.filter.map((one) => `${one.value}`) };
    // Entra ID lists the members to remove in the value. Without one, all are removed.
    return op === 'remove' && value === undefined ? { op: 'replace', ids: [] } : { op, ids: idsIn(value) };
  });
}

function membersIn(attributes: unknown): unknown {
  return fieldOf(attributes, 'members') ?? fieldOf(fieldOf(attributes, groupSchema.id), 'members');
}

function idsIn(members: unknown): readonly string[] {
  return [members ?? []].flat().map((member) => {
    const id = fieldOf(member, 'value');
    if (typeof id === 'string') return id;
    throw badRequest('invalidValue', 'each member must be an object with a value, which is the ID of a user');
  });
}
