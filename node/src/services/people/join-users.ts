// SPDX-License-Identifier: Apache-2.0
// Joins two user records, which are in different shards, with three writes:
//
// 1. The source is reserved for the target. A reserved user absorbs nobody, so concurrent merges cannot form a cycle.
// 2. The target absorbs the source's IDs and its way to sign in.
// 3. The source becomes a tombstone, through which its sessions and keys reach the target.
//
// Until the third write, the source is an ordinary user, so an interruption locks nobody out. The functions throw
// ServiceError.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { StoredUser } from '../../core/access/stored-user.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { isEnabled } from './directory.ts';
import { rememberedKeysMax } from './held-keys.ts';
import { describePerson } from './people.ts';
import { deleteSessions, disableUser, endInvalidInvitations } from './user-lifecycle.ts';
import type { UserStores } from './user-lifecycle.ts';
import { addressIn, hasOnlyKeys, idsOf, isLive, ownerIdsOf, union } from './user-record.ts';
import { userNotFound } from './users.ts';
import type { User, Users } from './users.ts';

/** Returns the user whose way to sign in remains: the provider's latest account, or else an invitation. */
export function leadOf<T extends StoredUser>(users: Users, target: T, source: T): T {
  const rank = (user: T): number => {
    if (user.invited !== undefined) return hasOnlyKeys(user) ? -1 : 0;
    return users.isProviderGone(user) ? -2 : user.lastSignInAtMs;
  };
  return rank(source) > rank(target) ? source : target;
}

/** Returns the user whose sessions end. Those of an account stay valid, unless its provider is gone. */
export function signedOutOf(users: Users, target: User, source: User): User | undefined {
  const other = leadOf(users, target, source) === target ? source : target;
  if (other.invited === undefined) return users.isProviderGone(other) ? other : undefined;
  // The epochs are equal if an interrupted merge has already copied the source's.
  return target.invited?.sessionEpoch === source.invited?.sessionEpoch ? undefined : other;
}

/** A record has one `externalId`, so after joining such users, SCIM could no longer deactivate one of them. */
function areDifferentAccounts(users: Users, target: StoredUser, source: StoredUser): boolean {
  const areAccounts = [target, source].every((user) => !user.invited && !users.isProviderGone(user));
  return areAccounts && users.externalIdOf(target) !== users.externalIdOf(source);
}

export function checkJoin(users: Users, target: User, source: User): void {
  const both = `${describePerson(source)} and ${describePerson(target)}`;
  if (areDifferentAccounts(users, target, source))
    throw new ServiceError(
      'preconditionFailed',
      `${both} are different accounts of the provider; transfer the links instead, and delete the unused one`,
    );
  if (isEnabled(target) !== isEnabled(source))
    throw new ServiceError('preconditionFailed', `only one of ${both} has access; disable both or enable both first`);
}

/** Returns the target as it is after absorbing the source. */
export function joined(users: Users, target: StoredUser, source: StoredUser): StoredUser {
  const both = [target, source];
  const lead = leadOf(users, target, source);
  const { issuer, subject, objectId, name, email, isEmailUnverified, groups, invited, lastSignInAtMs } = lead;
  const isConfirmed = both.some((user) => users.confirmedAddressOf(user) === addressIn(email)) || lead.isEmailConfirmed;
  const linked = [invited, target.invited, source.invited].find((one) => one?.externalId !== undefined);
  return {
    ...target,
    issuer,
    subject,
    objectId,
    name,
    email,
    isEmailUnverified,
    groups,
    lastSignInAtMs,
    keysLapseAtMs: lead.keysLapseAtMs,
    suspendedAtMs: lead.suspendedAtMs,
    invited: invited && {
      ...invited,
      externalId: linked?.externalId,
      issuer: linked?.issuer,
      invitedBy: union(target.invited?.invitedBy, source.invited?.invitedBy),
    },
    isEmailConfirmed: isConfirmed,
    disabled: target.disabled || source.disabled,
    formerIds: union(target.formerIds, idsOf(source)),
    formerCreatorIds: union(ownerIdsOf(target), ownerIdsOf(source)).slice(1),
    accountIds: union(...both.map((user) => users.accountIdsOf(user))),
    revokedKeyIds: union(target.revokedKeyIds, source.revokedKeyIds).slice(-rememberedKeysMax),
  };
}

export async function joinUsers(stores: UserStores, target: User, source: User, options: WriteOptions): Promise<void> {
  const { users } = stores;
  // A reservation ends when the user for whom it was made is deleted or merged.
  const holders = await users.findWithTombstones(union([target.mergedInto, source.mergedInto]), options);
  const isObsolete = (id: string): boolean =>
    [target.mergedInto, source.mergedInto].includes(id) && !holders.some((user) => user.id === id && isLive(user));
  const checkFree = (user: StoredUser): void => {
    const { mergedInto: id } = user;
    if (id === undefined || id === target.id || isObsolete(id)) return;
    throw new ServiceError(
      'conflict',
      `${describePerson(user)} is being merged into user ${id}; repeat that merge first`,
    );
  };
  for (const user of [target, source]) await endInvalidInvitations(stores, user, options);
  const reserved = await users.modify(source.id, options, (user = userNotFound(source.id)) => {
    checkFree(user);
    return { ...user, mergedInto: target.id };
  });
  try {
    await users.modify(target.id, options, (user = userNotFound(target.id)) => {
      checkFree(user);
      if (areDifferentAccounts(users, user, reserved))
        throw new ServiceError(
          'conflict',
          `${describePerson(user)} has just been joined with another account of the provider`,
        );
      return { ...joined(users, user, reserved), mergedInto: undefined, unfinishedMerge: source.id };
    });
  } catch (error) {
    if (error instanceof ServiceError && error.kind === 'conflict')
      await users.modify(source.id, options, (user = userNotFound(source.id)) => ({ ...user, mergedInto: undefined }));
    throw error;
  }
  const signedOut = signedOutOf(users, target, source);
  if (signedOut !== undefined) await deleteSessions(stores, signedOut, options);
  const last = await users.delete(source.id, options, { mergedInto: target.id });
  // The source may have been disabled since it was read.
  const merged = last?.disabled === true ? await users.find(target.id, linearizable(options)) : undefined;
  if (merged !== undefined) await disableUser(stores, merged, options);
}
