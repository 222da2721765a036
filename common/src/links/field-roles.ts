// SPDX-License-Identifier: Apache-2.0
// Selects the fields of a link by the roles that `link-attributes.ts` declares. The comparison of links, the codes of
// imported rows, the replacement of addresses, the purge of events and the restore take their fields from here.
import type { FieldRoles } from './attribute-specs.ts';
import { baseFields, linkAttributes } from './link-attributes.ts';

const linkFields = { ...baseFields, ...linkAttributes };

export type LinkFieldName = keyof typeof linkFields;

export type FieldWith<Role extends keyof FieldRoles, Value extends FieldRoles[Role]> = {
  [Name in LinkFieldName]: (typeof linkFields)[Name]['roles'][Role] extends Value ? Name : never;
}[LinkFieldName];

/** Returns the fields whose role has one of these values, in the order of the tables. */
export function fieldsWith<Role extends keyof FieldRoles, const Value extends FieldRoles[Role]>(
  role: Role,
  ...values: readonly Value[]
): readonly FieldWith<Role, Value>[] {
  const names = Object.keys(linkFields) as readonly LinkFieldName[];
  return names.filter((name): name is FieldWith<Role, Value> => values.some((value) => value === rolesOf(name)[role]));
}

export function rolesOf(name: LinkFieldName): FieldRoles {
  return linkFields[name].roles;
}

/** Returns a field's name in the APIs. */
export function apiNameOfField(name: LinkFieldName): string {
  const spec = linkFields[name];
  return 'apiName' in spec ? spec.apiName : name;
}
