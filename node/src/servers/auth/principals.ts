// SPDX-License-Identifier: Apache-2.0
// A principal is an authenticated client together with its permissions.
import type { Permission, Scope } from '@shortlink/api/permissions.ts';
import { userIdOf } from '@shortlink/common/people/user-ids.ts';
import type { Clock } from '../../ports/clock.ts';
import { isGranted, ownerOf } from './grants.ts';
import type { TokenKeys } from './token-keys.ts';

export interface Principal {
  /** The name of the static token or API key. Signed tokens and sessions use the name and ID of their parent. */
  readonly name: string;
  /** Identifies the principal. Unlike `name`, an ID cannot collide with that of an unrelated credential. */
  readonly id: string;
  /** Set for a static token, its sessions and its signed tokens. It distinguishes tokens with the same name, which share an ID. */
  readonly tokenHash?: Buffer | undefined;
  /** The signed token's own ID; undefined for other credentials. */
  readonly signedId?: string;
  /** The session's own ID; undefined for other credentials. */
  readonly sessionId?: string;
  /** The public keys that a signed token depends on; empty for other credentials. */
  readonly keys: readonly string[];
  /** If undefined, the principal has only the permissions that `may` allows. */
  readonly scope: Scope | undefined;
  /** Allows the operations that are marked for auditors. This is not a grant, so a signed token cannot carry it. */
  readonly isAuditor?: boolean;
  /** Set for a key or static token that belongs to no person, and for its sessions. */
  readonly isApplication?: boolean;
  /** Set if the principal may access only the links of this creator. */
  readonly owner?: string | undefined;
  /** Set if the principal may change only the links of this creator. If `owner` is set, the two are equal. */
  readonly writeOwner?: string | undefined;
  /** The default creator ID for the principal's new links. */
  readonly creatorId?: string | undefined;
  /** Set if the request selected a team: the principal's own creator ID, which the team's ID has replaced. */
  readonly memberId?: string | undefined;
  /** The creator ID of the team that the request or its personal key selects. It limits lists and reports by default. */
  readonly selectedOwner?: string | undefined;
  /** Set for a signed token: the creator ID of its issuer, which an owner grant may have replaced. */
  readonly issuerCreatorId?: string | undefined;
  /** Set if the request selected a team that the principal does not belong to. Such a request must be rejected. */
  readonly deniedTeam?: string | undefined;
  /** The person behind a session or a key. `id` has no `user:` prefix. */
  readonly user?:
    | { readonly id: string; readonly groups: readonly string[]; readonly sessionEpoch?: string | undefined }
    | undefined;
  /** Set for a key that an administrator created for that person. It does not reach their other keys. */
  readonly isHeld?: boolean;
  /** How that person signs in. */
  readonly signInMethod?: 'oidc' | 'invitation' | undefined;
  /** That person's own creator ID. It is also set for their signed tokens, and while they act for a team. */
  readonly personCreatorId?: string | undefined;
  /**
   * Whether the principal holds a permission unconditionally, and so may delegate it. To authorize a request, use
   * `missingPermission` instead.
   */
  readonly may: (permission: Permission) => boolean;
  /** The rate limit of an API key, which its sessions and signed tokens share. */
  readonly requestsPerMinute?: number | undefined;
  /** `Infinity` if it never expires. */
  readonly expiresAtMs: number;
  /** Marks a signed token that is no longer valid but that its client can renew. */
  readonly isExpired: boolean;
}

export interface SignedTokens {
  readonly keys: TokenKeys;
  readonly clock: Clock;
}

type Identity = Pick<Principal, 'name' | 'id'>;

/** How long an expired signed token is reported as expired rather than invalid. */
export const rememberedMs = 24 * 60 * 60_000;

/** A key or token that is named like a user acts under its own ID, so that its changes are not attributed to that user. */
export function unforgedIdentity({ name, id }: Identity): Identity {
  return { name: userIdOf(name) === undefined ? name : id, id };
}

export function scopedPrincipal({ name, id }: Identity, scope: Scope): Principal {
  return { name, id, keys: [], scope, may: () => true, expiresAtMs: Infinity, isExpired: false };
}

export function limitedPrincipal({ name, id }: Identity, grants: readonly Permission[]): Principal {
  const owner = ownerOf(grants);
  const may = (permission: Permission): boolean => isGranted(grants, permission);
  return {
    name,
    id,
    keys: [],
    scope: undefined,
    // Only the contributor role combines an owner grant with a grant on all links.
    owner: grants.some(({ item }) => item === 'links') ? undefined : owner,
    writeOwner: owner,
    creatorId: owner,
    may,
    expiresAtMs: Infinity,
    isExpired: false,
  };
}
