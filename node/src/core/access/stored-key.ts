// SPDX-License-Identifier: Apache-2.0
// The stored form of an API key.
import { roles } from '@shortlink/common/people/roles.ts';
import type { Role } from '@shortlink/common/people/roles.ts';
import { hasFields, isCount, isFlag, isListOf, isOneOf, isOptional, isText } from '@shortlink/common/shape.ts';

export interface NewApiKey {
  readonly name: string;
  readonly role: Role | 'custom';
  /** Ignored unless the role is `custom`. */
  readonly grants?: readonly string[] | undefined;
  readonly creatorId: string;
  /** Makes this a personal key, which has that user's current role instead of permissions of its own. */
  readonly userId?: string | undefined;
  /** Makes this a held key, whose permissions that user's current role limits. Ignored if `isApplication` is set. */
  readonly holderId?: string | undefined;
  /** Only on stored keys whose holder has no record yet: the holder's owner ID, if it is not `creatorId`. */
  readonly ownerId?: string | undefined;
  /** Set if the key belongs to no person, whatever its creator ID is. */
  readonly isApplication?: boolean | undefined;
  /** Makes this a managed key. See managed-keys.ts. */
  readonly managedRegion?: string | undefined;
  readonly expiresAtMs?: number | undefined;
  readonly requestsPerMinute?: number | undefined;
}

export interface ApiKey extends NewApiKey {
  readonly id: string;
  /** SHA-256 of each valid token. There is more than one only if the create request was retried. */
  readonly hashes: readonly string[];
  readonly createdAtMs: number;
  readonly createdBy: string;
  readonly revokedAtMs?: number | undefined;
  readonly lastUsedAtMs?: number | undefined;
}

export const isApiKey = hasFields<ApiKey>({
  id: isText,
  name: isText,
  role: isOneOf(...roles, 'custom'),
  grants: isOptional(isListOf(isText)),
  creatorId: isText,
  userId: isOptional(isText),
  holderId: isOptional(isText),
  ownerId: isOptional(isText),
  isApplication: isOptional(isFlag),
  managedRegion: isOptional(isText),
  hashes: isListOf(isText),
  createdAtMs: isCount,
  createdBy: isText,
  expiresAtMs: isOptional(isCount),
  requestsPerMinute: isOptional(isCount),
  revokedAtMs: isOptional(isCount),
  lastUsedAtMs: isOptional(isCount),
});
