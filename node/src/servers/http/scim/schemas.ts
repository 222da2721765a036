// SPDX-License-Identifier: Apache-2.0
// The attributes of SCIM users and groups (RFC 7643), and their validation. Names match in any case. Providers send many more
// attributes, including a password, which are discarded.
import { ServiceError } from '@shortlink/common/errors.ts';

export type ScimObject = Readonly<Record<string, unknown>>;

/** The fields have the names that the Schemas endpoint uses. */
export interface Attribute {
  readonly name: string;
  readonly type: 'string' | 'boolean' | 'complex';
  readonly multiValued?: boolean;
  readonly required?: boolean;
  readonly caseExact?: boolean;
  readonly uniqueness?: 'server';
  readonly subAttributes?: readonly Attribute[];
}

/** A resource type. Its endpoint is the plural of its name. */
export interface Schema {
  readonly id: string;
  readonly name: string;
  readonly attributes: readonly Attribute[];
}

const text = (name: string): Attribute => ({ name, type: 'string' });

const userAttributes: readonly Attribute[] = [
  { ...text('userName'), required: true, uniqueness: 'server' },
  // Without it, a deactivation would succeed but affect no one.
  { ...text('externalId'), required: true, uniqueness: 'server', caseExact: true },
  { name: 'active', type: 'boolean', required: true },
  text('displayName'),
  { name: 'name', type: 'complex', subAttributes: ['formatted', 'familyName', 'givenName', 'middleName'].map(text) },
  {
    name: 'emails',
    type: 'complex',
    multiValued: true,
    subAttributes: [text('value'), text('type'), { name: 'primary', type: 'boolean' }],
  },
];

export const userSchema: Schema = {
  id: 'urn:ietf:params:scim:schemas:core:2.0:User',
  name: 'User',
  attributes: userAttributes,
};

export const groupSchema: Schema = {
  id: 'urn:ietf:params:scim:schemas:core:2.0:Group',
  name: 'Group',
  attributes: [
    { ...text('displayName'), required: true },
    { ...text('externalId'), caseExact: true },
  ],
};

const textMaxLength = 256;
const maxValues = 20;

/** The `scimType` values of RFC 7644, section 3.12, that no error kind implies. */
type ScimType = 'invalidFilter' | 'invalidPath' | 'invalidSyntax' | 'invalidValue' | 'mutability' | 'noTarget';

export function badRequest(scimType: ScimType, detail: string): ServiceError {
  return new ServiceError('invalid', detail, { title: scimType });
}

export function isObject(value: unknown): value is ScimObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function fieldOf(object: unknown, name: string): unknown {
  return isObject(object) ? Object.entries(object).find(([key]) => isSameName(key, name))?.[1] : undefined;
}

export function isSameName(a: string, b: string): boolean {
  return a.toLowerCase() === b.toLowerCase();
}

/** Returns the value in the form in which it is stored, or undefined if it is unassigned. @throws ServiceError invalid */
export function checkValue(attribute: Attribute, value: unknown): unknown {
  if (value === undefined || value === null) return undefined;
  if (attribute.multiValued !== true) return checkSingleValue(attribute, value);
  const given = [value].flat();
  if (given.length > maxValues)
    throw badRequest('invalidValue', `${attribute.name} can have at most ${maxValues} values`);
  const items = given.flatMap((item) => checkSingleValue(attribute, item) ?? []);
  return items.length === 0 ? undefined : items;
}

function checkSingleValue({ name, type, subAttributes = [] }: Attribute, value: unknown): unknown {
  if (type === 'string') {
    if (typeof value === 'string' && value.length <= textMaxLength) return value;
    throw badRequest('invalidValue', `${name} must be a string of at most ${textMaxLength} characters`);
  }
  if (type === 'boolean') {
    if (typeof value === 'boolean') return value;
    // Entra ID sends "True" and "False".
    if (typeof value === 'string' && /^(?:true|false)$/i.test(value)) return isSameName(value, 'true');
    throw badRequest('invalidValue', `${name} must be true or false`);
  }
  if (!isObject(value)) throw badRequest('invalidValue', `${name} must be an object`);
  const entries = subAttributes
    .map((one) => [one.name, checkValue(one, fieldOf(value, one.name))] as const)
    .filter(([, checked]) => checked !== undefined);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}
