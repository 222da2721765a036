// SPDX-License-Identifier: Apache-2.0
// The stored form of a user. docs/spec/people.md says which fields are valid in which state.
import { roles } from '@shortlink/common/people/roles.ts';
import type { Role } from '@shortlink/common/people/roles.ts';
import { hasFields, isCount, isFlag, isListOf, isOneOf, isOptional, isText } from '@shortlink/common/shape.ts';

/** A person as the identity provider describes them. Only the issuer and the subject identify them. */
export interface Profile {
  readonly issuer: string;
  readonly subject: string;
  /** The `oid` claim of Entra ID. Set only if `oidc.scimClaim` selects it. */
  readonly objectId?: string | undefined;
  readonly name: string;
  readonly email?: string | undefined;
  /** Set if the provider says so. Some providers never report whether an address is verified. */
  readonly isEmailUnverified?: boolean | undefined;
  readonly groups: readonly string[];
}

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
  /** True if a verified sign-in, a merge or an administrator has confirmed `email`, and false if a restore has rolled it back. */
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
