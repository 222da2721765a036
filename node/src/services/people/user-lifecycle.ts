// SPDX-License-Identifier: Apache-2.0
// Changes that involve a user together with their sessions, keys and personal reports. Every credential is checked against
// its user, so one write ends their access. The credentials are also revoked, and again before the user is readmitted, so
// that none of them returns. All functions throw ServiceError.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ApiKey } from '../../core/access/stored-key.ts';
import type { StoredUser } from '../../core/access/stored-user.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { principalIdOf } from './api-keys.ts';
import { belongingsOf, isEnabled } from './directory.ts';
import type { PeopleStores } from './directory.ts';
import { heldKeysOf, revokeKeys } from './held-keys.ts';
import type { KeyStores } from './held-keys.ts';
import { listedAt, pastIdsAt } from './people.ts';
import type { Sessions } from './sessions.ts';
import type { Teams } from './teams.ts';
import { principalIdsOf } from './user-record.ts';
import type { User } from './users.ts';

export interface UserStores extends KeyStores {
  readonly sessions: Sessions;
  readonly teams: Teams;
}

/** Revoking the reports is left to the caller, because the flag suspends them. */
export async function disableUser(
  stores: UserStores,
  { id }: User,
  options: WriteOptions,
): Promise<{ readonly user: User; readonly revokedKeys: readonly ApiKey[] }> {
  const user = await stores.users.setDisabled(id, true, options);
  const revokedKeys = await revokeCredentials(stores, user, options);
  await stores.users.endInvitationsIfAvailable(principalIdsOf(user), options);
  return { user, revokedKeys };
}

/** Also undoes the deactivation by a former provider. */
export async function enableUser(stores: UserStores, user: User, options: WriteOptions): Promise<User> {
  const { users } = stores;
  if (user.isDeactivated && !users.hasFormerAccount(user))
    throw new ServiceError(
      'preconditionFailed',
      `the identity provider has deactivated user ${user.id}; reactivate them there`,
    );
  if (isEnabled(user)) return user;
  await revokeAll(stores, user, options);
  await users.endInvitationsBy(principalIdsOf(user), options);
  if (user.isDeactivated) {
    if (user.invited === undefined) await users.deactivations.remove(users.accountOf(user), options);
    else await users.linkGuest(user.id, undefined, options);
    users.recordDeactivation([user], false, options);
  }
  return users.setDisabled(user.id, false, options);
}

/** Withdraws a user's access until their next sign-in. */
export async function suspendUser(
  stores: PeopleStores & Pick<UserStores, 'sessions'>,
  user: User,
  options: WriteOptions,
): Promise<User> {
  const { users } = stores;
  const suspended = await users.suspend(user.id, options);
  await deleteSessions(stores, user, options);
  // An administrator whose suspension cannot be stored yet keeps their role, and so would their invitations.
  if (users.roleOf(suspended) === 'admin')
    await users.endInvitationsIfAvailable(await issuerIdsOf(stores, user, options), options);
  return suspended;
}

/** Call this before a change that can make the user an administrator, which would revive the invitations that they created. */
export async function endInvalidInvitations(stores: PeopleStores, user: User, options: WriteOptions): Promise<void> {
  if (stores.users.roleOf(user) !== 'admin')
    await stores.users.endInvitationsBy(await issuerIdsOf(stores, user, options), options);
}

/** Returns the principal IDs of a user and of their keys. */
async function issuerIdsOf(stores: PeopleStores, user: User, options: WriteOptions): Promise<readonly string[]> {
  return [...principalIdsOf(user), ...(await keyPrincipalIdsOf(stores, user, options))];
}

async function keyPrincipalIdsOf(stores: PeopleStores, user: User, options: WriteOptions): Promise<readonly string[]> {
  const keys = [...(await stores.apiKeys.listPersonal(user, options)), ...(await heldKeysOf(stores, user, options))];
  return keys.map(principalIdOf);
}

/**
 * Like disabling, for the person whom the provider knows by this ID. If the account was active, it also covers the invited
 * people at its addresses. Returns the users whose credentials it revoked.
 */
export async function deactivate(
  stores: UserStores,
  externalId: string,
  addresses: readonly string[],
  options: WriteOptions,
): Promise<readonly StoredUser[]> {
  const { users } = stores;
  const before = await users.deactivations.get(externalId, options);
  // This write comes first, because it ends the access even if the shards that the lookup needs are unavailable.
  if (before === undefined) await users.deactivations.add(externalId, options);
  const isNew = before === undefined || before.isUnaudited === true;
  for (const guest of isNew ? await listedAt(stores, addresses, options) : [])
    if (guest.invited !== undefined && !guest.isDeactivated) await users.linkGuest(guest.id, externalId, options);
  const matches = await users.withExternalId(externalId, options);
  if (isNew) {
    users.recordDeactivation(matches, true, options);
    await users.deactivations.markAudited(externalId, options);
  }
  for (const user of matches) {
    await revokeAll(stores, user, options);
    await users.endInvitationsIfAvailable(principalIdsOf(user), options);
  }
  return matches;
}

/** Like enabling, for the people whom `deactivate` has covered. */
export async function reactivate(stores: UserStores, externalId: string, options: WriteOptions): Promise<void> {
  const { users } = stores;
  if (!(await users.deactivations.has({ externalId }, options))) return;
  const matches = await users.withExternalId(externalId, options);
  for (const user of matches) {
    await revokeAll(stores, user, options);
    await users.endInvitationsBy(principalIdsOf(user), options);
    if (user.invited !== undefined) await users.linkGuest(user.id, undefined, options);
  }
  await users.deactivations.remove({ externalId }, options);
  users.recordDeactivation(matches, false, options);
}

/** Deletes a user whom `disableUser` has just disabled. */
export async function deleteUser(stores: UserStores, user: User, options: WriteOptions): Promise<void> {
  const { users, teams } = stores;
  await revokeReports(stores, user, options);
  const { creatorIds: ids } = await belongingsOf(stores, user, options);
  for (const { name, members } of await teams.list(linearizable(options)))
    if (ids.some((id) => members.includes(id))) await teams.removeMembers(name, ids, options);
  const isAtFirstAddress = (await pastIdsAt(stores, user.email, options)).includes(user.id);
  await users.delete(user.id, options, isAtFirstAddress ? {} : { endedElsewhere: true });
}

/** Revokes what was created while an account's user was being deleted, before that account gets its ID back. */
export async function revokeLeftovers(stores: PeopleStores, id: string, options: WriteOptions): Promise<void> {
  await deletePersonalKeys(stores, { id }, options);
  if (!(await stores.users.isTaken(id, options))) return;
  for (const key of await heldKeysOf(stores, { id }, options)) await stores.apiKeys.revoke(key.id, options);
  await stores.users.endInvitationsBy(principalIdsOf({ id }), options);
}

/** Revokes a user's unused URL and all sessions, including those that their keys opened. */
export async function signOutEverywhere(stores: UserStores, user: User, options: WriteOptions): Promise<void> {
  await stores.users.signOut(user.id, options);
  await deleteSessions(stores, user, options);
  const keyIds = await keyPrincipalIdsOf(stores, user, options);
  await Promise.all(keyIds.map(async (id) => stores.sessions.deleteAll(id, options)));
}

export async function deleteSessions(
  { sessions }: Pick<UserStores, 'sessions'>,
  user: StoredUser,
  options: WriteOptions,
): Promise<void> {
  await Promise.all(principalIdsOf(user).map(async (id) => sessions.deleteAll(id, options)));
}

export async function revokeReports(stores: KeyStores, user: StoredUser, options: WriteOptions): Promise<void> {
  await stores.sharedReports.revokePersonal(principalIdsOf(user), options);
}

async function revokeAll(stores: UserStores, user: StoredUser, options: WriteOptions): Promise<void> {
  if (user.invited !== undefined) await stores.users.signOut(user.id, options);
  await revokeCredentials(stores, user, options);
  await revokeReports(stores, user, options);
}

/** Returns the held keys that it revoked. */
async function revokeCredentials(
  stores: UserStores,
  user: StoredUser,
  options: WriteOptions,
): Promise<readonly ApiKey[]> {
  await Promise.all([deleteSessions(stores, user, options), deletePersonalKeys(stores, user, options)]);
  return revokeKeys(stores, user, options);
}

async function deletePersonalKeys(
  stores: PeopleStores,
  user: Pick<User, 'id' | 'formerIds'>,
  options: WriteOptions,
): Promise<void> {
  const keys = await stores.apiKeys.listPersonal(user, options);
  await Promise.all(keys.map(async (key) => stores.apiKeys.delete(key.id, options)));
}
