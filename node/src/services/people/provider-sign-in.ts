// SPDX-License-Identifier: Apache-2.0
// Turns a profile from the identity provider into a user and a session.
import { ServiceError } from '@shortlink/common/errors.ts';
import { creatorIdOf, userPrefix } from '@shortlink/common/people/user-ids.ts';
import { SignInError } from '../../ports/identity-provider.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { inheritReports, vacateId } from './held-keys.ts';
import type { DetachStores } from './held-keys.ts';
import { listedAt } from './people.ts';
import type { NewSession } from './sessions.ts';
import { deleteSessions, revokeLeftovers } from './user-lifecycle.ts';
import type { UserStores } from './user-lifecycle.ts';
import type { Profile, SignInProfile } from './user-policy.ts';
import { addressIn, hasOnlyKeys } from './user-record.ts';
import type { User } from './users.ts';

const shownGroups = 20;

/** Records a sign-in, and returns the user with the token of a new session. @throws SignInError, ServiceError */
export async function signIn(
  stores: UserStores & DetachStores,
  profile: SignInProfile,
  deadlineMs: number,
  userAgent?: string,
): Promise<NewSession & { readonly user: User }> {
  const { users, sessions } = stores;
  const role = users.roleOf(profile);
  const hasRole = role !== undefined;
  const known = await users.withAccount(profile, { deadlineMs });
  const invited = hasRole && known === undefined ? await invitedAt(stores, profile, { deadlineMs }) : undefined;
  const person = known ?? invited;
  const id = person?.id ?? users.idOf(profile);
  const name = `${userPrefix}${id}`;
  const options = { deadlineMs, actor: { name } };
  const isKnown = person !== undefined;
  if (await users.isDeactivated(profile, options))
    throw new SignInError(
      'denied',
      'The provider has deactivated your account for this service.',
      'Ask an administrator to assign you to this application at the provider.',
      isKnown ? name : undefined,
    );
  if (hasRole && !isKnown) {
    await applyWithdrawals(stores, profile, name, options);
    await revokeLeftovers(stores, id, options);
    await vacateId(stores, id, options);
  }
  if (person?.invited !== undefined) {
    if (!hasRole) throw noRole(profile, name);
    if (person.disabled) throw disabledAccount(name);
    await inheritReports(stores, person, options);
    await deleteSessions(stores, person, options);
  }
  const keepKnown = fallbackTo(stores, known, profile);
  // A known user is updated even without a role, so that their keys lose access too. Strangers leave no record.
  const user = hasRole || isKnown ? await users.record(profile, options, person?.id).catch(keepKnown) : undefined;
  if (user?.disabled === true) throw disabledAccount(name);
  if (user === undefined || !hasRole) throw noRole(profile, user && name);
  if (role === 'admin') await users.dismissStandIns(options).catch(keepKnown);
  return { user, ...(await sessions.create({ id: name, token: '', role, method: 'oidc', userAgent }, options)) };
}

/**
 * A person gets another account when the provider or its client is replaced, so a new account is disabled or banned if
 * someone at its address is. An address that is reported as unverified may be anyone's, and has no such effect.
 */
async function applyWithdrawals(
  stores: DetachStores,
  { email, isEmailUnverified }: Profile,
  creatorId: string,
  options: WriteOptions,
): Promise<void> {
  const listed = isEmailUnverified === true ? [] : await listedAt(stores, [email], options);
  const people = listed.filter((user) => !stores.users.hasUnverifiedAddress(user));
  if (people.some(({ disabled }) => disabled))
    throw new SignInError(
      'denied',
      'An earlier account with your address is disabled.',
      'An administrator can enable it on the People screen, or delete it if it belonged to someone else.',
    );
  if (people.length > 0) await stores.bans.extendToOwner(people.map(creatorIdOf), creatorId, options);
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

/** Returns the user who was invited at the verified address, unless another account has deactivated them. */
async function invitedAt(stores: UserStores, profile: SignInProfile, options: WriteOptions): Promise<User | undefined> {
  const ownId = stores.users.externalIdOf(profile);
  const people = (await listedAt(stores, [profile.verifiedAddress], options))
    // The lookup folds all letters, but only those of ASCII may differ here.
    .filter(({ email }) => addressIn(email) === profile.verifiedAddress)
    .filter(({ invited }) => invited !== undefined && (invited.externalId ?? ownId) === ownId);
  return people.find((user) => !hasOnlyKeys(user)) ?? people[0];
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
