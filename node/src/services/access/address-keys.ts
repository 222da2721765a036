// SPDX-License-Identifier: Apache-2.0
// An address key is an API key whose creator ID is an email address, which is how release 0.6 added a person. Its holder
// is an invited user whose record is derived from the keys until something has to be stored, so an upgrade migrates
// nothing. The user keeps the keys' creator ID, and with it their links, teams, bans and statistics.
//
// Below feature level 8, these keys have no index, and a lookup reads all keys. The functions throw ServiceError.
import { roles } from '@shortlink/common/roles.ts';
import type { Role } from '@shortlink/common/roles.ts';
import { normalAddress, userPrefix } from '@shortlink/common/user-ids.ts';
import type { AuditEvent } from '../../core/statemachine/rows/event-row.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { apiKeyPrefix } from './api-keys.ts';
import type { ApiKey, ApiKeys } from './api-keys.ts';
import { userNotFound } from './users.ts';
import type { User, Users } from './users.ts';

export interface KeyStores {
  readonly users: Users;
  readonly apiKeys: ApiKeys;
  readonly sharedReports: {
    revokePersonal(name: string, options: WriteOptions): Promise<void>;
    inherit(heirId: string, issuerIds: readonly string[], options: WriteOptions): Promise<void>;
  };
}

interface ListedPerson {
  readonly user: User;
  readonly keys: readonly ApiKey[];
  readonly isDerived: boolean;
}

type Holder = Pick<User, 'id' | 'email' | 'isEmailUnverified'>;

/** The roles whose permissions each role includes. */
const includedRoles: Readonly<Record<Role, readonly Role[]>> = {
  viewer: ['viewer'],
  member: ['member'],
  contributor: ['viewer', 'member', 'contributor'],
  editor: ['viewer', 'member', 'contributor', 'editor'],
  auditor: ['viewer', 'auditor'],
  admin: roles,
};
const rememberedKeysMax = 100;

export function principalIdOf({ id }: Pick<ApiKey, 'id'>): string {
  return `${apiKeyPrefix}${id}`;
}

/** An expired key counts, because it can be extended. */
export function isUnrevoked({ revokedAtMs }: ApiKey): boolean {
  return revokedAtMs === undefined;
}

/**
 * Returns the IDs of the address at which a user was invited, and of their current one. This grants nothing, so it also
 * accepts an address of a provider that never reports verification.
 */
export function holderIdsOf(users: Users, { id, email, isEmailUnverified }: Holder): readonly string[] {
  return email === undefined || isEmailUnverified === true ? [id] : [id, users.idOfAddress(normalAddress(email))];
}

export async function keysOf(
  { users, apiKeys }: KeyStores,
  user: Holder,
  options: WriteOptions,
): Promise<readonly ApiKey[]> {
  return (await apiKeys.listHeld(holderIdsOf(users, user), options)).filter(isUnrevoked);
}

/** Derives a user from the keys of one address. The highest role counts, and an expired key only if none is active. */
function holderOf({ users, apiKeys }: KeyStores, keys: readonly ApiKey[]): User | undefined {
  const ranked = roles.flatMap((role) => keys.filter((key) => key.role === role).map((key) => ({ ...key, role })));
  const main = ranked.findLast((key) => apiKeys.statusOf(key) === 'active') ?? ranked.at(-1);
  if (main === undefined) return undefined;
  const { creatorId, name, role, createdAtMs, lastUsedAtMs = 0 } = main;
  return {
    ...users.newInvited(normalAddress(creatorId), name, role),
    creatorId,
    createdAtMs,
    lastSignInAtMs: lastUsedAtMs,
  };
}

/** Returns the creator ID of an address's keys. Revoked ones count, because a lost key is revoked before an invitation. */
export async function formerCreatorIdOf(
  stores: KeyStores,
  id: string,
  options: WriteOptions,
): Promise<string | undefined> {
  return holderOf(stores, await stores.apiKeys.listHeld([id], options))?.creatorId;
}

/** Returns the invited user whom single sign-on has not continued, because the provider does not report verification. */
export async function invitedDuplicateOf(
  { users }: KeyStores,
  user: Holder,
  options: WriteOptions,
): Promise<User | undefined> {
  if (!users.storesInvited) return undefined;
  const otherIds = holderIdsOf(users, user).filter((id) => id !== user.id);
  return (await users.findAll(otherIds, options)).find(({ invited }) => invited !== undefined);
}

/** Returns the stored user with this ID, or else the one who is derived from keys. */
export async function findPerson(stores: KeyStores, id: string, options: WriteOptions): Promise<User | undefined> {
  return (
    (await stores.users.find(id, linearizable(options))) ?? holderOf(stores, await keysOf(stores, { id }, options))
  );
}

/** Like `Users.list`, but includes derived users, and the keys of each user. */
export async function listPeople(
  stores: KeyStores,
  query: { readonly after: string | undefined; readonly limit: number },
  options: WriteOptions,
): Promise<{ readonly people: readonly ListedPerson[]; readonly next: string | undefined }> {
  const { users, apiKeys } = stores;
  const [page, keys] = await Promise.all([users.list(query, linearizable(options)), apiKeys.listService(options)]);
  const keysById = Map.groupBy(keys.filter(isUnrevoked), (key) => apiKeys.holderIdOf(key));
  const storedIds = new Set(page.users.map(({ id }) => id));
  const derived = [...keysById]
    .filter(([id]) => id !== undefined && !storedIds.has(id) && (query.after === undefined || id > query.after))
    .flatMap(([, own]) => holderOf(stores, own) ?? []);
  const listed = [...page.users, ...derived].toSorted((a, b) => (a.id < b.id ? -1 : 1)).slice(0, query.limit);
  // Release 0.6 offboarded people without revoking their keys, which must not pass for those of someone else.
  const shownKeysOf = (user: User): readonly ApiKey[] => {
    const ids = user.disabled || user.isDeactivated ? holderIdsOf(users, user) : [user.id];
    return [...new Set(ids)].flatMap((id) => keysById.get(id) ?? []);
  };
  return {
    people: listed.map((user) => ({ user, keys: shownKeysOf(user), isDerived: !storedIds.has(user.id) })),
    next: listed.length === query.limit ? listed.at(-1)?.id : undefined,
  };
}

/** Lets the reports of the active keys among these outlast them. */
export async function inheritReports(
  stores: KeyStores,
  id: string,
  keys: readonly ApiKey[],
  options: WriteOptions,
): Promise<void> {
  const active = keys.filter((key) => stores.apiKeys.statusOf(key) === 'active');
  await stores.sharedReports.inherit(`${userPrefix}${id}`, active.map(principalIdOf), options);
}

/** Returns the active keys whose role has permissions that their holder lacks. Single sign-on does not change keys. */
export function keysAboveRole({ users, apiKeys }: KeyStores, user: User, keys: readonly ApiKey[]): readonly ApiKey[] {
  if (user.invited !== undefined || user.disabled || user.isDeactivated) return [];
  const role = users.roleOf(user);
  const included = role === undefined ? [] : includedRoles[role];
  return keys.filter(
    (key) => apiKeys.statusOf(key) === 'active' && key.role !== 'custom' && !included.includes(key.role),
  );
}

/** Gives a user's keys their new role. A key that had a lesser role keeps it, unless it exceeds the new one. */
export async function changeKeyRoles(stores: KeyStores, user: User, role: Role, options: WriteOptions): Promise<void> {
  const changing = (await keysOf(stores, user, options)).filter(
    (key) => key.role !== 'custom' && (key.role === user.invited?.role || !includedRoles[role].includes(key.role)),
  );
  await Promise.all(changing.map(async ({ id }) => stores.apiKeys.update(id, { role }, options)));
}

/** Returns the keys that it revoked. This works at every feature level. */
export async function revokeAddressKeys(
  stores: KeyStores,
  user: Holder,
  options: WriteOptions,
): Promise<readonly ApiKey[]> {
  const { users, apiKeys } = stores;
  const keys = await keysOf(stores, user, options);
  const revoked = await Promise.all(keys.map(async ({ id }) => apiKeys.revoke(id, options)));
  if (keys.length === 0 || !users.storesInvited || !(await users.find(user.id, linearizable(options)))) return revoked;
  await users.modify(user.id, options, (current = userNotFound(user.id)) => ({
    ...current,
    revokedKeyIds: [...(current.revokedKeyIds ?? []), ...keys.map(({ id }) => id)].slice(-rememberedKeysMax),
  }));
  await inheritReports(stores, user.id, keys, options);
  return revoked;
}

/** Returns a test for the events of a user and their address keys. Keys are matched by ID, because names are not unique. */
export async function eventsOfPerson(
  { users, apiKeys }: KeyStores,
  id: string,
  options: WriteOptions,
): Promise<(event: AuditEvent) => boolean> {
  const user = await users.find(id, linearizable(options));
  const own = await apiKeys.listHeld(holderIdsOf(users, user ?? { id }), options);
  const keyIds = [...own.map((key) => key.id), ...(user?.revokedKeyIds ?? [])];
  const parents = new Set<string | undefined>(keyIds.map((keyId) => principalIdOf({ id: keyId })));
  // Below feature level 6, events have no credential, but a key or token is often named after the address.
  const actors = new Set<string | undefined>([`${userPrefix}${id}`, ...own.map(({ creatorId }) => creatorId)]);
  return ({ actor, credential }) => actors.has(actor) || parents.has(credential?.split('/')[0]);
}
