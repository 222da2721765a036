// SPDX-License-Identifier: Apache-2.0
// The stored form of a user. docs/spec/people.md says which fields are valid in which state.
import { roles } from '@shortlink/common/people/roles.ts';
import { isCount, isFlag, isListOf, isObjectOf, isOneOf, isOptional, isText } from '@shortlink/common/shape.ts';
import type { Checked, ObjectOf } from '@shortlink/common/shape.ts';

/** A person as the identity provider describes them. Only the issuer and the subject identify them. */
export interface Profile extends ObjectOf<typeof profileFields> {}
const profileFields = {
  issuer: isText,
  subject: isText,
  /** The `oid` claim of Entra ID. Set only if `oidc.scimClaim` selects it. */
  objectId: isOptional(isText),
  name: isText,
  email: isOptional(isText),
  /** Set if the provider says so. Some providers never report whether an address is verified. */
  isEmailUnverified: isOptional(isFlag),
  groups: isListOf(isText),
};

/** A single-use URL. See invitations.ts. */
export interface Invitation extends Checked<typeof isInvitation> {}
const isInvitation = isObjectOf({
  /** SHA-256 of the token. */
  hash: isText,
  expiresAtMs: isCount,
  /** The principal that created it. It is emptied once the invitation is permanently invalid. */
  issuerId: isText,
  /** Set if a static token created it, because the token can be replaced under the same ID. */
  issuerProof: isOptional(isText),
  /** Set for a device URL: the user's own session that created it. */
  sessionId: isOptional(isText),
  /** The cluster's rebuild count. A restore can undo an acceptance, so another count invalidates the URL. */
  rebuilds: isCount,
  /** Set once it is accepted: SHA-256 of that request's retry key. */
  acceptedBy: isOptional(isText),
});

/** What a user has instead of an account at the identity provider. */
export interface Invited extends Checked<typeof isInvited> {}
const isInvited = isObjectOf({
  role: isOneOf(...roles),
  /** Sessions are bound to this random text, so replacing it revokes them all, including one that is being created. */
  sessionEpoch: isText,
  /** The names of the latest administrators who created an invitation. */
  invitedBy: isListOf(isText),
  /** The SCIM account that has deactivated the user. A stored user may also name an active account. */
  externalId: isOptional(isText),
  /** The provider of that account. If it is not stored, it is the configured one. */
  issuer: isOptional(isText),
  invitation: isOptional(isInvitation),
});

export interface StoredUser extends Checked<typeof isUser> {}
export const isUser = isObjectOf({
  ...profileFields,
  id: isText,
  disabled: isFlag,
  createdAtMs: isCount,
  /** 0 before the first sign-in. */
  lastSignInAtMs: isCount,
  /** The latest end of the grace period that the last single sign-on began. */
  keysLapseAtMs: isOptional(isCount),
  /** Set while the user has no access until their next sign-in, whatever the options are. */
  suspendedAtMs: isOptional(isCount),
  /** Set until the first single sign-on. `issuer` and `subject` are empty until then. */
  invited: isOptional(isInvited),
  /** The owner ID, if it is the address that the user's first key had or their invitation adopted. */
  creatorId: isOptional(isText),
  /** The held keys that offboarding has revoked. Their audit events outlast their records. */
  revokedKeyIds: isOptional(isListOf(isText)),
  /** True if a verified sign-in, a merge or an administrator has confirmed `email`, and false if a restore has rolled it back. */
  isEmailConfirmed: isOptional(isFlag),
  /** The IDs of the users who were merged into this one. Their keys and sessions are this user's. */
  formerIds: isOptional(isListOf(isText)),
  formerCreatorIds: isOptional(isListOf(isText)),
  /** The provider accounts that sign in as this user, besides that of the profile. See `Users.idOf`. */
  accountIds: isOptional(isListOf(isText)),
  /** The source of a merge into this user, until everything has moved. */
  unfinishedMerge: isOptional(isText),
  /** Set by the first write of a merge, which reserves this user for that one. */
  mergedInto: isOptional(isText),
  /** Marks what remains of a deleted or merged user. It has no profile, and keeps the ID from being reused. */
  isTombstone: isOptional(isFlag),
  /** Set in the tombstone of a deleted user whose ID is not derived from their last address. */
  endedElsewhere: isOptional(isFlag),
});
