// SPDX-License-Identifier: Apache-2.0
// Finds what a user has set up that outlasts disabling or deleting them.
import { userPrefix } from '@shortlink/common/user-ids.ts';
import type { CallOptions } from '../../ports/shards.ts';
import { holderIdsOf, isUnrevoked, principalIdOf } from '../access/address-keys.ts';
import type { ApiKey, ApiKeys } from '../access/api-keys.ts';
import type { StoredUser } from '../access/user-record.ts';
import type { Users } from '../access/users.ts';
import type { SharedReports } from '../shared-reports/shared-reports.ts';
import type { StoredReport } from '../shared-reports/storage/report-records.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { Webhooks, WebhookStatus } from '../webhooks/webhooks.ts';

export interface IntegrationServices {
  readonly apiKeys: ApiKeys;
  readonly users: Users;
  readonly webhooks: Webhooks;
  readonly sharedReports: SharedReports;
}

interface Integrations {
  readonly webhooks: readonly WebhookStatus[];
  readonly serviceKeys: readonly ApiKey[];
  readonly addressKeys: readonly ApiKey[];
  readonly reports: readonly StoredReport[];
  readonly invitedUsers: readonly StoredUser[];
}

/**
 * Lists the user's shared reports, and the webhooks, active service keys and invited people that the user set up,
 * directly or with an admin key. @throws ServiceError
 */
export async function integrationsOf(
  services: IntegrationServices,
  userId: string,
  options: CallOptions,
): Promise<Integrations> {
  const person = `${userPrefix}${userId}`;
  const [keys, webhooks, user, invited] = await Promise.all([
    services.apiKeys.listService(options),
    services.webhooks.list(options),
    services.users.find(userId, linearizable(options)),
    services.users.allInvited(options),
  ]);
  const holderIds = new Set<string | undefined>(holderIdsOf(services.users, user ?? { id: userId }));
  const own = keys.filter((key) => holderIds.has(services.apiKeys.holderIdOf(key)));
  const reports = await services.sharedReports.createdBy(person, options, own.map(principalIdOf));
  const keysByCreator = Map.groupBy(keys, ({ createdBy }) => createdBy);
  const creators = new Set([person, ...own.map(({ name }) => name)]);
  // The loop also visits the names that it adds.
  for (const creator of creators)
    for (const { role, name } of keysByCreator.get(creator) ?? []) if (role === 'admin') creators.add(name);
  return {
    webhooks: webhooks.filter(({ authors }) => authors.some((name) => creators.has(name))),
    reports,
    addressKeys: own.filter(isUnrevoked),
    invitedUsers: invited.filter(
      (one) => one.id !== userId && !one.disabled && one.invited?.invitedBy.some((name) => creators.has(name)),
    ),
    serviceKeys: keys.filter(
      (key) =>
        (creators.has(key.createdBy) || key.creatorId === person) &&
        !own.includes(key) &&
        services.apiKeys.statusOf(key) === 'active',
    ),
  };
}
