// SPDX-License-Identifier: Apache-2.0
// Finds a person by ID, and derives the IDs of the people who successively begin at an address (ADR 0074). The functions
// throw ServiceError.
import { creatorIdOf, userIdOf, userPrefix } from '@shortlink/common/user-ids.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { isUnrevoked } from './api-keys.ts';
import type { ApiKey, NewApiKey } from './api-keys.ts';
import { directoryAt, hasLostAddress, keyHolder, matchesAt } from './directory.ts';
import type { PeopleStores } from './directory.ts';
import { addressIn, idsOf, union } from './user-record.ts';
import type { StoredUser } from './user-record.ts';
import { userNotFound } from './users.ts';
import type { User } from './users.ts';

/** Names a person in a message. */
export function describePerson({ id, name }: StoredUser): string {
  return `${name} (${userPrefix}${id})`;
}

/** Warns before access that an administrator may intend for the next person at the address is passed on. */
export function lostAddressWarnings(user: StoredUser | undefined): readonly string[] {
  if (user === undefined || !hasLostAddress(user)) return [];
  return [`this gives the access of ${describePerson(user)}, who no longer has the address ${user.email}`];
}

export async function findPerson(stores: PeopleStores, id: string, options: WriteOptions): Promise<User | undefined> {
  const stored = await stores.users.find(id, linearizable(options));
  return stored ?? keyHolder(stores, id, (await stores.apiKeys.listHeld([id], options)).filter(isUnrevoked));
}

export async function requirePerson(stores: PeopleStores, id: string, options: WriteOptions): Promise<User> {
  return (await findPerson(stores, id, options)) ?? userNotFound(id);
}

export async function personalKeysOf(
  { apiKeys }: PeopleStores,
  user: Pick<User, 'id' | 'formerIds'>,
  options: WriteOptions,
): Promise<readonly ApiKey[]> {
  return (await Promise.all(idsOf(user).map(async (id) => apiKeys.listPersonal(id, options)))).flat();
}

/** Returns the ID of the next person who begins at an address. It is derived, so concurrent requests create one person. */
export async function nextIdAt(
  { users, apiKeys }: PeopleStores,
  address: string,
  options: WriteOptions,
): Promise<string> {
  const firstId = users.idOfAddress(address);
  // A deleted user of generation 0 may have no tombstone, so that ID is used only if an unrevoked key still has it.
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

/** Returns the service keys among these that another person than the heir may know, such as a deleted one. */
export async function leftByOthers(
  stores: PeopleStores,
  keys: readonly ApiKey[],
  heirIds: readonly string[],
  options: WriteOptions,
): Promise<readonly ApiKey[]> {
  const isLeft = async ({ creatorId, holderId }: ApiKey): Promise<boolean> => {
    const userId = userIdOf(creatorId);
    if (userId !== undefined) return !heirIds.includes(userId);
    const ids = union([holderId], await predecessorIdsAt(stores, creatorId, options));
    return (await stores.users.findWithTombstones(ids, options)).some(({ id }) => !heirIds.includes(id));
  };
  const left: ApiKey[] = [];
  for (const key of keys)
    if (isUnrevoked(key) && stores.apiKeys.holderIdOf(key) === undefined && (await isLeft(key))) left.push(key);
  return left;
}

/** Returns the holder of the keys that precede the new person `id`. A lost key is revoked first, so revoked ones count. */
export async function formerHolderAt(
  stores: PeopleStores,
  address: string,
  id: string,
  options: WriteOptions,
): Promise<User | undefined> {
  const { users, apiKeys } = stores;
  const firstId = users.idOfAddress(address);
  // `nextIdAt` skips the first ID once its keys are revoked.
  const isSkipped = id === users.idOfAddress(address, 1) && !(await users.isTaken(firstId, options));
  const holder = keyHolder(stores, id, await apiKeys.listHeld(isSkipped ? [firstId, id] : [id], options));
  return holder && (await isShared(stores, creatorIdOf(holder), id, options)) ? undefined : holder;
}

/** Returns the person at an address who has no entry, because all of their keys were revoked. */
export async function lostKeyHolderAt(
  stores: PeopleStores,
  address: string | undefined,
  options: WriteOptions,
): Promise<User | undefined> {
  if (address === undefined) return undefined;
  if ((await matchesAt(stores, [address], options)).people.length > 0) return undefined;
  return formerHolderAt(stores, address, await nextIdAt(stores, address, options), options);
}

/** Whether a key that was not created for this person has the creator ID. As their owner ID, it would let that key act as them. */
async function isShared(
  { apiKeys }: PeopleStores,
  creatorId: string,
  id: string,
  options: WriteOptions,
): Promise<boolean> {
  const keys = await apiKeys.listWritingAs(creatorId, options);
  return keys.some((key) => (key.holderId ?? apiKeys.holderIdOf(key)) !== id);
}

/**
 * Returns the fields that tie a new key to its holder: the person whom the request named with `person:`, or the one at its
 * address, or else the next one there. A holder's first key decides their owner ID, and every further key repeats it.
 */
export async function holderFieldsOf(
  stores: PeopleStores,
  creatorId: string,
  named: User | undefined,
  options: WriteOptions,
): Promise<Pick<NewApiKey, 'holderId' | 'ownerId'>> {
  const { users } = stores;
  const address = addressIn(creatorId);
  if (address === undefined) {
    // A holder cannot be computed from a key that has no address.
    if (named?.isKeysOnly === true) await users.add(named, options);
    return { holderId: named?.id };
  }
  const holder = named ?? (await directoryAt(stores, [address], options)).holderAt(address);
  const id = holder?.id ?? (await nextIdAt(stores, address, options));
  const isTaken = holder === undefined && (await isShared(stores, creatorId, id, options));
  const ownerId = creatorIdOf(holder ?? { id, creatorId: isTaken ? undefined : creatorId });
  return { holderId: id, ownerId: ownerId === creatorId ? undefined : ownerId };
}
