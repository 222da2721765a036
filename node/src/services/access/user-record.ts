// SPDX-License-Identifier: Apache-2.0
// The stored form of a user. `invited`, `creatorId` and `revokedKeyIds` are written from feature level 8.
import { roles } from '@shortlink/common/roles.ts';
import type { Role } from '@shortlink/common/roles.ts';
import { hasFields, isCount, isFlag, isListOf, isOneOf, isOptional, isText } from '@shortlink/common/shape.ts';
import type { Profile } from './user-policy.ts';

/** A single-use URL. See invitations.ts. */
export interface Invitation {
  /** SHA-256 of the token. */
  readonly hash: string;
  readonly expiresAtMs: number;
  /** The principal that created it. */
  readonly issuerId: string;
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
  /** The SCIM account that has deactivated the user's address. */
  readonly externalId?: string | undefined;
  readonly invitation?: Invitation | undefined;
}

export interface StoredUser extends Profile {
  readonly id: string;
  readonly disabled: boolean;
  readonly createdAtMs: number;
  /** 0 before the first sign-in. */
  readonly lastSignInAtMs: number;
  /** Set until the first single sign-on. `issuer` and `subject` are empty until then. */
  readonly invited?: Invited | undefined;
  /** The creator ID of the address keys with which the user began. */
  readonly creatorId?: string | undefined;
  /** The address keys that offboarding has revoked. Their audit events outlast their records. */
  readonly revokedKeyIds?: readonly string[] | undefined;
}

const isInvitation = hasFields<Invitation>({
  hash: isText,
  expiresAtMs: isCount,
  issuerId: isText,
  sessionId: isOptional(isText),
  rebuilds: isCount,
  acceptedBy: isOptional(isText),
});

const isInvited = hasFields<Invited>({
  role: isOneOf(...roles),
  sessionEpoch: isText,
  invitedBy: isListOf(isText),
  externalId: isOptional(isText),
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
  invited: isOptional(isInvited),
  creatorId: isOptional(isText),
  revokedKeyIds: isOptional(isListOf(isText)),
});
