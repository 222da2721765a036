// SPDX-License-Identifier: Apache-2.0
// Turns a profile from the identity provider into a user and a session.
import { userPrefix } from '@shortlink/common/user-ids.ts';
import { SignInError } from '../../ports/identity-provider.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { findPerson, inheritReports, invitedDuplicateOf, keysOf } from './address-keys.ts';
import type { NewSession } from './sessions.ts';
import { deletePersonalKeys, storePerson } from './user-lifecycle.ts';
import type { UserStores } from './user-lifecycle.ts';
import type { Profile, SignInProfile } from './user-policy.ts';
import type { User } from './users.ts';

const shownGroups = 20;

/** Records a sign-in, and returns the user with the token of a new session. @throws SignInError, ServiceError */
export async function signIn(
  stores: UserStores,
  { verifiedAddress, ...profile }: SignInProfile,
  deadlineMs: number,
  userAgent?: string,
): Promise<NewSession & { readonly user: User }> {
  const { users, sessions } = stores;
  const role = users.roleOf(profile);
  const hasRole = role !== undefined;
  const knownId = await users.knownIdOf(profile, { deadlineMs });
  const invited =
    hasRole && knownId === undefined ? await invitedAt(stores, verifiedAddress, { deadlineMs }) : undefined;
  const id = knownId ?? invited?.id ?? users.idOf(profile);
  const name = `${userPrefix}${id}`;
  const options = { deadlineMs, actor: { name } };
  const isKnown = (knownId ?? invited) !== undefined;
  if (invited?.isDeactivated === true || (await users.isDeactivated(profile, options)))
    throw new SignInError(
      'denied',
      'The provider has deactivated your account for this service.',
      'Ask an administrator to assign you to this application at the provider.',
      isKnown ? name : undefined,
    );
  if (hasRole && !isKnown) await admitNewUser(stores, { ...profile, id }, options);
  if (invited?.disabled === false) {
    await storePerson(stores, invited, options);
    await inheritReports(stores, id, await keysOf(stores, invited, options), options);
    await sessions.deleteAll(name, options);
  }
  // A known user is updated even without a role, so that their keys lose access too. Strangers leave no record.
  const user = hasRole || isKnown ? await users.record(profile, options, id) : undefined;
  if (user?.disabled === true) throw disabledAccount(name);
  if (user === undefined || !hasRole) throw noRole(profile, user && name);
  return { user, ...(await sessions.create({ id: name, token: '', role, method: 'oidc', userAgent }, options)) };
}

/** @throws SignInError if the person who was invited at the same address is disabled */
async function admitNewUser(
  stores: UserStores,
  user: Profile & Pick<User, 'id'>,
  options: WriteOptions,
): Promise<void> {
  const duplicate = await invitedDuplicateOf(stores, user, options);
  if (duplicate?.disabled === true) throw disabledAccount(undefined);
  // A session can create a key while its user is being deleted. Recording the user again would revive that key.
  await deletePersonalKeys(stores.apiKeys, user.id, options);
}

/** Returns the user who was invited at this address, unless an account of the provider has already become that user. */
async function invitedAt(
  stores: UserStores,
  address: string | undefined,
  options: WriteOptions,
): Promise<User | undefined> {
  if (address === undefined || !stores.users.storesInvited) return undefined;
  const user = await findPerson(stores, stores.users.idOfAddress(address), options);
  return user?.invited && user;
}

function disabledAccount(user: string | undefined): SignInError {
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
