// SPDX-License-Identifier: Apache-2.0
// The stored form of an API key.
import { roles } from '@shortlink/common/people/roles.ts';
import { isCount, isFlag, isListOf, isObjectOf, isOneOf, isOptional, isText } from '@shortlink/common/shape.ts';
import type { Checked, ObjectOf } from '@shortlink/common/shape.ts';

export interface NewApiKey extends ObjectOf<typeof newApiKeyFields> {}
const newApiKeyFields = {
  name: isText,
  role: isOneOf(...roles, 'custom'),
  /** Ignored unless the role is `custom`. */
  grants: isOptional(isListOf(isText)),
  creatorId: isText,
  /** Makes this a personal key, which has that user's current role instead of permissions of its own. */
  userId: isOptional(isText),
  /** Makes this a held key, whose permissions that user's current role limits. Ignored if `isApplication` is set. */
  holderId: isOptional(isText),
  /** Only on stored keys whose holder has no record yet: the holder's owner ID, if it is not `creatorId`. */
  ownerId: isOptional(isText),
  /** Set if the key belongs to no person, whatever its creator ID is. */
  isApplication: isOptional(isFlag),
  /** Makes this a managed key. See managed-keys.ts. */
  managedRegion: isOptional(isText),
  expiresAtMs: isOptional(isCount),
  requestsPerMinute: isOptional(isCount),
};

export interface ApiKey extends Checked<typeof isApiKey> {}
export const isApiKey = isObjectOf({
  ...newApiKeyFields,
  id: isText,
  /** SHA-256 of each valid token. There is more than one only if the create request was retried. */
  hashes: isListOf(isText),
  createdAtMs: isCount,
  createdBy: isText,
  revokedAtMs: isOptional(isCount),
  lastUsedAtMs: isOptional(isCount),
});
