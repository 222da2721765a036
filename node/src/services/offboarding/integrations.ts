// SPDX-License-Identifier: Apache-2.0
// Finds what a user has set up that outlasts disabling or deleting them.
import type { CallOptions } from '../../ports/shards.ts';
import { keysEverOf } from '../access/address-keys.ts';
import { isUnrevoked, principalIdOf } from '../access/api-keys.ts';
import type { ApiKey, ApiKeys } from '../access/api-keys.ts';
import { offboardedWith } from '../access/people.ts';
import { ownerIdsOf, principalIdsOf } from '../access/user-record.ts';
import type { StoredUser } from '../access/user-record.ts';
import { distinct } from '../access/users.ts';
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
 * directly or with an admin key. The entries that are offboarded with the user are included. @throws ServiceError
 */
export async function integrationsOf(
  services: IntegrationServices,
  userId: string,
  options: CallOptions,
): Promise<Integrations> {
  const [keys, webhooks, user, everyone] = await Promise.all([
    services.apiKeys.listService(options),
    services.webhooks.list(options),
    services.users.find(userId, linearizable(options)),
    services.users.all(options),
  ]);
  const entries = user
    ? [user, ...(await offboardedWith(services, user, options)).people]
    : [await services.users.remainsOf(userId, options)];
  const names = entries.flatMap(principalIdsOf);
  const own = distinct((await Promise.all(entries.map(async (entry) => keysEverOf(services, entry, options)))).flat());
  const reports = await Promise.all(
    names.map(async (name) => services.sharedReports.createdBy(name, options, own.map(principalIdOf))),
  );
  const ownerIds = new Set([...names, ...(user ? ownerIdsOf(user) : [])]);
  const keysByCreator = Map.groupBy(keys, ({ createdBy }) => createdBy);
  const creators = new Set([...names, ...own.map(({ name }) => name)]);
  // The loop also visits the names that it adds.
  for (const creator of creators)
    for (const { role, name } of keysByCreator.get(creator) ?? []) if (role === 'admin') creators.add(name);
  return {
    webhooks: webhooks.filter(({ authors }) => authors.some((name) => creators.has(name))),
    reports: distinct(reports.flat()),
    addressKeys: own.filter(isUnrevoked),
    invitedUsers: everyone.filter(
      (one) => one.id !== user?.id && !one.disabled && one.invited?.invitedBy.some((name) => creators.has(name)),
    ),
    serviceKeys: keys.filter(
      (key) =>
        (creators.has(key.createdBy) || ownerIds.has(key.creatorId)) &&
        !own.some(({ id }) => id === key.id) &&
        services.apiKeys.mayBeActive(key),
    ),
  };
}
