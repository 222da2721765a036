// SPDX-License-Identifier: Apache-2.0
// Reads and derives the records of users, whose form is in `core/access/stored-user.ts`.
import { creatorIdOf, emailAddress, normalAddress, userPrefix } from '@shortlink/common/people/user-ids.ts';
import type { StoredUser } from '../../core/access/stored-user.ts';

/** Bounds the record, and the reads that follow a chain of tombstones. */
export const formerIdsMax = 20;

/** The profile fields of a user who has no account at a provider. */
export const noAccount = {
  issuer: '',
  subject: '',
  objectId: undefined,
  isEmailUnverified: undefined,
  groups: [],
  keysLapseAtMs: undefined,
};

export function tombstone(id: string, mergedInto?: string): StoredUser {
  return {
    ...noAccount,
    id,
    name: '',
    disabled: true,
    createdAtMs: 0,
    lastSignInAtMs: 0,
    isTombstone: true,
    mergedInto,
  };
}

/** Returns an invited user without their sessions and their unused URL. */
export function signedOut(user: StoredUser, sessionEpoch: string): StoredUser {
  return user.invited ? { ...user, invited: { ...user.invited, sessionEpoch, invitation: undefined } } : user;
}

/** Whether the user began with a key for their address, and has had no way to sign in since. */
export function hasOnlyKeys({ invited }: StoredUser): boolean {
  return invited?.invitedBy.length === 0;
}

export function isLive({ isTombstone }: StoredUser): boolean {
  return isTombstone !== true;
}

export function isMerged<T extends StoredUser>(user: T | undefined): user is T & { readonly mergedInto: string } {
  return user?.isTombstone === true && user.mergedInto !== undefined;
}

/** Checks where the tombstones of an ID lead. A user who was deleted and has signed in again has no former IDs. */
export function ifKnownAs<T extends StoredUser>(id: string, user: T | undefined): T | undefined {
  return user !== undefined && user.isTombstone !== true && idsOf(user).includes(id) ? user : undefined;
}

export function idsOf({ id, formerIds = [] }: Pick<StoredUser, 'id' | 'formerIds'>): readonly string[] {
  return [id, ...formerIds];
}

/** Returns `user:ID` for the current ID and each former one. */
export function principalIdsOf(user: Pick<StoredUser, 'id' | 'formerIds'>): readonly string[] {
  return idsOf(user).map((id) => `${userPrefix}${id}`);
}

/** Returns the current owner ID, followed by the former ones. */
export function ownerIdsOf(user: StoredUser): readonly string[] {
  return union([creatorIdOf(user)], user.formerCreatorIds);
}

/** Returns the normal form of a text that is an email address. */
export function addressIn(text: string | undefined): string | undefined {
  return text !== undefined && emailAddress.test(text) ? normalAddress(text) : undefined;
}

/** Returns the listed address, and the current and former owner IDs that are addresses. */
export function addressesOf(user: StoredUser): readonly string[] {
  return union([user.email, ...ownerIdsOf(user)].map(addressIn));
}

/** Both IDs are indexed, because `oidc.scimClaim` can change. */
export function indexKeysOf(user: StoredUser): readonly string[] {
  const { subject, objectId, email, invited, accountIds, isTombstone } = user;
  if (isTombstone === true) return [];
  const values = Object.entries({
    subject: [invited ? invited.externalId : subject],
    objectId: [objectId],
    email: [email?.toLowerCase(), ...addressesOf(user)],
    account: accountIds,
  });
  return values.flatMap(([name, list]) => union(list).map((value) => `${name}:${value}`));
}

/** Returns the distinct texts of these lists, in order. */
export function union(...lists: readonly (readonly (string | undefined)[] | undefined)[]): readonly string[] {
  return [...new Set(lists.flat())].filter((text) => text !== undefined);
}

export function distinct<T extends { readonly id: string }>(items: readonly T[]): readonly T[] {
  return [...new Map(items.map((item) => [item.id, item])).values()];
}
