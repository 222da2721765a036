// SPDX-License-Identifier: Apache-2.0
// Finds what a user has set up that outlasts disabling or deleting them.
import type { ApiKey } from '../../core/access/stored-key.ts';
import type { StoredUser } from '../../core/access/stored-user.ts';
import type { CallOptions } from '../../ports/shards.ts';
import type { Webhooks, WebhookStatus } from '../admin/webhooks/webhooks.ts';
import type { SharedReports } from '../analytics/shared-reports/shared-reports.ts';
import type { StoredReport } from '../analytics/shared-reports/storage/report-records.ts';
import { principalIdOf } from './api-keys.ts';
import { wholeDirectory } from './directory.ts';
import type { Belongings, PeopleStores } from './directory.ts';
import { principalIdsOf } from './user-record.ts';

export interface IntegrationServices extends PeopleStores {
  readonly webhooks: Webhooks;
  readonly sharedReports: SharedReports;
}

interface Integrations {
  readonly webhooks: readonly WebhookStatus[];
  readonly serviceKeys: readonly ApiKey[];
  readonly heldKeys: readonly ApiKey[];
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
  const [directory, webhooks, user] = await Promise.all([
    wholeDirectory(services, options),
    services.webhooks.list(options),
    services.users.findOrRemains(userId, options),
  ]);
  const { keys, keysEver, authors, serviceKeys } = directory.belongingsOf(user);
  return {
    webhooks: webhooksBy(authors, webhooks),
    reports: await services.sharedReports.createdBy(principalIdsOf(user), options, keysEver.map(principalIdOf)),
    heldKeys: keys,
    invitedUsers: directory.people.filter(
      (one) => one.id !== user.id && !one.disabled && one.invited?.invitedBy.some((name) => authors.has(name)),
    ),
    serviceKeys: serviceKeys.toSorted((a, b) => (a.id < b.id ? -1 : 1)),
  };
}

export function webhooksBy<T extends Pick<WebhookStatus, 'authors'>>(
  authors: Belongings['authors'],
  webhooks: readonly T[],
): readonly T[] {
  return webhooks.filter((webhook) => webhook.authors.some((name) => authors.has(name)));
}
