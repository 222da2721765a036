// SPDX-License-Identifier: Apache-2.0
// Replaces the people whom a request names with their owner IDs, before its permissions are checked and its handler runs.
import type { InputOf, Operation } from '@shortlink/api/operation.ts';
import type { operations } from '@shortlink/api/resources/all.ts';
import { z } from 'zod';
import type { Owners, ResolvedOwner, ResolveOptions } from '../../../services/people/owners.ts';
import { namesPerson, personPrefix } from '../../../services/people/person-names.ts';
import { addressIn, union } from '../../../services/people/user-record.ts';
import type { User } from '../../../services/people/users.ts';
import { formatGrant, personGrant } from '../../auth/grants.ts';
import { JsonText, RawResponse, StreamedText } from './handler.ts';

/**
 * - `filter` selects links, and `link` is the owner of a new one.
 * - `grant` receives existing links or a permission, so it fails if the person cannot be looked up.
 * - `item` is a `grant` in a list, whose other items must apply even if this one is ambiguous.
 * - `exact` is compared with other creator IDs, so only `person:` is resolved.
 * - `key` is an `exact` field of a new key.
 */
type Use = 'filter' | 'link' | 'grant' | 'item' | 'exact' | 'key';

interface OwnerField {
  readonly text: string;
  readonly use: Use;
  readonly set: (creatorId: string) => void;
}

export interface ResolvedFields {
  readonly warnings: readonly string[];
  readonly namedPeople: readonly User[];
}

export const noOwners: ResolvedFields = { warnings: [], namedPeople: [] };

type Table = typeof operations;

const warningsMax = 10;

function field<T extends object>(parent: T, key: keyof T, use: Use): readonly OwnerField[] {
  const text = parent[key];
  if (typeof text !== 'string' || !(namesPerson(text) || addressIn(text) !== undefined)) return [];
  return [{ text, use, set: (creatorId) => void Reflect.set(parent, key, creatorId) }];
}

function items(list: readonly string[] = []): readonly OwnerField[] {
  return list.flatMap((_, i) => field(list, i, 'item'));
}

function grantOwners(grants: readonly string[] = []): readonly OwnerField[] {
  return grants.flatMap((given, i): OwnerField | [] => {
    const grant = personGrant(given);
    if (grant === undefined) return [];
    const set = (value: string): void =>
      void Reflect.set(grants, i, value === grant.value ? given : formatGrant({ ...grant, value }));
    return { text: grant.value, use: 'key', set };
  });
}

/** The row keeps the text as a former owner, with which an import before a merge has derived its code. */
function importedOwner(row: InputOf<Table['importLinks']>['body']['links'][number]): readonly OwnerField[] {
  const { source } = row;
  return field(row, 'creatorId', 'filter').map(({ text, use }) => ({
    text,
    use,
    set: (creatorId) => {
      row.creatorId = creatorId;
      row.source =
        creatorId === text ? source : { ...source, formerCreatorIds: [text, ...(source?.formerCreatorIds ?? [])] };
    },
  }));
}

/** The owner fields of request bodies. A `creatorId` parameter is always a filter, and bans resolve their own value. */
export const bodyOwners: {
  readonly [Id in keyof Table]?: (body: InputOf<Table[Id]>['body']) => readonly OwnerField[];
} = {
  createLink: (body) => field(body, 'creatorId', 'link'),
  createLinks: ({ links }) => links.flatMap((link) => field(link, 'creatorId', 'link')),
  change: (parts) =>
    parts.flatMap(({ type, fields }) => (type === 'createLink' ? field(fields, 'creatorId', 'link') : [])),
  // A repeated import derives its codes from the owner, so it must keep an ID under which it has created links.
  importLinks: (body) => [...field(body, 'defaultCreatorId', 'filter'), ...body.links.flatMap(importedOwner)],
  transferLink: (body) => [...field(body, 'creatorId', 'grant'), ...field(body, 'ifCreatorId', 'exact')],
  purgeLinks: (body) => field(body, 'creatorId', 'filter'),
  createSharedReport: (body) => field(body, 'creatorId', 'filter'),
  updateSharedReport: (body) => field(body, 'creatorId', 'grant'),
  createWebhook: (body) => field(body, 'creatorId', 'grant'),
  updateWebhook: (body) => field(body, 'creatorId', 'grant'),
  createApiKey: (body) => [...field(body, 'creatorId', 'key'), ...grantOwners(body.grants)],
  putDomain: ({ creators }) => items(creators),
  setTeam: ({ members }) => items(members),
};

/** Returns the fields of a validated input that name a person or an address. */
export function ownerFieldsOf(id: string, input: Record<string, unknown>): readonly OwnerField[] {
  return bodyOwners[id as keyof Table]?.(input['body'] as never) ?? field(input, 'creatorId', 'filter');
}

/** Changes the fields in place. @throws ServiceError */
export async function resolveOwnerFields(
  owners: Owners,
  fields: readonly OwnerField[],
  options: ResolveOptions,
): Promise<ResolvedFields> {
  const resolve = async ({ text, use }: OwnerField): Promise<ResolvedOwner> => {
    if (use === 'filter' || use === 'link')
      return owners.resolveIfAvailable(text, { ...options, isFilter: use === 'filter' });
    if ((use === 'exact' || use === 'key') && !text.startsWith(personPrefix)) return { creatorId: text };
    return owners.resolve(text, { ...options, mustBeUnique: use !== 'item', isCredential: use === 'key' });
  };
  const results = new Map<string, Promise<ResolvedOwner>>();
  const replacing = fields.map(async (one) => {
    const key = `${one.use} ${one.text}`;
    const result = results.get(key) ?? resolve(one);
    results.set(key, result);
    const { creatorId, warning } = await result;
    one.set(creatorId);
    return warning;
  });
  const literal = fields.filter(({ text }) => !namesPerson(text) && text !== options.actor?.creatorId);
  const addresses = union(literal.map(({ text }) => text));
  const isBulk = literal.every(({ use }) => use === 'link' || use === 'filter');
  const checking = isBulk ? owners.sampledWarnings(addresses, options) : owners.addressWarnings(addresses, options);
  const found = await Promise.all([Promise.all(replacing), checking]);
  // This warning is the same for every address, so it reveals nobody.
  const general = literal
    .filter(({ use }) => (use === 'grant' || use === 'item') && !options.viewer.seesPeople)
    .map(
      ({ text }) =>
        `"${text}" is a literal creator ID, which may not be that of the person at this address; for a person, use user:ID`,
    );
  const namedPeople = (await Promise.all(results.values())).flatMap(({ person }) => person ?? []);
  return { warnings: union(...found, general).slice(0, warningsMax), namedPeople };
}

/** Adds warnings to a response body, if its schema has a field for them. */
export function withWarnings(
  { response: { schema } }: Operation,
  value: unknown,
  warnings: readonly string[],
): unknown {
  if (warnings.length === 0 || !(schema instanceof z.ZodObject && 'warnings' in schema.shape)) return value;
  if (value instanceof JsonText || value instanceof StreamedText || value instanceof RawResponse) return value;
  const body = value as { readonly warnings?: readonly string[] };
  return { ...body, warnings: union(warnings, body.warnings) };
}
