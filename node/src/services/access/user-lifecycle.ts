// SPDX-License-Identifier: Apache-2.0
// Changes that involve a user together with their sessions, keys and personal reports. All functions throw ServiceError.
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { creatorIdOf, emailAddress, userPrefix } from '@shortlink/common/user-ids.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import {
  findPerson,
  invitedDuplicateOf,
  isUnrevoked,
  keysOf,
  principalIdOf,
  revokeAddressKeys,
} from './address-keys.ts';
import type { KeyStores } from './address-keys.ts';
import type { ApiKey, ApiKeys } from './api-keys.ts';
import type { Sessions } from './sessions.ts';
import type { Teams } from './teams.ts';
import type { StoredUser } from './user-record.ts';
import { userNotFound } from './users.ts';
import type { User } from './users.ts';

export interface UserStores extends KeyStores {
  readonly sessions: Sessions;
  readonly teams: Teams;
}

export async function requirePerson(stores: KeyStores, id: string, options: WriteOptions): Promise<User> {
  await stores.users.requireLevel(options);
  return (await findPerson(stores, id, options)) ?? userNotFound(id);
}

/** Stores a new or derived user, unless they are stored already. */
export async function storePerson({ users, apiKeys }: KeyStores, user: User, options: WriteOptions): Promise<User> {
  const stored = await users.find(user.id, linearizable(options));
  if (stored !== undefined) return stored;
  // A deleted user with the same address may have created a key during the deletion.
  await deletePersonalKeys(apiKeys, user.id, options);
  return users.add(user, options);
}

/** Returns whether the user is stored. A derived user is not stored if single sign-on has created one with their address. */
export async function storeIfPossible(stores: KeyStores, user: User, options: WriteOptions): Promise<boolean> {
  const { users } = stores;
  if (user.invited === undefined || (await users.find(user.id, linearizable(options)))) return true;
  if (!users.storesInvited || (await users.providerUserAt(defined(user.email, 'the address'), options))) return false;
  await storePerson(stores, user, options);
  return true;
}

/**
 * The flag alone rejects every credential except address keys. The others are also deleted, so that enabling the user does
 * not revive them. Revoking the reports is left to the caller, because the flag suspends them.
 */
export async function disableUser(
  stores: UserStores,
  person: User,
  options: WriteOptions,
): Promise<{ readonly user: User; readonly revokedKeys: readonly ApiKey[] }> {
  const isStored = await storeIfPossible(stores, person, options);
  const user = isStored ? await stores.users.setDisabled(person.id, true, options) : { ...person, disabled: true };
  const revokedKeys = await revokeCredentials(stores, user, options);
  const duplicate = await invitedDuplicateOf(stores, user, options);
  if (duplicate !== undefined) await disableUser(stores, duplicate, options);
  return { user, revokedKeys };
}

/** Repeats the revocations of `disableUser`, in case they were interrupted. */
export async function enableUser(stores: UserStores, user: User, options: WriteOptions): Promise<User> {
  if (user.isDeactivated)
    throw new ServiceError(
      'preconditionFailed',
      `the identity provider has deactivated user ${user.id}; reactivate them there`,
    );
  if (!user.disabled) return user;
  await revokeAll(stores, user, options);
  return stores.users.setDisabled(user.id, false, options);
}

/**
 * Like disabling or enabling, for the person whom the provider knows by this ID. A deactivation also covers those who have
 * one of the addresses without single sign-on. Returns the number of users whose credentials it revoked.
 */
export async function setDeactivated(
  stores: UserStores,
  { externalId, addresses = [] }: { readonly externalId: string; readonly addresses?: readonly string[] },
  isDeactivated: boolean,
  options: WriteOptions,
): Promise<number> {
  const { users } = stores;
  const before = await users.deactivations.get(externalId, options);
  if (!isDeactivated && before === undefined) return 0;
  // This write comes first, because it ends the access even if the shards that the lookup needs are unavailable.
  if (before === undefined) await users.deactivations.set(externalId, true, options);
  const openIds = isDeactivated ? await idsWithAccessAt(stores, addresses, options) : [];
  for (const id of openIds) await deactivateInvited(stores, id, externalId, options);
  const matches = await users.withExternalId(externalId, options);
  if (before === undefined || before.isUnaudited === true) {
    users.recordDeactivation(matches, true, options);
    await users.deactivations.markAudited(externalId, options);
  }
  await Promise.all(matches.map(async (user) => revokeAll(stores, user, options)));
  if (isDeactivated) return matches.length;
  await users.deactivations.set(externalId, false, options);
  users.recordDeactivation(matches, false, options);
  return matches.length;
}

/**
 * Returns the user IDs of those addresses that give access through an invitation or an address key. An address whose
 * holder has moved to single sign-on follows that holder's own account.
 */
export async function idsWithAccessAt(
  { users, apiKeys }: KeyStores,
  addresses: readonly string[],
  options: WriteOptions,
): Promise<readonly string[]> {
  const ids = addresses.filter((address) => emailAddress.test(address)).map((address) => users.idOfAddress(address));
  const [keys, found] = await Promise.all([apiKeys.listHeld(ids, options), users.findAll(ids, options)]);
  const holderIds = new Set(keys.filter(isUnrevoked).map((key) => apiKeys.holderIdOf(key)));
  const enabled = new Map(found.filter((user) => !user.disabled && !user.isDeactivated).map((user) => [user.id, user]));
  return ids.filter((id) => (enabled.has(id) ? enabled.get(id)?.invited !== undefined : holderIds.has(id)));
}

async function deactivateInvited(
  stores: UserStores,
  id: string,
  externalId: string,
  options: WriteOptions,
): Promise<void> {
  const person = await findPerson(stores, id, options);
  if (person !== undefined && (await storeIfPossible(stores, person, options)))
    await stores.users.modify(id, options, (user = userNotFound(id)) =>
      user.invited ? { ...user, invited: { ...user.invited, externalId } } : user,
    );
  await revokeAddressKeys(stores, { id }, options);
}

export async function deleteUser(stores: UserStores, user: User, options: WriteOptions): Promise<void> {
  const { users, teams, sharedReports } = stores;
  await disableUser(stores, user, options);
  await sharedReports.revokePersonal(`${userPrefix}${user.id}`, options);
  // The next person who is invited at this address gets the same ID, and must not join these teams.
  if (user.id !== users.idOf(user))
    for (const { name, members } of await teams.list(linearizable(options)))
      if (members.includes(creatorIdOf(user))) await teams.setMember(name, creatorIdOf(user), false, options);
  await users.delete(user.id, options);
}

/** Revokes a user's unused URL and all sessions, including those that their keys opened. */
export async function signOutEverywhere(stores: UserStores, id: string, options: WriteOptions): Promise<void> {
  const { users, sessions, apiKeys } = stores;
  const stored = await users.find(id, linearizable(options));
  const user = stored ?? (await requirePerson(stores, id, options));
  if (stored !== undefined) await users.signOut(id, options);
  await sessions.deleteAll(`${userPrefix}${id}`, options);
  const keys = await Promise.all([apiKeys.listPersonal(id, options), keysOf(stores, user, options)]);
  await Promise.all(keys.flat().map(async (key) => sessions.deleteAll(principalIdOf(key), options)));
}

async function revokeAll(stores: UserStores, user: StoredUser, options: WriteOptions): Promise<void> {
  if (user.invited !== undefined) await stores.users.signOut(user.id, options);
  await revokeCredentials(stores, user, options);
  await stores.sharedReports.revokePersonal(`${userPrefix}${user.id}`, options);
}

/** Returns the address keys that it revoked. */
async function revokeCredentials(
  stores: UserStores,
  user: StoredUser,
  options: WriteOptions,
): Promise<readonly ApiKey[]> {
  const { sessions, apiKeys } = stores;
  await Promise.all([
    sessions.deleteAll(`${userPrefix}${user.id}`, options),
    deletePersonalKeys(apiKeys, user.id, options),
  ]);
  return revokeAddressKeys(stores, user, options);
}

export async function deletePersonalKeys(apiKeys: ApiKeys, userId: string, options: WriteOptions): Promise<void> {
  const keys = await apiKeys.listPersonal(userId, options);
  await Promise.all(keys.map(async (key) => apiKeys.delete(key.id, options)));
}
