// SPDX-License-Identifier: Apache-2.0
// Implements the operations on users.
import type { InputOf, Json } from '@shortlink/api/operation.ts';
import type { userIntegrations, userOperations, userPage } from '@shortlink/api/resources/people.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { creatorIdOf, userPrefix } from '@shortlink/common/people/user-ids.ts';
import { shortened } from '../../../ports/deadline.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { bannedValues } from '../../../services/links/write/restrictions.ts';
import { checkBanFollows } from '../../../services/people/ban-scope.ts';
import { belongingsOf, wholeDirectory } from '../../../services/people/directory.ts';
import { integrationsOf } from '../../../services/people/integrations.ts';
import { colleaguesOf, describePerson, requirePerson } from '../../../services/people/people.ts';
import { excessOf, remainingAccess, withdrawals } from '../../../services/people/remaining-access.ts';
import { deleteUser, disableUser, enableUser, revokeReports } from '../../../services/people/user-lifecycle.ts';
import { isLive } from '../../../services/people/user-record.ts';
import type { User } from '../../../services/people/users.ts';
import { ifAvailable } from '../../../services/shared/if-available.ts';
import { authenticationDisabled, mayListColleagues } from '../../auth/authorization.ts';
import { reportJson } from '../analytics/shared-report-handlers.ts';
import { webhookJson } from '../events/webhook-handlers.ts';
import type { Context, Handlers } from '../request/handler.ts';
import { setWarningHeader } from '../request/warning-header.ts';
import { checkedKeysJson } from './api-key-handlers.ts';
import type { PeopleServices } from './people-services.ts';
import { unlessEmpty, userJson } from './user-json.ts';
import type { UserJson } from './user-json.ts';

/** The part of a request's time for revoking reports and listing the integrations of disabled users. */
const listTimeShare = 0.25;

export function userHandlers(stores: PeopleServices): Handlers<typeof userOperations> {
  const { users } = stores;
  return {
    listUsers: async ({ limit, cursor, addressKeys }, { options }) => {
      if (!addressKeys) {
        const page = await users.list({ limit, after: cursor }, options);
        return {
          users: await Promise.all(page.users.map(async (user) => userJson(stores, user, options))),
          nextCursor: page.next,
        };
      }
      return listWithKeys(stores, { limit, cursor }, options);
    },
    getUserNames: async ({ id: ids }, { options, principal }) => {
      // Any visitor of a web page can read the page's signed token.
      if (principal?.signedId !== undefined)
        throw new ServiceError('forbidden', 'a signed token cannot read the names of users');
      const found = [...new Set(ids)].map(async (id) => {
        const user = await users.find(id, options);
        if (user === undefined) return [];
        return [{ id, name: user.name, creatorId: user.id === id ? user.creatorId : creatorIdOf(user) }];
      });
      return { users: (await Promise.all(found)).flat() };
    },
    listColleagues: async (_input, { options, principal }) => {
      if (principal === undefined || !mayListColleagues(principal))
        throw new ServiceError('forbidden', 'only those who may transfer any link can list colleagues');
      const people = await colleaguesOf(stores, options);
      return {
        users: people.map((user) => ({
          id: user.id,
          name: user.name,
          creatorId: user.creatorId,
          email: user.email,
          emailUnverified: stores.users.hasUnverifiedAddress(user) || undefined,
        })),
      };
    },
    getUser: async ({ id }, { options }) => {
      const user = await requirePerson(stores, id, options);
      const { duplicates } = await belongingsOf(stores, user, options);
      return { ...(await userJson(stores, user, options)), duplicateIds: unlessEmpty(duplicates.map((one) => one.id)) };
    },
    getUserIntegrations: async ({ id }, { options }) => integrationsJson(stores, id, options),
    updateUser: async (input, context) => updateUser(stores, input, context),
    deleteUser: async ({ id }, context) => {
      const { options, describeChange } = context;
      describeChange(`${userPrefix}${id}`);
      const user = await requirePerson(stores, id, options);
      describeChange(`${userPrefix}${id}`, { name: user.name });
      // Cleaning up a duplicate must not delete the person who has absorbed it.
      if (id !== user.id) throw new ServiceError('notFound', `user ${id} has been merged into ${describePerson(user)}`);
      requireOtherUser(user, context);
      const disabled = await disableUser(stores, user, options);
      const remaining = await remainingAccess(stores, disabled.user, [withdrawals.everything()], options);
      const banWarnings = await endingBan(stores, user, options);
      // The record goes last, so that a failed request can be repeated.
      await deleteUser(stores, disabled.user, options);
      setWarningHeader(context, [...banWarnings, ...remaining.map(({ message }) => message)]);
    },
  };
}

async function listWithKeys(
  stores: PeopleServices,
  { limit, cursor }: { readonly limit: number; readonly cursor: string | undefined },
  options: CallOptions,
): Promise<Json<typeof userPage>> {
  const [directory, webhooks = []] = await Promise.all([
    wholeDirectory(stores, options),
    stores.webhooks.listAuthorsIfAvailable(options),
  ]);
  const people = directory.people.filter(({ id }) => cursor === undefined || id > cursor);
  const page = await Promise.all(
    [...people.slice(0, limit), ...(cursor === undefined ? directory.deleted : [])].map(async (user) => {
      const belongings = directory.belongingsOf(user);
      return { user, ...belongings, excess: await excessOf(stores, user, belongings, webhooks) };
    }),
  );
  const listed = page
    .filter(({ user }) => isLive(user))
    .map(async ({ user, keys, serviceKeys, duplicates, excess }) => {
      const remainingKeys = serviceKeys.filter((key) => excess.some(({ id }) => id === key.id));
      return {
        ...(await userJson(stores, user, options)),
        addressKeys: await checkedKeysJson(stores, keys),
        remainingKeys: unlessEmpty(await checkedKeysJson(stores, remainingKeys)),
        remainingWebhookIds: unlessEmpty(excess.filter(({ kind }) => kind === 'webhook').map(({ id }) => id)),
        duplicateIds: unlessEmpty(duplicates.map(({ id }) => id)),
      };
    });
  return {
    users: await Promise.all(listed),
    remainingAccess: unlessEmpty(page.flatMap(({ excess }) => excess)),
    nextCursor: people[limit - 1]?.id,
  };
}

/**
 * A ban names creator IDs, and only someone who began with single sign-on gets theirs back after a deletion.
 * The ban of anyone else with an account therefore passes to the ID with which that account would return.
 */
async function endingBan(
  { bans, users }: PeopleServices,
  user: User,
  options: CallOptions,
): Promise<readonly string[]> {
  const banned = bannedValues(await bans.list(options), 'owner');
  const nextId = `${userPrefix}${users.idOf(user)}`;
  if (!banned.includes(creatorIdOf(user)) || banned.includes(nextId)) return [];
  if (user.invited)
    return [`the ban of ${describePerson(user)} ends if they return, because they get a new ID; ban them again then`];
  await bans.extendToOwner([creatorIdOf(user)], nextId, options);
  return [];
}

async function updateUser(
  stores: PeopleServices,
  { id, body }: InputOf<typeof userOperations.updateUser>,
  context: Context,
): Promise<UserJson> {
  const { teams } = stores;
  const { options, describeChange } = context;
  const { disabled, name, email, role, addTeams = [], removeTeams = [] } = body;
  const target = `${userPrefix}${id}`;
  describeChange(target, { disabled, name, email, role, addedTeams: body.addTeams, removedTeams: body.removeTeams });
  if (Object.keys(body).length === 0)
    throw new ServiceError(
      'invalid',
      'nothing to change; specify disabled, name, email, role, addTeams or removeTeams',
      {
        field: 'disabled',
      },
    );
  if (role !== undefined && !stores.authenticator.isConfigured) throw authenticationDisabled('roles');
  let user = await requirePerson(stores, id, options);
  if (disabled === true || (role !== undefined && role !== 'admin')) requireOtherUser(user, context);
  await teams.requireAll([...addTeams, ...removeTeams], options);
  if (email !== undefined) await checkBanFollows(stores, user, email, options);
  if ((name ?? role ?? email) !== undefined)
    user = await stores.invitations.assign(user, { name, role, email }, options);
  for (const team of addTeams) await teams.addMember(team, creatorIdOf(user), options);
  const withdrawn = role === undefined ? [] : [withdrawals.beyondRole(role)];
  for (const team of removeTeams) {
    const { creatorIds } = await belongingsOf(stores, user, options);
    withdrawn.push(withdrawals.team(await teams.removeMembers(team, creatorIds, options)));
  }
  if (disabled === true) return disable(stores, user, context);
  if (disabled === false) user = await enableUser(stores, user, options);
  const remaining = await remainingAccess(stores, user, withdrawn, options);
  return { ...(await userJson(stores, user, options)), remainingAccess: unlessEmpty(remaining) };
}

async function disable(
  stores: PeopleServices,
  person: User,
  { options, describeChange }: Pick<Context, 'options' | 'describeChange'>,
): Promise<UserJson> {
  const name = `${userPrefix}${person.id}`;
  const { user, revokedKeys: keys } = await disableUser(stores, person, options);
  const revokedKeys = await checkedKeysJson(stores, keys);
  if (keys.length > 0) describeChange(name, { revokedKeys: keys.map(({ id }) => id) });
  const remaining = await remainingAccess(stores, user, [withdrawals.everything()], options);
  // The user is disabled now, which also suspends their reports, so a failure here must not fail the request.
  const optional = shortened(stores.clock, options, { share: listTimeShare });
  const revoking = revokeReports(stores, user, optional);
  const listing = revoking.then(async () => integrationsJson(stores, user.id, optional));
  const integrations = await ifAvailable(listing);
  return {
    ...(await userJson(stores, user, options)),
    revokedKeys,
    integrations,
    remainingAccess: unlessEmpty(remaining),
  };
}

async function integrationsJson(
  stores: PeopleServices,
  userId: string,
  { deadlineMs }: CallOptions,
): Promise<Json<typeof userIntegrations>> {
  const { webhooks, serviceKeys, heldKeys, reports, invitedUsers } = await integrationsOf(stores, userId, {
    deadlineMs,
  });
  const people = invitedUsers.flatMap(({ id, name, email, invited, createdAtMs, lastSignInAtMs }) =>
    invited
      ? {
          id,
          name,
          email,
          role: invited.role,
          createdAt: formatTimestamp(createdAtMs),
          pending: lastSignInAtMs === 0 || undefined,
        }
      : [],
  );
  return {
    webhooks: webhooks.map(webhookJson),
    serviceKeys: await checkedKeysJson(stores, serviceKeys),
    addressKeys: unlessEmpty(await checkedKeysJson(stores, heldKeys)),
    sharedReports: reports.map(reportJson),
    invitedUsers: unlessEmpty(people),
  };
}

/** A cluster may have no static token with which its last administrator could undo the change. */
function requireOtherUser(user: User, { principal }: Context): void {
  if (principal?.user?.id === user.id)
    throw new ServiceError(
      'preconditionFailed',
      'you cannot demote, disable or delete yourself; ask another administrator',
    );
}
