// SPDX-License-Identifier: Apache-2.0
// Implements the operations on users.
import type { Json } from '@shortlink/api/operation.ts';
import type { user as userSchema, userIntegrations, userOperations } from '@shortlink/api/resources/people.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { creatorIdOf, userPrefix } from '@shortlink/common/user-ids.ts';
import type { Clock } from '../../../ports/clock.ts';
import { shortened } from '../../../ports/deadline.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { findPerson, holderIdsOf, keysAboveRole, listPeople } from '../../../services/access/address-keys.ts';
import type { Invitations } from '../../../services/access/invitations.ts';
import { deleteUser, disableUser, enableUser, requirePerson } from '../../../services/access/user-lifecycle.ts';
import { userNotFound } from '../../../services/access/users.ts';
import type { User } from '../../../services/access/users.ts';
import { integrationsOf } from '../../../services/offboarding/integrations.ts';
import type { IntegrationServices } from '../../../services/offboarding/integrations.ts';
import type { Authenticator } from '../../auth/authenticator.ts';
import { authenticationDisabled } from '../../auth/authorization.ts';
import { apiKeyIdOf } from '../../auth/principal-resolver.ts';
import type { StoredCredentials } from '../../auth/principal-resolver.ts';
import type { Principal } from '../../auth/principals.ts';
import { reportJson } from '../analytics/shared-report-handlers.ts';
import { webhookJson } from '../events/webhook-handlers.ts';
import type { Context, Handlers } from '../request/handler.ts';
import { apiKeyJson } from './api-key-handlers.ts';

/** The part of a request's time for revoking reports and listing integrations after a user has been disabled. */
const listTimeShare = 0.25;

type Services = StoredCredentials &
  IntegrationServices & {
    readonly clock: Clock;
    readonly invitations: Invitations;
    readonly authenticator: Authenticator;
  };
type UserJson = Json<typeof userSchema>;

export function userHandlers(stores: Services): Handlers<typeof userOperations> {
  const { users, teams, apiKeys } = stores;
  const toJson = (user: User): UserJson => userJson(stores, user);
  return {
    listUsers: async ({ limit, cursor, addressKeys }, { options }) => {
      if (!addressKeys) {
        const page = await users.list({ limit, after: cursor }, options);
        return { users: page.users.map(toJson), nextCursor: page.next };
      }
      const { people, next } = await listPeople(stores, { limit, after: cursor }, options);
      const listed = people.map(({ user, keys, isDerived }) => ({
        ...toJson(user),
        keysOnly: isDerived || undefined,
        keyIdsAboveRole: keysAboveRole(stores, user, keys).map(({ id }) => id),
        addressKeys: keys.map((key) => apiKeyJson(apiKeys, key)),
      }));
      return { users: listed, nextCursor: next };
    },
    getUserNames: async ({ id: ids }, { options, principal }) => {
      // Any visitor of a web page can read the page's signed token.
      if (principal?.signedId !== undefined)
        throw new ServiceError('forbidden', 'a signed token cannot read the names of users');
      const found = await Promise.all([...new Set(ids)].map(async (id) => users.find(id, options)));
      return {
        users: found.filter((user) => user !== undefined).map(({ id, name, creatorId }) => ({ id, name, creatorId })),
      };
    },
    getUser: async ({ id }, { options }) =>
      toJson((await users.find(id, options)) ?? (await findPerson(stores, id, options)) ?? userNotFound(id)),
    getUserIntegrations: async ({ id }, { options }) => integrationsJson(stores, id, options),
    updateUser: async ({ id, body }, { options, principal, describeChange }) => {
      const { disabled, name, role, addTeams = [], removeTeams = [] } = body;
      describeChange(`${userPrefix}${id}`, {
        disabled,
        name,
        role,
        addedTeams: body.addTeams,
        removedTeams: body.removeTeams,
      });
      if (Object.keys(body).length === 0)
        throw new ServiceError('invalid', 'nothing to change; specify disabled, name, role, addTeams or removeTeams', {
          field: 'disabled',
        });
      if (role !== undefined && !stores.authenticator.isConfigured) throw authenticationDisabled('roles');
      let user = await requirePerson(stores, id, options);
      if (disabled === true || (role !== undefined && role !== 'admin')) requireOtherUser(stores, user, principal);
      await teams.requireAll([...addTeams, ...removeTeams], options);
      if ((name ?? role) !== undefined) {
        await stores.invitations.assign(user, { name, role }, options);
        user = await requirePerson(stores, id, options);
      }
      for (const team of addTeams) await teams.setMember(team, creatorIdOf(user), true, options);
      for (const team of removeTeams) await teams.setMember(team, creatorIdOf(user), false, options);
      if (disabled === true) return disable(stores, user, { options, describeChange });
      return toJson(disabled === false ? await enableUser(stores, user, options) : user);
    },
    deleteUser: async ({ id }, { options, principal, describeChange }) => {
      describeChange(`${userPrefix}${id}`);
      const user = await requirePerson(stores, id, options);
      requireOtherUser(stores, user, principal);
      await deleteUser(stores, user, options);
    },
  };
}

async function disable(
  stores: Services,
  person: User,
  { options, describeChange }: Pick<Context, 'options' | 'describeChange'>,
): Promise<UserJson> {
  const name = `${userPrefix}${person.id}`;
  const { user, revokedKeys: keys } = await disableUser(stores, person, options);
  const revokedKeys = keys.map((key) => apiKeyJson(stores.apiKeys, key));
  if (keys.length > 0) describeChange(name, { revokedKeys: keys.map(({ id }) => id) });
  // The user is disabled now, which also suspends their reports, so a failure here must not fail the request.
  const optional = shortened(stores.clock, options, { share: listTimeShare });
  const revoking = stores.sharedReports.revokePersonal(name, optional);
  const listing = revoking.then(async () => integrationsJson(stores, user.id, optional));
  const integrations = await listing.catch((error: unknown) => {
    if (error instanceof ServiceError) return undefined;
    throw error;
  });
  return { ...userJson(stores, user), revokedKeys, integrations };
}

function userJson({ users, invitations }: Services, user: User): UserJson {
  const untilMs = invitations.unusedUntilMs(user);
  return {
    id: user.id,
    creatorId: user.creatorId,
    name: user.name,
    email: user.email,
    emailUnverified: user.isEmailUnverified,
    groups: user.groups,
    role: users.roleOf(user),
    disabled: user.disabled || user.isDeactivated,
    deactivated: user.isDeactivated || undefined,
    createdAt: formatTimestamp(user.createdAtMs),
    lastSignInAt: formatTimestamp(user.lastSignInAtMs || user.createdAtMs),
    invited: user.invited && true,
    pending: user.lastSignInAtMs === 0 || undefined,
    invitationExpiresAt: untilMs === undefined ? undefined : formatTimestamp(untilMs),
  };
}

async function integrationsJson(
  stores: Services,
  userId: string,
  { deadlineMs }: CallOptions,
): Promise<Json<typeof userIntegrations>> {
  const { webhooks, serviceKeys, addressKeys, reports, invitedUsers } = await integrationsOf(stores, userId, {
    deadlineMs,
  });
  const people = invitedUsers.flatMap(({ id, name, email, invited, createdAtMs }) =>
    invited ? { id, name, email, role: invited.role, createdAt: formatTimestamp(createdAtMs) } : [],
  );
  return {
    webhooks: webhooks.map(webhookJson),
    serviceKeys: serviceKeys.map((key) => apiKeyJson(stores.apiKeys, key)),
    addressKeys: addressKeys.length === 0 ? undefined : addressKeys.map((key) => apiKeyJson(stores.apiKeys, key)),
    sharedReports: reports.map(reportJson),
    invitedUsers: people.length === 0 ? undefined : people,
  };
}

/** A cluster may have no static token with which its last administrator could undo the change. */
function requireOtherUser({ users, apiKeys }: Services, user: User, principal: Principal | undefined): void {
  const keyId = apiKeyIdOf(principal?.id);
  const key = keyId === undefined ? undefined : apiKeys.peek(keyId);
  const invitedId = principal?.user?.sessionEpoch === undefined ? undefined : principal.user.id;
  const holderId = invitedId ?? (key && apiKeys.holderIdOf(key));
  if (principal?.user?.id === user.id || (holderId !== undefined && holderIdsOf(users, user).includes(holderId)))
    throw new ServiceError(
      'preconditionFailed',
      'you cannot demote, disable or delete yourself; ask another administrator',
    );
}
