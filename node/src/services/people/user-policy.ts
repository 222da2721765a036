// SPDX-License-Identifier: Apache-2.0
// Decides a person's role from their groups, and when their keys are suspended.
import { dayMs } from '@shortlink/common/durations.ts';
import { roles } from '@shortlink/common/people/roles.ts';
import type { Role } from '@shortlink/common/people/roles.ts';
import { bareIssuer } from '@shortlink/common/people/user-ids.ts';
import type { Profile } from '../../core/access/stored-user.ts';

export interface SignInProfile extends Profile {
  /** The address in lower case, if the provider vouches for it. It is not stored. */
  readonly verifiedAddress?: string | undefined;
}

/** The `oidc.*` options that decide what users may do, and the `auth.*` options for invited people. */
export interface UserPolicy {
  /** Undefined if the option is not set. */
  readonly invitations: boolean | undefined;
  readonly issuer: string;
  /** Entries of the form `GROUP=ROLE`. */
  readonly roles: readonly string[];
  readonly defaultRole: Role | 'none';
  readonly emailDomains: readonly string[];
  readonly keyGraceDays: number;
  readonly scimClaim: 'sub' | 'oid';
}

/** Returns the ID under which the provider deactivates this person through SCIM, if it is known. */
export function externalIdOf(policy: UserPolicy, { issuer, subject, objectId }: Profile): string | undefined {
  if (bareIssuer(issuer) !== bareIssuer(policy.issuer)) return undefined;
  return policy.scimClaim === 'oid' ? objectId : subject;
}

/** Returns the highest-ranking role of the person's groups. Those whom the options now exclude have none. */
export function roleOf(policy: UserPolicy, profile: Profile): Role | undefined {
  const { groups, email = '', isEmailUnverified } = profile;
  // Excludes the users of a former issuer, and those whom a deactivation would miss until they sign in again.
  if (externalIdOf(policy, profile) === undefined) return undefined;
  if (policy.emailDomains.length > 0 && (isEmailUnverified === true || !isInDomains(email, policy.emailDomains)))
    return undefined;
  const granted = policy.roles.flatMap((entry) => {
    const at = entry.lastIndexOf('=');
    return isInGroup(groups, entry.slice(0, at).trim()) ? entry.slice(at + 1).trim() : [];
  });
  return roles.findLast((role) => granted.includes(role)) ?? roles.find((role) => role === policy.defaultRole);
}

/** Email addresses match in any case. */
export function isInGroup(groups: readonly string[], wanted: string): boolean {
  if (!wanted.includes('@')) return groups.includes(wanted);
  return groups.map(foldedAscii).includes(foldedAscii(wanted));
}

/** Only ASCII is folded, so that no other character can pass for a letter. */
export function foldedAscii(text: string): string {
  return text.replaceAll(/[A-Z]+/g, (letters) => letters.toLowerCase());
}

export function keyGraceMs({ keyGraceDays }: UserPolicy): number {
  return keyGraceDays * dayMs;
}

export function isInDomains(email: string, domains: readonly string[]): boolean {
  return domains.some((domain) => email.toLowerCase().endsWith(`@${domain.replace('@', '').toLowerCase()}`));
}
