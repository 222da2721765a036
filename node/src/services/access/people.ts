// SPDX-License-Identifier: Apache-2.0
// Decides who is who (ADR 0074). A person is one user record. Their sessions and keys name one of the record's IDs, so
// everything that belongs to a person is found by ID. Only `matchesAt` looks at addresses, and its result is a
// suggestion: a verified sign-in or a merge confirms it.
//
// An address key is an API key whose creator ID is an email address. If its holder has no record, the record is computed
// from their keys, and stored at its first change. The functions throw ServiceError.
import { roles } from '@shortlink/common/roles.ts';
import { normalAddress, userPrefix } from '@shortlink/common/user-ids.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { isUnrevoked } from './api-keys.ts';
import type { ApiKey, ApiKeys } from './api-keys.ts';
import type { Profile } from './user-policy.ts';
import { addressesOf, addressIn, idsOf, ownerIdsOf, union } from './user-record.ts';
import type { StoredUser } from './user-record.ts';
import { distinct, userNotFound } from './users.ts';
import type { User, Users } from './users.ts';

export interface PeopleStores {
  readonly users: Users;
  readonly apiKeys: ApiKeys;
}

export interface Matches {
  readonly people: readonly User[];
  /** Unrevoked address keys. A key with individual grants alone does not make its holder one of `people`. */
  readonly keys: readonly ApiKey[];
}

interface ListedPerson {
  readonly user: User;
  readonly keys: readonly ApiKey[];
  readonly duplicateIds: readonly string[];
}

export function isEnabled({ disabled, isDeactivated }: User): boolean {
  return !disabled && !isDeactivated;
}

/** Names a person in a message. */
export function describePerson({ id, name }: StoredUser): string {
  return `${name} (${userPrefix}${id})`;
}

export async function findPerson(stores: PeopleStores, id: string, options: WriteOptions): Promise<User | undefined> {
  const stored = await stores.users.find(id, linearizable(options));
  return stored ?? keyHolder(stores, id, await keysOf(stores, { id }, options));
}

export async function requirePerson(stores: PeopleStores, id: string, options: WriteOptions): Promise<User> {
  await stores.users.requireLevel(options);
  return (await findPerson(stores, id, options)) ?? userNotFound(id);
}

/** Returns a person's unrevoked address keys. */
export async function keysOf(
  { apiKeys }: PeopleStores,
  user: Pick<User, 'id' | 'formerIds'>,
  options: WriteOptions,
): Promise<readonly ApiKey[]> {
  return (await apiKeys.listHeld(idsOf(user), options)).filter(isUnrevoked);
}

export async function personalKeysOf(
  { apiKeys }: PeopleStores,
  user: Pick<User, 'id' | 'formerIds'>,
  options: WriteOptions,
): Promise<readonly ApiKey[]> {
  return (await Promise.all(idsOf(user).map(async (id) => apiKeys.listPersonal(id, options)))).flat();
}

/** Returns every creator ID under which a person writes or wrote, starting with their owner ID. */
export async function creatorIdsOf(
  stores: PeopleStores,
  user: StoredUser,
  options: WriteOptions,
): Promise<readonly string[]> {
  return creatorIdsWith(user, await stores.apiKeys.listHeld(idsOf(user), options));
}

export function creatorIdsWith(user: StoredUser, keys: readonly ApiKey[]): readonly string[] {
  return union(
    ownerIdsOf(user),
    keys.map(({ creatorId }) => creatorId),
  );
}

/** Computes a user from their keys. The highest role counts, and an expired key only if none is active. */
function keyHolder({ users, apiKeys }: PeopleStores, id: string, keys: readonly ApiKey[]): User | undefined {
  const ranked = roles.flatMap((role) => keys.filter((key) => key.role === role).map((key) => ({ ...key, role })));
  const main = ranked.findLast((key) => apiKeys.statusOf(key) === 'active') ?? ranked.at(-1);
  if (main === undefined) return undefined;
  const { creatorId, name, role, createdAtMs, lastUsedAtMs = 0 } = main;
  const user = users.newInvited(id, normalAddress(creatorId), name, role);
  return { ...user, creatorId, createdAtMs, lastSignInAtMs: lastUsedAtMs, isKeysOnly: true };
}

/** Adds the holders of these keys who are not among the stored users. */
function withKeyHolders(stores: PeopleStores, stored: readonly User[], keys: readonly ApiKey[]): readonly User[] {
  const storedIds = new Set(stored.flatMap(idsOf));
  const holders = [...Map.groupBy(keys, (key) => stores.apiKeys.holderIdOf(key))].flatMap(([id, own]) =>
    id === undefined || storedIds.has(id) ? [] : (keyHolder(stores, id, own) ?? []),
  );
  return [...stored, ...holders];
}

export function holds({ apiKeys }: PeopleStores, user: StoredUser, key: ApiKey): boolean {
  return idsOf(user).some((id) => id === apiKeys.holderIdOf(key));
}

/** Returns the people and keys that these addresses suggest. Text that is no address matches nothing. */
export async function matchesAt(
  stores: PeopleStores,
  texts: readonly (string | undefined)[],
  options: WriteOptions,
): Promise<Matches> {
  const { users, apiKeys } = stores;
  const addresses = union(texts.map(addressIn));
  const [known, allKeys] = await Promise.all([users.knownAs(addresses, options), apiKeys.listAt(addresses, options)]);
  const keys = allKeys.filter(isUnrevoked);
  const holders = await users.findAll(union(keys.map((key) => apiKeys.holderIdOf(key))), options);
  return { people: withKeyHolders(stores, distinct([...known, ...holders]), keys), keys };
}

/** Returns the other entries and their keys that are probably the same person. */
export async function duplicatesOf(stores: PeopleStores, user: StoredUser, options: WriteOptions): Promise<Matches> {
  const { people, keys } = await matchesAt(stores, addressesOf(user), options);
  return { people: people.filter(({ id }) => id !== user.id), keys: keys.filter((key) => !holds(stores, user, key)) };
}

/** Narrows matches to the access that no account of a provider controls. */
export function withoutAccounts(stores: PeopleStores, { people, keys }: Matches): Matches {
  const accountIds = new Set<string | undefined>(
    people.filter((user) => !user.invited && isEnabled(user)).flatMap(idsOf),
  );
  return {
    people: people.filter(({ invited }) => invited !== undefined),
    keys: keys.filter((key) => !accountIds.has(stores.apiKeys.holderIdOf(key))),
  };
}

/** Omits the invited people whom SCIM has moved away from an account's addresses with another account, and their keys. */
export function withoutRenamed(
  stores: PeopleStores,
  { people, keys }: Matches,
  account: { readonly externalId: string | undefined; readonly addresses: readonly (string | undefined)[] },
): Matches {
  const renamed = people.filter(
    ({ invited, otherAddresses = [] }) =>
      invited?.externalId !== undefined &&
      invited.externalId !== account.externalId &&
      // An account's ID can change, so the person must also have a new address that this account lacks.
      otherAddresses.length > 0 &&
      !otherAddresses.some((address) => account.addresses.includes(address)),
  );
  return {
    people: people.filter((user) => !renamed.includes(user)),
    keys: keys.filter((key) => !renamed.some((user) => holds(stores, user, key))),
  };
}

/**
 * Returns the invited people and keys that are offboarded together with an account at their address. This grants nothing,
 * so it also accepts the address of a provider that never reports verification.
 */
export async function offboardedWith(
  stores: PeopleStores,
  user: Profile & Pick<StoredUser, 'invited'>,
  options: WriteOptions,
): Promise<Matches> {
  const addresses = user.invited !== undefined || user.isEmailUnverified === true ? [] : [addressIn(user.email)];
  const matches = withoutAccounts(stores, await matchesAt(stores, addresses, options));
  return withoutRenamed(stores, matches, { externalId: stores.users.externalIdOf(user), addresses });
}

/** Returns the ID of the next person who begins at an address. It is derived, so concurrent requests create one person. */
export async function nextIdAt(
  { users, apiKeys }: PeopleStores,
  address: string,
  options: WriteOptions,
): Promise<string> {
  const firstId = users.idOfAddress(address);
  if (!users.storesIdentity) return firstId;
  // Release 0.7 deleted users without a tombstone, so the first ID is used only if an unrevoked key still has it.
  const start = (await apiKeys.listHeld([firstId], options)).some(isUnrevoked) ? 0 : 1;
  for (let generation = start; ; generation++) {
    const id = users.idOfAddress(address, generation);
    if (!(await users.isTaken(id, options))) return id;
  }
}

/** Returns the IDs that deleted people at an address may have had, starting with the latest. */
export async function predecessorIdsAt(
  stores: PeopleStores,
  email: string | undefined,
  options: WriteOptions,
): Promise<readonly string[]> {
  const address = addressIn(email);
  if (address === undefined) return [];
  const nextId = await nextIdAt(stores, address, options);
  const ids: string[] = [];
  for (let generation = 0; ; generation++) {
    const id = stores.users.idOfAddress(address, generation);
    if (id === nextId) return ids;
    if ((await findPerson(stores, id, options)) === undefined) ids.unshift(id);
  }
}

/** Returns the creator ID of the keys that precede a new person. A lost key is revoked before an invitation, so those count. */
export async function formerCreatorIdAt(
  stores: PeopleStores,
  address: string,
  id: string,
  options: WriteOptions,
): Promise<string | undefined> {
  const { users, apiKeys } = stores;
  const firstId = users.idOfAddress(address);
  // `nextIdAt` skips the first ID once its keys are revoked.
  const isSkipped = id === users.idOfAddress(address, 1) && !(await users.isTaken(firstId, options));
  return keyHolder(stores, id, await apiKeys.listHeld(isSkipped ? [firstId, id] : [id], options))?.creatorId;
}

/** Returns the holder of a new key: the person whose owner ID or confirmed address is its creator ID, or else a new one. */
export async function holderIdFor(
  stores: PeopleStores,
  creatorId: string,
  options: WriteOptions,
): Promise<string | undefined> {
  const address = addressIn(creatorId);
  if (address === undefined || !stores.users.storesIdentity) return undefined;
  const nextId = await nextIdAt(stores, address, options);
  const { people } = await matchesAt(stores, [address], options);
  const confirmed = people.filter((user) => stores.users.confirmedAddressOf(user) === address);
  const holder =
    people.find((user) => addressIn(user.creatorId) === address) ??
    confirmed.find(({ invited }) => invited !== undefined) ??
    (confirmed.length === 1 ? confirmed[0] : undefined);
  return holder?.id ?? nextId;
}

/** Returns everyone in ID order. It reads all users and keys. */
export async function listPeople(stores: PeopleStores, options: WriteOptions): Promise<readonly ListedPerson[]> {
  const { users, apiKeys } = stores;
  const [stored, serviceKeys] = await Promise.all([users.all(options), apiKeys.listService(options)]);
  const keys = serviceKeys.filter((key) => isUnrevoked(key) && apiKeys.holderIdOf(key) !== undefined);
  const people = withKeyHolders(stores, stored, keys).toSorted((a, b) => (a.id < b.id ? -1 : 1));
  const keysByHolder = Map.groupBy(keys, (key) => apiKeys.holderIdOf(key));
  const keysByAddress = Map.groupBy(withoutAccounts(stores, { people, keys }).keys, (key) => addressIn(key.creatorId));
  const entries = people.flatMap((user) => addressesOf(user).map((address) => ({ address, id: user.id })));
  const entriesByAddress = Map.groupBy(entries, ({ address }) => address);
  return people.map((user) => {
    const own = idsOf(user).flatMap((id) => keysByHolder.get(id) ?? []);
    // Release 0.6 offboarded people without revoking the keys of their address.
    const leftAt = isEnabled(user) || user.isEmailUnverified === true ? undefined : addressIn(user.email);
    const found = leftAt === undefined ? undefined : keysByAddress.get(leftAt);
    const account = { externalId: users.externalIdOf(user), addresses: [leftAt] };
    const left = found === undefined ? [] : withoutRenamed(stores, { people, keys: found }, account).keys;
    const ids = addressesOf(user)
      .flatMap((address) => entriesByAddress.get(address) ?? [])
      .map(({ id }) => id);
    return { user, keys: distinct([...own, ...left]), duplicateIds: union(ids).filter((id) => id !== user.id) };
  });
}
