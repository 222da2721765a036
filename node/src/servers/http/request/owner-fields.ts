// SPDX-License-Identifier: Apache-2.0
// Decides which owners a request means, before its permissions are checked and its handler runs. It replaces the people
// whom the request names with their owner IDs, and applies the selected team to a request that names none.
import type { InputOf, Operation } from '@shortlink/api/operation.ts';
import type { operations } from '@shortlink/api/resources/all.ts';
import { isPersonName, mayNamePerson, parseOwner } from '@shortlink/common/people/owner-names.ts';
import { z } from 'zod';
import { ownerFilter } from '../../../services/links/fields/owner-filter.ts';
import { continuesWithOwner } from '../../../services/links/purge-steps.ts';
import { bareIdIn, misspeltKind } from '../../../services/people/owners.ts';
import type { Owners, OwnerUse, ResolvedOwner, ResolveOptions } from '../../../services/people/owners.ts';
import { union } from '../../../services/people/user-record.ts';
import { formatGrant, personGrant } from '../../auth/grants.ts';
import type { Principal } from '../../auth/principals.ts';
import { JsonText, RawResponse, StreamedText } from './handler.ts';

interface OwnerField {
  readonly text: string;
  readonly use: OwnerUse;
  /** Where to find the creator IDs that are accepted as they are. A team or domain is named in the request's path. */
  readonly list?: { readonly kind: 'team' | 'domain' | 'history'; readonly code?: string };
  readonly set: (creatorId: string) => void;
}

interface Selection {
  readonly creatorId?: string;
  readonly code?: string;
  readonly codes?: readonly string[];
}

type Table = typeof operations;

const warningsMax = 10;

function field<T extends object>(parent: T, key: keyof T, use: OwnerUse): readonly OwnerField[] {
  const text = parent[key];
  if (typeof text !== 'string') return [];
  return [{ text, use, set: (creatorId) => void Reflect.set(parent, key, creatorId) }];
}

function items(kind: 'team' | 'domain', texts: readonly string[] = []): readonly OwnerField[] {
  // A domain's creators can be patterns, and the keys of a team's member are often named like a team.
  const isName = ({ text }: OwnerField): boolean =>
    kind === 'domain'
      ? !text.endsWith('*')
      : mayNamePerson(text) || (bareIdIn(text) ?? misspeltKind(text)) !== undefined;
  return texts
    .flatMap((_, i) => field(texts, i, 'recipient'))
    .filter(isName)
    .map((one) => ({ ...one, list: { kind } }));
}

/** A conditional transfer can undo an earlier one, and so may name any former owner of the link. */
function transferOwners(body: InputOf<Table['transferLink']>['body']): readonly OwnerField[] {
  const mayReturn = body.ifCreatorId !== undefined && parseOwner(body.creatorId).kind !== 'user';
  const list = { kind: 'history', code: body.code } as const;
  return [
    ...field(body, 'creatorId', 'recipient').map((one) => (mayReturn ? { ...one, list } : one)),
    ...field(body, 'ifCreatorId', 'link').filter(({ text }) => isPersonName(text)),
  ];
}

/** An owner grant decides who holds the key, so the handler resolves it. */
function grantedCreators(grants: readonly string[] = []): readonly OwnerField[] {
  return grants.flatMap((given, i): OwnerField | [] => {
    const grant = personGrant(given);
    if (grant?.item !== 'creatorId') return [];
    const set = (value: string): void =>
      void Reflect.set(grants, i, value === grant.value ? given : formatGrant({ ...grant, value }));
    return { text: grant.value, use: 'link', set };
  });
}

/** The row keeps the text as a former owner, with which an import before a merge has derived its code. */
function importedOwner(row: InputOf<Table['importLinks']>['body']['links'][number]): readonly OwnerField[] {
  const { source } = row;
  return field(row, 'creatorId', 'import').map(({ text, use }) => ({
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
  importLinks: (body) => [...field(body, 'defaultCreatorId', 'import'), ...body.links.flatMap(importedOwner)],
  transferLink: transferOwners,
  purgeLinks: (body) => (body.literal === true || continuesWithOwner(body) ? [] : field(body, 'creatorId', 'purge')),
  createSharedReport: (body) => field(body, 'creatorId', 'filter'),
  updateSharedReport: (body) => field(body, 'creatorId', 'recipient'),
  createWebhook: (body) => field(body, 'creatorId', 'filter'),
  updateWebhook: (body) => field(body, 'creatorId', 'filter'),
  createApiKey: (body) => grantedCreators(body.grants),
  putDomain: ({ creators }) => items('domain', creators),
  setTeam: ({ members }) => items('team', members),
};

/** Returns the fields of a validated input that name owners. */
export function ownerFieldsOf(id: string, input: Record<string, unknown>): readonly OwnerField[] {
  return bodyOwners[id as keyof Table]?.(input['body'] as never) ?? field(input, 'creatorId', 'filter');
}

/** Changes the fields in place, and returns warnings. `name` is that of a team or domain. @throws ServiceError */
export async function resolveOwnerFields(
  owners: Owners,
  fields: readonly OwnerField[],
  options: ResolveOptions,
  name = '',
): Promise<readonly string[]> {
  const list = fields[0]?.list;
  const listed = list === undefined ? [] : await owners.listedIn(list.kind, list.code ?? name, options);
  const results = new Map<string, Promise<ResolvedOwner>>();
  const replacing = fields.map(async ({ text, use, set }) => {
    const key = `${use} ${text}`;
    const result = results.get(key) ?? owners.resolve(text, listed.includes(text) ? 'import' : use, options);
    results.set(key, result);
    const resolved = await result;
    set(resolved.creatorId);
    return resolved;
  });
  return union((await Promise.all(replacing)).map(({ warning }) => warning)).slice(0, warningsMax);
}

/**
 * Returns the only owner whose links a request can reach, if there is one. That is the owner to which the caller is
 * limited, or else the selected team, if the request selects links without naming an owner or a link.
 * @throws ServiceError forbidden if the request filters by an owner that the caller may not read
 */
export function ownerLimitOf(
  id: string,
  { method, parameters = {} }: Operation,
  input: Record<string, unknown>,
  { owner, writeOwner, selectedOwner }: Principal,
): string | undefined {
  const limit = method === 'GET' ? owner : writeOwner;
  const isShare = id === 'createSharedReport';
  if (!isShare && id !== 'listCreators' && !('creatorId' in parameters)) return limit;
  const { creatorId: given, code, codes } = (isShare ? input['body'] : input) as Selection;
  // A search treats an empty filter as none.
  const creatorId = given || undefined;
  ownerFilter(creatorId, { ifCreator: owner });
  const isNamed = (creatorId ?? code ?? codes) !== undefined;
  return limit ?? (isNamed ? undefined : selectedOwner);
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
