// SPDX-License-Identifier: Apache-2.0
// Changes that involve a user together with their sessions, keys and personal reports. All functions throw ServiceError.
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { userPrefix } from '@shortlink/common/user-ids.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { revokeKeys } from './address-keys.ts';
import type { KeyStores } from './address-keys.ts';
import { isUnrevoked, principalIdOf } from './api-keys.ts';
import type { ApiKey } from './api-keys.ts';
import {
  accountOf,
  belongingsOf,
  directoryAt,
  directoryOf,
  hasLostAddress,
  isEnabled,
  keyHolder,
} from './directory.ts';
import type { PeopleStores } from './directory.ts';
import { lostKeyHolderAt, nextIdAt, personalKeysOf, predecessorIdsAt } from './people.ts';
import type { Sessions } from './sessions.ts';
import type { Teams } from './teams.ts';
import { unmatchedKeysAt } from './unmatched-keys.ts';
import { addressesOf, addressIn, distinct, principalIdsOf, union, withOtherAddresses } from './user-record.ts';
import type { StoredUser } from './user-record.ts';
import { userNotFound } from './users.ts';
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

/** The former ID of an account, and the addresses that it loses. */
interface FormerAccount extends Required<ScimAccount> {
  /** The lost addresses that are the name of another account. */
  readonly takenAddresses: readonly string[];
  /** The lost addresses that an older, active account has. The people at them do not follow this one. */
  readonly sharedAddresses: readonly string[];
}

interface Deactivated extends ScimAccount {
  /** The addresses that have passed to another account, and so are not covered. */
  readonly sharedAddresses?: readonly string[];
}

/** Stores a new user or the holder of a key, unless they are stored already. */
export async function storePerson(stores: PeopleStores, user: User, options: WriteOptions): Promise<User> {
  const stored = await stores.users.find(user.id, linearizable(options));
  if (stored !== undefined) return stored;
  // A user with the same ID who was deleted without a tombstone may have created a key during the deletion.
  await deletePersonalKeys(stores, user, options);
  return stores.users.add(user, options);
}

/** Returns whether the user is stored. The holder of a key is not stored if an account of the provider has their address. */
export async function storeIfPossible(stores: PeopleStores, user: User, options: WriteOptions): Promise<boolean> {
  const { users } = stores;
  if (user.isKeysOnly !== true) return true;
  // A key can be created while its holder is being deleted, and then names a tombstone.
  if (await users.isTaken(user.id, options)) return (await users.find(user.id, linearizable(options))) !== undefined;
  if (await users.providerUserAt(defined(user.email, 'the address'), options)) return false;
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
  const { people: others, keys } = (await belongingsOf(stores, user, options)).offboarded;
  await deleteCredentials(stores, user, options);
  const revokedKeys = await revokeKeys(stores, user.id, keys, options);
  for (const other of others.filter(({ isKeysOnly }) => isKeysOnly !== true)) {
    await stores.users.setDisabled(other.id, true, options);
    await deleteCredentials(stores, other, options);
  }
  return { user, revokedKeys, others };
}

/** Repeats the revocations of `disableUser`, in case they were interrupted. The flag never suspended an address key. */
export async function enableUser(stores: UserStores, user: User, options: WriteOptions): Promise<User> {
  if (user.isDeactivated)
    throw new ServiceError(
      'preconditionFailed',
      `the identity provider has deactivated user ${user.id}; reactivate them there`,
    );
  if (!user.disabled) return user;
  await revokeAll(stores, user, [], options);
  return stores.users.setDisabled(user.id, false, options);
}

/**
 * Like disabling or enabling, for the person whom the provider knows by this ID. A deactivation also covers those who have
 * one of the addresses without an account there. Returns the users whose credentials it revoked.
 */
export async function setDeactivated(
  stores: UserStores,
  { externalId, addresses: all = [], sharedAddresses = [] }: Deactivated,
  isDeactivated: boolean,
  options: WriteOptions,
): Promise<readonly StoredUser[]> {
  const { users } = stores;
  const before = await users.deactivations.get(externalId, options);
  if (!isDeactivated && before === undefined) return [];
  // This write comes first, because it ends the access even if the shards that the lookup needs are unavailable.
  if (before === undefined) await users.deactivations.set(externalId, true, options);
  const addresses = all.filter((address) => !sharedAddresses.includes(address));
  const covered = isDeactivated ? await deactivateCovered(stores, { externalId, addresses }, options) : [];
  const matches = await users.withExternalId(externalId, options);
  if (before === undefined || before.isUnaudited === true) {
    users.recordDeactivation(matches, true, options);
    await users.deactivations.markAudited(externalId, options);
  }
  for (const user of matches) {
    const belongings = isDeactivated ? await belongingsOf(stores, user, options) : undefined;
    const isShared = sharedAddresses.some((address) => address === addressIn(user.email));
    await revokeAll(stores, user, (isShared ? belongings?.keys : belongings?.offboarded.keys) ?? [], options);
  }
  if (isDeactivated) return distinct([...covered, ...matches]);
  await users.deactivations.set(externalId, false, options);
  users.recordDeactivation(matches, false, options);
  return matches;
}

/**
 * Stores which entries and keys a SCIM account stands for, before it loses the addresses or the ID that suggest them.
 * Returns the unrevoked keys that no person holds.
 */
export async function rememberAccount(
  stores: PeopleStores,
  account: ScimAccount,
  former: FormerAccount,
  options: WriteOptions,
): Promise<readonly ApiKey[]> {
  const { users, apiKeys } = stores;
  const { externalId: formerId, addresses: lostAddresses } = former;
  const addresses = lostAddresses.filter((address) => !former.sharedAddresses.includes(address));
  const { people } = (await directoryAt(stores, addresses, options)).coveredBy({ ...account, addresses });
  // Moving a deactivated person to another account would reactivate them.
  const covered = people.filter(({ isDeactivated }) => !isDeactivated);
  // A profile keeps its address until the next sign-in, but a later provider knows the person only by the new one.
  const own = await users.withExternalId(account.externalId, options);
  // A new ID may be a successor's, so only someone whom no address would find follows it.
  const moved = (await users.withExternalId(formerId, options)).filter((user) => user.invited?.addresses?.length === 0);
  const ownAddresses = await withoutAliases(stores, { ...former, addresses }, [...own, ...moved, ...covered], options);
  for (const address of ownAddresses) {
    const lostKeyHolder = await lostKeyHolderAt(stores, addressIn(address), options);
    if (lostKeyHolder !== undefined) covered.push(lostKeyHolder);
  }
  for (const person of covered) await storePerson(stores, person, options);
  const linked = distinct([...own, ...moved, ...covered]);
  // These keys would pass to the next person at their address. They are revoked or have only grants.
  const keys = (await directoryAt(stores, ownAddresses, options)).unclaimedKeysAt(ownAddresses);
  const unmatched = unmatchedKeysAt(ownAddresses, await apiKeys.listService(options));
  const [holder] = linked;
  if (holder === undefined) return [...keys.filter(isUnrevoked), ...unmatched];
  for (const { id } of keys) await apiKeys.reassign(id, { holderId: holder.id }, options);
  for (const { id } of linked) await setAccount(stores, id, { ...account, lostAddresses }, options);
  return unmatched;
}

/** Omits the lost addresses that are another account's, unless one of this account's people is listed under them. */
async function withoutAliases(
  { users }: PeopleStores,
  { addresses, takenAddresses }: FormerAccount,
  people: readonly StoredUser[],
  options: WriteOptions,
): Promise<readonly string[]> {
  const ownAddresses: string[] = [];
  for (const address of addresses) {
    const isTaken = takenAddresses.includes(address) || (await users.providerUserAt(address, options)) !== undefined;
    if (!isTaken || people.some(({ email }) => addressIn(email) === address)) ownAddresses.push(address);
  }
  return ownAddresses;
}

/** Returns its address to each person who lost it in a rename, if their SCIM account has it again. */
export async function restoreAddresses(
  stores: PeopleStores,
  account: Required<ScimAccount>,
  options: WriteOptions,
): Promise<void> {
  for (const user of await stores.users.withExternalId(account.externalId, options)) {
    const isRegained = hasLostAddress(user) && account.addresses.some((one) => one === addressIn(user.email));
    if (isRegained) await setAccount(stores, user.id, account, options);
  }
}

/** Returns the stored entries among those that it deactivated. */
async function deactivateCovered(
  stores: UserStores,
  account: Required<ScimAccount>,
  options: WriteOptions,
): Promise<readonly User[]> {
  const directory = await directoryAt(stores, account.addresses, options);
  const { people, keys } = directory.coveredBy(account);
  const stored: User[] = [];
  for (const person of people.filter(isEnabled)) {
    if (!(await storeIfPossible(stores, person, options))) continue;
    await setAccount(stores, person.id, { externalId: account.externalId }, options);
    await revokeAll(stores, person, directory.belongingsOf(person).keys, options);
    stored.push(person);
  }
  await Promise.all(keys.map(async ({ id }) => stores.apiKeys.revoke(id, options)));
  return stored;
}

async function setAccount(
  { users }: PeopleStores,
  id: string,
  { externalId, addresses, lostAddresses = [] }: ScimAccount & { readonly lostAddresses?: readonly string[] },
  options: WriteOptions,
): Promise<void> {
  const current = addresses && { addresses: union(addresses.map(addressIn)) };
  await users.modify(id, options, (user = userNotFound(id)) => {
    const linked = { ...user, invited: user.invited && { ...user.invited, externalId, ...current } };
    if (addresses === undefined) return linked;
    const isOwn = (address: string): boolean => address === addressIn(user.email);
    const known = withOtherAddresses(linked, addresses);
    if (lostAddresses.some(isOwn)) return { ...known, isEmailConfirmed: false };
    const isRegained = user.isEmailConfirmed === false && addresses.some(isOwn);
    return isRegained ? { ...known, isEmailConfirmed: undefined } : known;
  });
}

/** Deletes a user whom `disableUser` has just disabled. Returns the service keys that only the deletion can find. */
export async function deleteUser(stores: UserStores, user: User, options: WriteOptions): Promise<readonly ApiKey[]> {
  const { users, teams } = stores;
  await revokeReports(stores, user, options);
  const serviceKeys = await retireForgottenHolder(stores, user, options);
  const allTeams = await teams.list(linearizable(options));
  for (const entry of [...(await keysOnlyDuplicates(stores, user, options)), user]) {
    const directory = await directoryOf(stores, entry, options);
    // A successor can get an address as their creator ID. Only the same account can get the ID of an account.
    const ids = directory
      .belongingsOf(entry)
      .creatorIds.filter((id) => id !== `${userPrefix}${users.idOf(entry)}`)
      // Someone else may have adopted the owner ID of a duplicate, together with its teams.
      .filter((id) => entry === user || [undefined, user.id, entry.id].includes(directory.personWritingAs(id)?.id));
    for (const { name, members } of allTeams)
      if (ids.some((id) => members.includes(id))) await teams.removeMembers(name, ids, options);
    await markApplicationKeys(stores, entry, options);
    await users.delete(entry.id, options);
  }
  return serviceKeys;
}

/** Revoked keys count, because a successor at the address would continue their holder, unless it has a tombstone. */
async function keysOnlyDuplicates(stores: PeopleStores, user: User, options: WriteOptions): Promise<readonly User[]> {
  const { keysEver } = await belongingsOf(stores, user, options);
  const holders: User[] = [];
  for (const [id = user.id, keys] of Map.groupBy(keysEver, (key) => stores.apiKeys.holderIdOf(key))) {
    const holder = id === user.id ? undefined : keyHolder(stores, id, keys);
    if (holder !== undefined && !(await stores.users.isTaken(id, options))) holders.push(holder);
  }
  return holders;
}

/**
 * Revoked keys expire after 30 days. A service key may still have their holder's ID, and would act as a successor who got
 * that ID. Returns the active ones, also of the retired IDs at the address, which include it when a request is repeated.
 */
async function retireForgottenHolder(
  stores: PeopleStores,
  user: User,
  options: WriteOptions,
): Promise<readonly ApiKey[]> {
  const { users, apiKeys } = stores;
  const [address] = accountOf(users, user).addresses;
  if (address === undefined || hasLostAddress(user)) return [];
  const id = await nextIdAt(stores, address, options);
  if ((await apiKeys.listHeld([id], options)).length > 0) return [];
  const all = await apiKeys.listServiceIfAvailable(options);
  const keysOf = (holderId: string): readonly ApiKey[] =>
    all?.filter((key) => isUnrevoked(key) && key.creatorId === `${userPrefix}${holderId}`) ?? [];
  const retiredIds = await predecessorIdsAt(stores, address, options);
  // If the keys cannot be listed, there may be one.
  if (all === undefined || keysOf(id).length > 0) await users.delete(id, options);
  return [id, ...retiredIds].flatMap(keysOf).filter((key) => apiKeys.mayBeActive(key));
}

/** A tombstone has no address, so the application keys at a person's addresses must name them before the deletion. */
async function markApplicationKeys({ users, apiKeys }: PeopleStores, user: User, options: WriteOptions): Promise<void> {
  for (const { id, isApplication, holderId } of await apiKeys.listAt(addressesOf(user), options))
    if (isApplication === true && (holderId === undefined || !(await users.isTaken(holderId, options))))
      await apiKeys.reassign(id, { holderId: user.id }, options);
}

/** Revokes a user's unused URL and all sessions, including those that their keys opened. */
export async function signOutEverywhere(stores: UserStores, user: User, options: WriteOptions): Promise<void> {
  if (user.isKeysOnly !== true) await stores.users.signOut(user.id, options);
  await deleteSessions(stores, user, options);
  const { offboarded } = await belongingsOf(stores, user, options);
  const keys = [...(await personalKeysOf(stores, user, options)), ...offboarded.keys];
  await Promise.all(keys.map(async (key) => stores.sessions.deleteAll(principalIdOf(key), options)));
}

export async function deleteSessions({ sessions }: UserStores, user: StoredUser, options: WriteOptions): Promise<void> {
  await Promise.all(principalIdsOf(user).map(async (id) => sessions.deleteAll(id, options)));
}

export async function revokeReports(stores: KeyStores, user: StoredUser, options: WriteOptions): Promise<void> {
  await stores.sharedReports.revokePersonal(principalIdsOf(user), options);
}

async function revokeAll(
  stores: UserStores,
  user: StoredUser,
  keys: readonly ApiKey[],
  options: WriteOptions,
): Promise<void> {
  if (user.invited !== undefined) await stores.users.signOut(user.id, options);
  await deleteCredentials(stores, user, options);
  await revokeKeys(stores, user.id, keys, options);
  await revokeReports(stores, user, options);
}

async function deleteCredentials(stores: UserStores, user: StoredUser, options: WriteOptions): Promise<void> {
  await Promise.all([deleteSessions(stores, user, options), deletePersonalKeys(stores, user, options)]);
}

export async function deletePersonalKeys(
  stores: PeopleStores,
  user: Pick<User, 'id' | 'formerIds'>,
  options: WriteOptions,
): Promise<void> {
  const keys = await personalKeysOf(stores, user, options);
  await Promise.all(keys.map(async (key) => stores.apiKeys.delete(key.id, options)));
}
