// SPDX-License-Identifier: Apache-2.0
// Implements the operations on users.
import type { Json } from '@shortlink/api/operation.ts';
import type { user as userSchema, userIntegrations, userOperations } from '@shortlink/api/resources/people.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { userPrefix } from '@shortlink/common/user-ids.ts';
import type { Clock } from '../../../ports/clock.ts';
import { shortened } from '../../../ports/deadline.ts';
import { deleteUser, setDisabled } from '../../../services/access/user-lifecycle.ts';
import { userNotFound } from '../../../services/access/users.ts';
import type { User } from '../../../services/access/users.ts';
import { integrationsOf } from '../../../services/offboarding/integrations.ts';
import type { IntegrationServices } from '../../../services/offboarding/integrations.ts';
import type { StoredCredentials } from '../../auth/principal-resolver.ts';
import type { Principal } from '../../auth/principals.ts';
import { reportJson } from '../analytics/shared-report-handlers.ts';
import { webhookJson } from '../events/webhook-handlers.ts';
import type { Handlers } from '../request/handler.ts';
import { apiKeyJson } from './api-key-handlers.ts';

/** The part of a request's time for revoking reports and listing integrations after a user has been disabled. */
const listTimeShare = 0.25;

export function userHandlers(
  stores: StoredCredentials & IntegrationServices & { readonly clock: Clock },
): Handlers<typeof userOperations> {
  const { users } = stores;
  const toJson = (user: User): Json<typeof userSchema> => ({
    id: user.id,
    name: user.name,
    email: user.email,
    emailUnverified: user.isEmailUnverified,
    groups: user.groups,
    role: users.roleOf(user),
    disabled: user.disabled || user.isDeactivated,
    deactivated: user.isDeactivated || undefined,
    createdAt: formatTimestamp(user.createdAtMs),
    lastSignInAt: formatTimestamp(user.lastSignInAtMs),
  });
  const integrationsJson = async (id: string, deadlineMs: number): Promise<Json<typeof userIntegrations>> => {
    const { webhooks, serviceKeys, reports } = await integrationsOf(stores, id, { deadlineMs });
    return {
      webhooks: webhooks.map(webhookJson),
      serviceKeys: serviceKeys.map((key) => apiKeyJson(stores.apiKeys, key)),
      sharedReports: reports.map(reportJson),
    };
  };
  return {
    listUsers: async ({ limit, cursor }, { options }) => {
      const page = await users.list({ limit, after: cursor }, options);
      return { users: page.users.map(toJson), nextCursor: page.next };
    },
    getUserNames: async ({ id: ids }, { options, principal }) => {
      // Any visitor of a web page can read the page's signed token.
      if (principal?.signedId !== undefined)
        throw new ServiceError('forbidden', 'a signed token cannot read the names of users');
      const found = await Promise.all([...new Set(ids)].map(async (id) => users.find(id, options)));
      return { users: found.filter((user) => user !== undefined).map(({ id, name }) => ({ id, name })) };
    },
    getUser: async ({ id }, { options }) => toJson((await users.find(id, options)) ?? userNotFound(id)),
    getUserIntegrations: async ({ id }, { options }) => integrationsJson(id, options.deadlineMs),
    updateUser: async ({ id, body: { disabled } }, { options, principal, describeChange }) => {
      describeChange(`${userPrefix}${id}`, { disabled });
      if (disabled) requireOtherUser(id, principal);
      const user = toJson(await setDisabled(stores, id, disabled, options));
      if (!disabled) return user;
      // The user is disabled now, which also suspends their reports, so a failure here must not fail the request.
      const optional = shortened(stores.clock, options, { share: listTimeShare });
      const revoking = stores.sharedReports.revokePersonal(`${userPrefix}${id}`, optional);
      const listing = revoking.then(async () => integrationsJson(id, optional.deadlineMs));
      const integrations = await listing.catch((error: unknown) => {
        if (error instanceof ServiceError) return undefined;
        throw error;
      });
      return { ...user, integrations };
    },
    deleteUser: async ({ id }, { options, principal, describeChange }) => {
      describeChange(`${userPrefix}${id}`);
      requireOtherUser(id, principal);
      await deleteUser(stores, id, options);
    },
  };
}

/** A cluster may have no static token with which its last administrator could undo the change. */
function requireOtherUser(id: string, principal: Principal | undefined): void {
  if (principal?.user?.id === id)
    throw new ServiceError('preconditionFailed', 'you cannot disable or delete yourself; ask another administrator');
}
