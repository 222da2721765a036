// SPDX-License-Identifier: Apache-2.0
// The JSON forms of a user, and of what a creator ID owns.
import { scryptSync } from 'node:crypto';
import type { Json } from '@shortlink/api/operation.ts';
import type { holdings as holdingsSchema } from '@shortlink/api/resources/owners.ts';
import type { user as userSchema } from '@shortlink/api/resources/people.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { isEnabled } from '../../../services/people/directory.ts';
import { countedLinksMax } from '../../../services/people/holdings.ts';
import type { Holdings } from '../../../services/people/holdings.ts';
import type { Issuer } from '../../../services/people/invitations.ts';
import type { User } from '../../../services/people/users.ts';
import type { Authenticator } from '../../auth/authenticator.ts';
import type { Principal } from '../../auth/principals.ts';
import { checkedKeysJson } from './api-key-handlers.ts';
import type { PeopleServices } from './people-services.ts';

export type UserJson = Json<typeof userSchema>;

export function unlessEmpty<T>(list: readonly T[] | undefined): readonly T[] | undefined {
  return list?.length === 0 ? undefined : list;
}

const proofs = new WeakMap<Buffer, string>();

/** The proof is stored, so a fast hash would let the reader of a backup guess a weak token. */
export function issuerOf({ id, tokenHash }: Principal): Issuer {
  if (tokenHash === undefined) return { issuerId: id };
  const issuerProof = proofs.get(tokenHash) ?? scryptSync(tokenHash, id, 12).toString('hex');
  proofs.set(tokenHash, issuerProof);
  return { issuerId: id, issuerProof };
}

/** Returns a test of whether the credential that created an invitation is still an administrator's. */
export function adminTest(authenticator: Authenticator): (issuer: Issuer) => Promise<boolean> {
  return async ({ issuerId, issuerProof }) =>
    (await authenticator.issuersOf(issuerId)).some(
      (one) => one.scope === 'admin' && (issuerProof === undefined || issuerOf(one).issuerProof === issuerProof),
    );
}

export async function userJson(
  { users, invitations, authenticator }: PeopleServices,
  user: User,
  options: CallOptions,
): Promise<UserJson> {
  const unused = await invitations.unusedOf(user, adminTest(authenticator), options);
  const isSuspended = user.invited ? users.roleOf(user) === undefined : user.suspendedAtMs !== undefined;
  return {
    id: user.id,
    creatorId: user.creatorId,
    name: user.name,
    email: user.email,
    emailUnverified: users.hasUnverifiedAddress(user) || undefined,
    groups: user.groups,
    role: users.roleOf(user),
    disabled: user.disabled || user.isDeactivated,
    deactivated: (user.isDeactivated && !users.hasFormerAccount(user)) || undefined,
    createdAt: formatTimestamp(user.createdAtMs),
    lastSignInAt: formatTimestamp(user.lastSignInAtMs || user.createdAtMs),
    invited: user.invited && true,
    suspended: (isEnabled(user) && isSuspended) || undefined,
    standIn: user.isStandIn || undefined,
    pending: user.lastSignInAtMs === 0 || undefined,
    invitationExpiresAt: unused?.isValid === true ? formatTimestamp(unused.expiresAtMs) : undefined,
    invitationInvalid: unused?.isValid === false || undefined,
    formerIds: unlessEmpty(user.formerIds),
    formerCreatorIds: unlessEmpty(user.formerCreatorIds),
    unfinishedMerge: user.unfinishedMerge,
    providerGone: users.isProviderGone(user) || undefined,
  };
}

export async function holdingsJson(
  stores: PeopleServices,
  { creatorIds, links, teams, domains, keys, reports, isBanned }: Holdings,
): Promise<Json<typeof holdingsSchema>> {
  return {
    creatorIds,
    links: Math.min(links, countedLinksMax),
    moreLinks: links > countedLinksMax || undefined,
    teams: teams.map(({ name }) => name),
    domains: domains.map(({ name }) => name),
    keys: await checkedKeysJson(stores, keys),
    reports: reports.length,
    banned: isBanned,
  };
}
