// SPDX-License-Identifier: Apache-2.0
// Turns a profile from the identity provider into a user and a session.
import { ServiceError } from '@shortlink/common/errors.ts';
import { creatorIdOf, userPrefix } from '@shortlink/common/people/user-ids.ts';
import type { Profile } from '../../core/access/stored-user.ts';
import { SignInError } from '../../ports/identity-provider.ts';
import { bannedValues } from '../links/write/restrictions.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { isEnabled } from './directory.ts';
import { inheritReports, vacateId } from './held-keys.ts';
import type { DetachStores } from './held-keys.ts';
import { listedAt } from './people.ts';
import type { ScimUsers } from './scim-users.ts';
import type { NewSession } from './sessions.ts';
import { deleteSessions, endInvalidInvitations, revokeLeftovers, suspendUser } from './user-lifecycle.ts';
import type { UserStores } from './user-lifecycle.ts';
import type { SignInProfile } from './user-policy.ts';
import { addressIn, hasOnlyKeys } from './user-record.ts';
import type { User } from './users.ts';

type SignInStores = UserStores & DetachStores & { readonly scimUsers: ScimUsers };

const shownGroups = 20;

/** Records a sign-in, and returns the user with the token of a new session. @throws SignInError, ServiceError */
export async function signIn(
  stores: SignInStores,
  profile: SignInProfile,
  deadlineMs: number,
  userAgent?: string,
): Promise<NewSession & { readonly user: User }> {
  const { users, sessions } = stores;
  const role = users.roleOf(profile);
  const hasRole = role !== undefined;
  const known = await users.withAccount(profile, { deadlineMs });
  if (await users.isDeactivated(profile, { deadlineMs }))
    throw new SignInError(
      'denied',
      'The provider has deactivated your account for this service.',
      'Ask an administrator to assign you to this application at the provider.',
      known && `${userPrefix}${known.id}`,
    );
  const earlier = hasRole || known ? await earlierPeople(stores, known, profile, { deadlineMs }) : [];
  const person = known ?? (await continuedOf(stores, earlier, profile, { deadlineMs }));
  const id = person?.id ?? users.idOf(profile);
  const name = `${userPrefix}${id}`;
  const options = { deadlineMs, actor: { name } };
  const isKnown = person !== undefined;
  // A person is continued only if nobody at the address is banned.
  if (earlier.length > 0 && person === known)
    await stores.bans.extendToOwner(earlier.map(creatorIdOf), person ? creatorIdOf(person) : name, options);
  if (hasRole && !isKnown) {
    await revokeLeftovers(stores, id, options);
    await vacateId(stores, id, options);
  }
  if (person !== undefined && role === 'admin') await endInvalidInvitations(stores, person, options);
  if (person !== undefined) await leaveFormerAccess(stores, person, profile, options);
  const keepKnown = fallbackTo(stores, known, profile);
  // A known user is updated even without a role, so that their keys lose access too. Strangers leave no record.
  const user = hasRole || isKnown ? await users.record(profile, options, person?.id).catch(keepKnown) : undefined;
  if (user?.disabled === true) throw disabledAccount(name);
  if (user === undefined || !hasRole) throw noRole(profile, user && name);
  if (role === 'admin') await users.dismissStandIns(options).catch(keepKnown);
  return { user, ...(await sessions.create({ id: name, token: '', role, method: 'oidc', userAgent }, options)) };
}

/** Ends the sessions of a person who had another way to sign in or no access, because those must not return. */
async function leaveFormerAccess(
  stores: UserStores,
  person: User,
  profile: Profile,
  options: WriteOptions,
): Promise<void> {
  const { users } = stores;
  const name = `${userPrefix}${person.id}`;
  const isMoving = person.invited !== undefined || users.isProviderGone(person);
  if (isMoving) {
    if (users.roleOf(profile) === undefined) throw noRole(profile, name);
    if (!isEnabled(person)) throw disabledAccount(name);
    await inheritReports(stores, person, options);
  }
  if (isMoving || users.roleOf(person) === undefined) await deleteSessions(stores, person, options);
}

/**
 * Returns the other people at an address with which an account signs in for the first time. The account is denied if one
 * of them is disabled or deactivated. An address that is reported as unverified may be anyone's, and has no such effect.
 */
async function earlierPeople(
  stores: UserStores,
  known: User | undefined,
  { email, isEmailUnverified }: Profile,
  options: WriteOptions,
): Promise<readonly User[]> {
  const { users } = stores;
  const hadAddress = known && !users.hasUnverifiedAddress(known) && addressIn(known.email) === addressIn(email);
  if (isEmailUnverified === true || hadAddress === true) return [];
  const listed = await listedAt(stores, [email], options);
  const people = listed.filter((user) => user.id !== known?.id && !users.hasUnverifiedAddress(user));
  if (people.every(isEnabled)) return people;
  if (known !== undefined) await suspendUser(stores, known, options);
  // The account would have continued a guest with this address, so the audit log names that guest.
  const denied = known ?? people.find((user) => user.invited !== undefined && !isEnabled(user));
  throw new SignInError(
    'denied',
    'An earlier account with your address is disabled.',
    'An administrator can enable it on the People screen, or delete it if it is no longer used.',
    denied && `${userPrefix}${denied.id}`,
  );
}

/**
 * Returns the person whom a new account continues: one without an account at this provider, whose address is verified on
 * both sides. Otherwise, an account with an unverified address could get the links and keys of the address's owner.
 */
async function continuedOf(
  { users, bans, scimUsers }: SignInStores,
  people: readonly User[],
  profile: SignInProfile,
  options: WriteOptions,
): Promise<User | undefined> {
  const { verifiedAddress } = profile;
  if (verifiedAddress === undefined) return undefined;
  const ownId = users.externalIdOf(profile);
  const mayContinue = async (user: User): Promise<boolean> => {
    if (users.confirmedAddressOf(user) !== verifiedAddress) return false;
    if (await users.isLongSuspended(user, options)) return false;
    if (user.invited !== undefined) return (users.externalIdOf(user) ?? ownId) === ownId;
    if (!users.isProviderGone(user)) return false;
    return !(await scimUsers.hasLeftAddress(users.accountOf(user).externalId, verifiedAddress, options));
  };
  const candidates: User[] = [];
  for (const user of people) if (await mayContinue(user)) candidates.push(user);
  if (candidates.length === 0) return undefined;
  const banned = bannedValues(await bans.list(options), 'owner');
  if (people.some((user) => banned.includes(creatorIdOf(user)))) return undefined;
  const latestFirst = candidates.toSorted((a, b) => b.lastSignInAtMs - a.lastSignInAtMs);
  return latestFirst.find((user) => !hasOnlyKeys(user)) ?? latestFirst[0];
}

/**
 * A superseded cluster rejects the writes of a sign-in, but its administrators must be able to decide which cluster to keep.
 * Returns a handler for such a rejection, which continues with the stored user if the profile withdraws nothing from them.
 */
function fallbackTo({ users }: UserStores, known: User | undefined, profile: Profile): (error: unknown) => User {
  return (error) => {
    if (known === undefined || !(error instanceof ServiceError) || error.kind !== 'overloaded') throw error;
    const hasGroups = known.groups.every((group) => profile.groups.includes(group));
    if (hasGroups && users.roleOf(known) === users.roleOf(profile)) return known;
    throw error;
  };
}

function disabledAccount(user: string): SignInError {
  return new SignInError(
    'denied',
    'Your account is disabled.',
    'An administrator can enable it on the People screen.',
    user,
  );
}

function noRole({ groups }: Profile, user: string | undefined): SignInError {
  if (groups.length === 0)
    return new SignInError(
      'denied',
      'The provider sent no groups for your account, so you have no role.',
      'Ask an administrator to add you to a group, to check oidc.groupsClaim and oidc.scopes, or to set oidc.defaultRole.',
      user,
    );
  const more = groups.length > shownGroups ? ` and ${groups.length - shownGroups} more` : '';
  return new SignInError(
    'denied',
    `None of your groups has a role: ${groups.slice(0, shownGroups).join(', ')}${more}.`,
    'Ask an administrator to add you to a group that has one, or to add one of these groups to oidc.roles.',
    user,
  );
}
