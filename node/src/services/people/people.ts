// SPDX-License-Identifier: Apache-2.0
// Finds people by ID and by address, and derives the IDs of the people who successively begin at an address (ADR 0074).
// The functions throw ServiceError.
import { userPrefix } from '@shortlink/common/people/user-ids.ts';
import type { StoredUser } from '../../core/access/stored-user.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { isEnabled } from './directory.ts';
import type { PeopleStores } from './directory.ts';
import { addressIn, isLive, union } from './user-record.ts';
import { userNotFound } from './users.ts';
import type { User } from './users.ts';

/** Names a person in a message. */
export function describePerson({ id, name }: StoredUser): string {
  return `${name} (${userPrefix}${id})`;
}

/** Describes the person who already has an address. Someone without a name is listed under that address. */
export function describeAddressee(user: StoredUser): string {
  return describePerson(user.name === user.email ? { ...user, name: 'another person' } : user);
}

export async function requirePerson({ users }: PeopleStores, id: string, options: WriteOptions): Promise<User> {
  return (await users.find(id, linearizable(options))) ?? userNotFound(id);
}

/** Returns the people whose `email` is one of these addresses. Text that is no address matches nobody. */
export async function listedAt(
  { users }: PeopleStores,
  texts: readonly (string | undefined)[],
  options: WriteOptions,
): Promise<readonly User[]> {
  const addresses = union(texts.map(addressIn));
  const people = addresses.length === 0 ? [] : await users.knownAs(addresses, options);
  return people.filter(({ email }) => addresses.some((address) => address === addressIn(email)));
}

/** Returns everyone who has access now. */
export async function colleaguesOf({ users }: PeopleStores, options: WriteOptions): Promise<readonly User[]> {
  return (await users.allWithTombstones(options)).filter((user) => isEnabled(user) && users.roleOf(user) !== undefined);
}

/**
 * Returns the ID of the next person who begins at an address. It is derived, so concurrent requests create one person.
 * A deleted user of generation 0 may have no tombstone, so that ID is never given out.
 */
export async function nextIdAt({ users }: PeopleStores, address: string, options: WriteOptions): Promise<string> {
  for (let generation = 1; ; generation++) {
    const id = users.idOfAddress(address, generation);
    if (!(await users.isTaken(id, options))) return id;
  }
}

/** Returns the IDs that the people who began at an address may have had, starting with the latest. */
export async function pastIdsAt(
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
    ids.unshift(id);
  }
}

/** Returns those of `pastIdsAt` whose people were deleted while they still had that address. */
export async function deletedIdsAt(
  stores: PeopleStores,
  email: string | undefined,
  options: WriteOptions,
): Promise<readonly string[]> {
  const ids: string[] = [];
  for (const id of await pastIdsAt(stores, email, options)) {
    const user = await stores.users.findOrRemains(id, options);
    if (!isLive(user) && user.endedElsewhere !== true) ids.push(id);
  }
  return ids;
}
