// SPDX-License-Identifier: Apache-2.0
// Turns a profile from the identity provider into a user and a session.
import { userPrefix } from '@shortlink/common/user-ids.ts';
import { SignInError } from '../../ports/identity-provider.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { inheritReports } from './address-keys.ts';
import { accountOf, belongingsOf, directoryAt, hasAddress, isEnabled, matchesAt } from './directory.ts';
import { lostKeyHolderAt } from './people.ts';
import type { ScimUsers } from './scim-users.ts';
import type { NewSession } from './sessions.ts';
import { unmatchedKeysAt } from './unmatched-keys.ts';
import { deletePersonalKeys, deleteSessions, storePerson } from './user-lifecycle.ts';
import type { UserStores } from './user-lifecycle.ts';
import type { Profile, SignInProfile } from './user-policy.ts';
import { addressIn, idsOf, withOtherAddresses } from './user-record.ts';
import type { StoredUser } from './user-record.ts';
import { userNotFound } from './users.ts';
import type { User } from './users.ts';

const shownGroups = 20;

/** Records a sign-in, and returns the user with the token of a new session. @throws SignInError, ServiceError */
export async function signIn(
  stores: UserStores & { readonly scimUsers: ScimUsers },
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
  await recordRoleOfOffboarded(stores, known, profile, options);
  if (invited?.isDeactivated === true || (await users.isDeactivated(profile, options)))
    throw new SignInError(
      'denied',
      'The provider has deactivated your account for this service.',
      'Ask an administrator to assign you to this application at the provider.',
      isKnown ? name : undefined,
    );
  if (hasRole && !isKnown) await admitNewUser(stores, { ...profile, id }, options);
  if (person?.invited !== undefined) {
    if (!hasRole) throw noRole(profile, name);
    await leaveInvitation(stores, person, options);
  }
  if (known !== undefined) await rememberAddress(stores, known, profile, options);
  else if (hasRole) await stores.scimUsers.assignKeys(users.externalIdOf(profile), id, options);
  // A known user is updated even without a role, so that their keys lose access too. Strangers leave no record.
  const user = hasRole || isKnown ? await users.record(profile, options, person?.id) : undefined;
  if (user?.disabled === true) throw disabledAccount(name);
  if (user === undefined || !hasRole) throw noRole(profile, user && name);
  return { user, ...(await sessions.create({ id: name, token: '', role, method: 'oidc', userAgent }, options)) };
}

/**
 * A key can be created for an offboarded person, and works only while they have a role. Only their groups are recorded,
 * because a new address would separate them from the keys at their listed one.
 */
async function recordRoleOfOffboarded(
  { users }: UserStores,
  user: User | undefined,
  profile: Profile,
  options: WriteOptions,
): Promise<void> {
  if (user === undefined || user.invited !== undefined || isEnabled(user)) return;
  if ((users.roleOf(profile) === undefined) === (users.roleOf(user) === undefined)) return;
  await users.modify(user.id, options, (current = userNotFound(user.id)) => ({ ...current, groups: profile.groups }));
}

async function leaveInvitation(stores: UserStores, user: User, options: WriteOptions): Promise<void> {
  if (!isEnabled(user)) throw disabledAccount(`${userPrefix}${user.id}`);
  await storePerson(stores, user, options);
  await inheritReports(stores, user.id, (await belongingsOf(stores, user, options)).keys, options);
  await deleteSessions(stores, user, options);
}

/** @throws SignInError if the person who was invited at the same address is disabled */
async function admitNewUser(
  stores: UserStores,
  user: Profile & Pick<User, 'id'>,
  options: WriteOptions,
): Promise<void> {
  const account = accountOf(stores.users, user);
  const { people } = (await directoryAt(stores, account.addresses, options)).coveredBy(account);
  if (people.some(({ invited, disabled }) => invited && disabled)) throw disabledAccount(undefined);
  // Without a verified address, this entry is a probable duplicate, which an administrator can merge.
  const holder = await lostKeyHolderAt(stores, account.addresses[0], options);
  if (holder !== undefined) await storePerson(stores, holder, options);
  // A session can create a key while its user is being deleted. Recording the user again would revive that key.
  await deletePersonalKeys(stores, user, options);
}

/** Returns the user who was invited at this address, unless an account of the provider has already become that user. */
async function invitedAt(stores: UserStores, profile: SignInProfile, options: WriteOptions): Promise<User | undefined> {
  const { users } = stores;
  const { verifiedAddress: address } = profile;
  // Only the listed address counts, because what looks like a rename may have corrected another person's account (PE-I1).
  const user = (await matchesAt(stores, [address], options)).people
    .filter((one) => one.invited !== undefined && hasAddress(one, address))
    // Another account cannot take over a person who has a SCIM account, but their deactivation denies its sign-in.
    .find((one) => [undefined, users.externalIdOf(profile)].includes(users.externalIdOf(one)) || one.isDeactivated);
  // A deleted account gets its own ID back.
  if (user !== undefined || (await users.isTaken(users.idOf(profile), options))) return user;
  return lostKeyHolderAt(stores, address, options);
}

/** Keeps a user connected to their probable duplicates and their keys after the provider changes their address. */
async function rememberAddress(
  stores: UserStores,
  user: StoredUser,
  profile: Profile,
  options: WriteOptions,
): Promise<void> {
  if (user.email === profile.email) return;
  const { duplicates, keysEver } = await belongingsOf(stores, user, options);
  const unclaimed = keysEver.filter((key) => !idsOf(user).includes(stores.apiKeys.holderIdOf(key) ?? user.id));
  const serviceKeys = await stores.apiKeys.listServiceIfAvailable(options);
  const mayHaveKeys = serviceKeys === undefined || unmatchedKeysAt([addressIn(user.email)], serviceKeys).length > 0;
  if (duplicates.people.length + duplicates.keys.length + unclaimed.length === 0 && !mayHaveKeys) return;
  await stores.users.modify(user.id, options, (current = userNotFound(user.id)) =>
    withOtherAddresses(current, [user.email]),
  );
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
