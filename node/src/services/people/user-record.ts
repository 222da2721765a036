// SPDX-License-Identifier: Apache-2.0
// The stored form of a user. docs/spec/people.md says which fields are valid in which state.
import { roles } from '@shortlink/common/people/roles.ts';
import type { Role } from '@shortlink/common/people/roles.ts';
import { creatorIdOf, emailAddress, normalAddress, userPrefix } from '@shortlink/common/people/user-ids.ts';
import { hasFields, isCount, isFlag, isListOf, isOneOf, isOptional, isText } from '@shortlink/common/shape.ts';
import type { Profile } from './user-policy.ts';

/** A single-use URL. See invitations.ts. */
export interface Invitation {
  /** SHA-256 of the token. */
  readonly hash: string;
  readonly expiresAtMs: number;
  /** The principal that created it. It is emptied once the invitation is permanently invalid. */
  readonly issuerId: string;
  /** Set if a static token created it, because the token can be replaced under the same ID. */
  readonly issuerProof?: string | undefined;
  /** Set for a device URL: the user's own session that created it. */
  readonly sessionId?: string | undefined;
  /** The cluster's rebuild count. A restore can undo an acceptance, so another count invalidates the URL. */
  readonly rebuilds: number;
  /** Set once it is accepted: SHA-256 of that request's retry key. */
  readonly acceptedBy?: string | undefined;
}

/** What a user has instead of an account at the identity provider. */
export interface Invited {
  readonly role: Role;
  /** Sessions are bound to this random text, so replacing it revokes them all, including one that is being created. */
  readonly sessionEpoch: string;
  /** The names of the latest administrators who created an invitation. */
  readonly invitedBy: readonly string[];
  /** The SCIM account that has deactivated the user. A stored user may also name an active account. */
  readonly externalId?: string | undefined;
  /** The provider of that account. If it is not stored, it is the configured one. */
  readonly issuer?: string | undefined;
  readonly invitation?: Invitation | undefined;
}

export interface StoredUser extends Profile {
  readonly id: string;
  readonly disabled: boolean;
  readonly createdAtMs: number;
  /** 0 before the first sign-in. */
  readonly lastSignInAtMs: number;
  /** The latest end of the grace period that the last single sign-on began. */
  readonly keysLapseAtMs?: number | undefined;
  /** Set while the user has no access until their next sign-in, whatever the options are. */
  readonly suspendedAtMs?: number | undefined;
  /** Set until the first single sign-on. `issuer` and `subject` are empty until then. */
  readonly invited?: Invited | undefined;
  /** The owner ID, if it is the address that the user's first key had or their invitation adopted. */
  readonly creatorId?: string | undefined;
  /** The held keys that offboarding has revoked. Their audit events outlast their records. */
  readonly revokedKeyIds?: readonly string[] | undefined;
  /** True if a verified sign-in, a merge or an administrator has confirmed `email`. */
  readonly isEmailConfirmed?: boolean | undefined;
  /** The IDs of the users who were merged into this one. Their keys and sessions are this user's. */
  readonly formerIds?: readonly string[] | undefined;
  readonly formerCreatorIds?: readonly string[] | undefined;
  /** The provider accounts that sign in as this user, besides that of the profile. See `Users.idOf`. */
  readonly accountIds?: readonly string[] | undefined;
  /** The source of a merge into this user, until everything has moved. */
  readonly unfinishedMerge?: string | undefined;
  /** Set by the first write of a merge, which reserves this user for that one. */
  readonly mergedInto?: string | undefined;
  /** Marks what remains of a deleted or merged user. It has no profile, and keeps the ID from being reused. */
  readonly isTombstone?: boolean | undefined;
}

const isInvitation = hasFields<Invitation>({
  hash: isText,
  expiresAtMs: isCount,
  issuerId: isText,
  issuerProof: isOptional(isText),
  sessionId: isOptional(isText),
  rebuilds: isCount,
  acceptedBy: isOptional(isText),
});

const isInvited = hasFields<Invited>({
  role: isOneOf(...roles),
  sessionEpoch: isText,
  invitedBy: isListOf(isText),
  externalId: isOptional(isText),
  issuer: isOptional(isText),
  invitation: isOptional(isInvitation),
});

export const isUser = hasFields<StoredUser>({
  id: isText,
  issuer: isText,
  subject: isText,
  objectId: isOptional(isText),
  name: isText,
  email: isOptional(isText),
  isEmailUnverified: isOptional(isFlag),
  groups: isListOf(isText),
  disabled: isFlag,
  createdAtMs: isCount,
  lastSignInAtMs: isCount,
  keysLapseAtMs: isOptional(isCount),
  suspendedAtMs: isOptional(isCount),
  invited: isOptional(isInvited),
  creatorId: isOptional(isText),
  revokedKeyIds: isOptional(isListOf(isText)),
  isEmailConfirmed: isOptional(isFlag),
  formerIds: isOptional(isListOf(isText)),
  formerCreatorIds: isOptional(isListOf(isText)),
  accountIds: isOptional(isListOf(isText)),
  unfinishedMerge: isOptional(isText),
  mergedInto: isOptional(isText),
  isTombstone: isOptional(isFlag),
});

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
