// SPDX-License-Identifier: Apache-2.0
// Changes that involve a user together with their sessions, keys and personal reports. All functions throw ServiceError.
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { userPrefix } from '@shortlink/common/user-ids.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { revokeKeys } from './address-keys.ts';
import type { KeyStores } from './address-keys.ts';
import { principalIdOf } from './api-keys.ts';
import type { ApiKey } from './api-keys.ts';
import {
  creatorIdsOf,
  holds,
  isEnabled,
  keysOf,
  matchesAt,
  offboardedWith,
  personalKeysOf,
  withoutAccounts,
  withoutRenamed,
} from './people.ts';
import type { Matches, PeopleStores } from './people.ts';
import type { Sessions } from './sessions.ts';
import type { Teams } from './teams.ts';
import { principalIdsOf, withOtherAddresses } from './user-record.ts';
import type { StoredUser } from './user-record.ts';
import { distinct, userNotFound } from './users.ts';
import type { User } from './users.ts';

export interface UserStores extends KeyStores {
  readonly sessions: Sessions;
  readonly teams: Teams;
}

interface Disabled {
  readonly user: User;
  readonly revokedKeys: readonly ApiKey[];
  /** The entries that were offboarded together with the user. */
  readonly others: readonly User[];
}

interface ScimAccount {
  readonly externalId: string;
  readonly addresses?: readonly string[];
}

/** Stores a new user or the holder of a key, unless they are stored already. */
export async function storePerson(stores: PeopleStores, user: User, options: WriteOptions): Promise<User> {
  const stored = await stores.users.find(user.id, linearizable(options));
  if (stored !== undefined) return stored;
  // Below feature level 9, a deleted user with the same ID may have created a key during the deletion.
  await deletePersonalKeys(stores, user, options);
  return stores.users.add(user, options);
}

/** Returns whether the user is stored. The holder of a key is not stored if an account of the provider has their address. */
export async function storeIfPossible(stores: PeopleStores, user: User, options: WriteOptions): Promise<boolean> {
  const { users } = stores;
  if (user.isKeysOnly !== true) return true;
  // A key can be created while its holder is being deleted, and then names a tombstone.
  if (await users.isTaken(user.id, options)) return (await users.find(user.id, linearizable(options))) !== undefined;
  if (!users.storesInvited || (await users.providerUserAt(defined(user.email, 'the address'), options))) return false;
  await storePerson(stores, user, options);
  return true;
}

/**
 * The flag alone rejects every credential except address keys. The others are also deleted, so that enabling the user does
 * not revive them. Revoking the reports is left to the caller, because the flag suspends them.
 */
export async function disableUser(stores: UserStores, person: User, options: WriteOptions): Promise<Disabled> {
  const isStored = await storeIfPossible(stores, person, options);
  const user = isStored ? await stores.users.setDisabled(person.id, true, options) : { ...person, disabled: true };
  const { people: others } = await offboardedWith(stores, user, options);
  const revokedKeys = [...(await revokeCredentials(stores, user, options))];
  for (const other of others.filter(({ isKeysOnly }) => isKeysOnly !== true))
    revokedKeys.push(...(await disableUser(stores, other, options)).revokedKeys);
  return { user, revokedKeys, others };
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
  { externalId, addresses = [] }: ScimAccount,
  isDeactivated: boolean,
  options: WriteOptions,
): Promise<number> {
  const { users } = stores;
  const before = await users.deactivations.get(externalId, options);
  if (!isDeactivated && before === undefined) return 0;
  // This write comes first, because it ends the access even if the shards that the lookup needs are unavailable.
  if (before === undefined) await users.deactivations.set(externalId, true, options);
  if (isDeactivated) await deactivateInvited(stores, { externalId, addresses }, options);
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

/** Returns the invited people and address keys at these addresses that have access. */
export async function accessWithoutAccount(
  stores: PeopleStores,
  addresses: readonly string[],
  options: WriteOptions,
): Promise<Matches> {
  const { people, keys } = withoutAccounts(stores, await matchesAt(stores, addresses, options));
  return { people: people.filter(isEnabled), keys };
}

/** Stores which invited people a SCIM account stands for, before it loses the addresses that suggest them. */
export async function rememberAccount(
  stores: PeopleStores,
  account: ScimAccount,
  lostAddresses: readonly string[],
  options: WriteOptions,
): Promise<void> {
  if (!stores.users.storesInvited) return;
  const matches = withoutAccounts(stores, await matchesAt(stores, lostAddresses, options));
  const { people } = withoutRenamed(stores, matches, { ...account, addresses: lostAddresses });
  // Moving a deactivated person to another account would reactivate them.
  for (const person of people.filter(({ isDeactivated }) => !isDeactivated)) {
    await storePerson(stores, person, options);
    await setAccount(stores, person.id, account, options);
  }
}

async function deactivateInvited(
  stores: UserStores,
  { externalId, addresses }: Required<ScimAccount>,
  options: WriteOptions,
): Promise<void> {
  const matches = await accessWithoutAccount(stores, addresses, options);
  const { people, keys } = withoutRenamed(stores, matches, { externalId, addresses });
  for (const person of people) {
    if (await storeIfPossible(stores, person, options)) await setAccount(stores, person.id, { externalId }, options);
    await revokeKeys(stores, person.id, await keysOf(stores, person, options), options);
  }
  const otherKeys = keys.filter((key) => !people.some((person) => holds(stores, person, key)));
  await Promise.all(otherKeys.map(async ({ id }) => stores.apiKeys.revoke(id, options)));
}

async function setAccount(
  { users }: PeopleStores,
  id: string,
  { externalId, addresses = [] }: ScimAccount,
  options: WriteOptions,
): Promise<void> {
  await users.modify(id, options, (user = userNotFound(id)) => {
    if (user.invited === undefined) return user;
    const known = users.storesIdentity ? withOtherAddresses(user, addresses) : user;
    return { ...known, invited: { ...user.invited, externalId } };
  });
}

/** Deletes a user whom `disableUser` has just disabled. */
export async function deleteUser(stores: UserStores, { user, others }: Disabled, options: WriteOptions): Promise<void> {
  const { users, teams } = stores;
  await revokeReports(stores, user, options);
  const allTeams = await teams.list(linearizable(options));
  for (const entry of [...others.filter(({ isKeysOnly }) => isKeysOnly), user]) {
    // A successor can get an address as their creator ID. Only the same account can get the ID of an account.
    const ids = (await creatorIdsOf(stores, entry, options)).filter((id) => id !== `${userPrefix}${users.idOf(entry)}`);
    for (const { name, members } of allTeams)
      for (const id of ids.filter((one) => members.includes(one))) await teams.setMember(name, id, false, options);
    await users.delete(entry.id, options);
  }
}

/** Revokes a user's unused URL and all sessions, including those that their keys opened. */
export async function signOutEverywhere(stores: UserStores, user: User, options: WriteOptions): Promise<void> {
  if (user.isKeysOnly !== true) await stores.users.signOut(user.id, options);
  await deleteSessions(stores, user, options);
  const keys = await Promise.all([personalKeysOf(stores, user, options), keysToRevoke(stores, user, options)]);
  await Promise.all(keys.flat().map(async (key) => stores.sessions.deleteAll(principalIdOf(key), options)));
}

export async function deleteSessions({ sessions }: UserStores, user: StoredUser, options: WriteOptions): Promise<void> {
  await Promise.all(principalIdsOf(user).map(async (id) => sessions.deleteAll(id, options)));
}

export async function revokeReports(
  { sharedReports }: KeyStores,
  user: StoredUser,
  options: WriteOptions,
): Promise<void> {
  for (const name of principalIdsOf(user)) await sharedReports.revokePersonal(name, options);
}

async function revokeAll(stores: UserStores, user: StoredUser, options: WriteOptions): Promise<void> {
  if (user.invited !== undefined) await stores.users.signOut(user.id, options);
  await revokeCredentials(stores, user, options);
  await revokeReports(stores, user, options);
}

/** Returns the address keys that it revoked. */
async function revokeCredentials(
  stores: UserStores,
  user: StoredUser,
  options: WriteOptions,
): Promise<readonly ApiKey[]> {
  await Promise.all([deleteSessions(stores, user, options), deletePersonalKeys(stores, user, options)]);
  return revokeKeys(stores, user.id, await keysToRevoke(stores, user, options), options);
}

async function keysToRevoke(stores: PeopleStores, user: StoredUser, options: WriteOptions): Promise<readonly ApiKey[]> {
  const [own, { keys }] = await Promise.all([keysOf(stores, user, options), offboardedWith(stores, user, options)]);
  return distinct([...own, ...keys]);
}

export async function deletePersonalKeys(
  stores: PeopleStores,
  user: Pick<User, 'id' | 'formerIds'>,
  options: WriteOptions,
): Promise<void> {
  const keys = await personalKeysOf(stores, user, options);
  await Promise.all(keys.map(async (key) => stores.apiKeys.delete(key.id, options)));
}
