// SPDX-License-Identifier: Apache-2.0
// Finds what creator IDs own or are named in, and moves it to another creator ID. Every step can be repeated. The functions
// throw ServiceError.
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { creatorIdOf, normalAddress, userPrefix } from '@shortlink/common/people/user-ids.ts';
import type { ApiKey } from '../../core/access/stored-key.ts';
import type { Team } from '../../core/access/stored-team.ts';
import type { Domain } from '../../core/cluster/cluster-map.ts';
import { WebhookRecords } from '../admin/webhooks/webhook-records.ts';
import { overviewSeries } from '../analytics/click-storage/click-series.ts';
import { findSeries } from '../analytics/clicks/read/read-series.ts';
import { findReports, reportStore } from '../analytics/shared-reports/storage/report-records.ts';
import type { StoredReport } from '../analytics/shared-reports/storage/report-records.ts';
import type { BanService } from '../links/bans/bans.ts';
import type { DomainService } from '../links/domains/domains.ts';
import { isCreatorId } from '../links/fields/link-fields.ts';
import type { LinksService } from '../links/links.ts';
import { bannedValues } from '../links/write/restrictions.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { ServiceDependencies, WriteOptions } from '../shared/dependencies.ts';
import { retryMoved } from '../shared/find-shard.ts';
import { creatorIdIn, isUnrevoked } from './api-keys.ts';
import { directoryAt } from './directory.ts';
import { deletedIdsAt } from './people.ts';
import type { UserStores } from './user-lifecycle.ts';
import { addressIn, union } from './user-record.ts';
import type { User } from './users.ts';

export interface OwnerServices extends UserStores, ServiceDependencies {
  readonly links: LinksService;
  readonly bans: BanService;
  readonly domains: DomainService;
}

export interface Holdings {
  readonly creatorIds: readonly string[];
  /** Counting stops above `countedLinksMax`. */
  readonly links: number;
  readonly teams: readonly Team[];
  readonly domains: readonly Domain[];
  readonly keys: readonly ApiKey[];
  /** The keys of other creators that have a grant for one of the IDs. They do not move. */
  readonly grantees: readonly ApiKey[];
  /** The keys of these creator IDs that the person does not hold. They do not move. */
  readonly leftKeys: readonly ApiKey[];
  readonly reports: readonly StoredReport[];
  readonly isBanned: boolean;
}

export const countedLinksMax = 1000;

/** Counts a creator's links, and stops once it has found `max`. */
export async function countLinks(
  { links }: Pick<OwnerServices, 'links'>,
  creatorId: string,
  max: number,
  options: WriteOptions,
): Promise<number> {
  if (!isCreatorId(creatorId)) return 0;
  let count = 0;
  let cursor: string | undefined;
  do {
    const page = await links.list(
      { creatorId, limit: Math.min(max - count, limits.listMaxLinks), cursor },
      linearizable(options),
    );
    count += page.links.length;
    cursor = page.cursor;
  } while (cursor !== undefined && count < max);
  return count;
}

/** Whether a creator has an expired or deleted link. */
export async function hasRemovedLinks(
  { links }: Pick<OwnerServices, 'links'>,
  creatorId: string,
  options: WriteOptions,
): Promise<boolean> {
  if (!isCreatorId(creatorId)) return false;
  let cursor: string | undefined;
  do {
    const query = { creatorId, limit: limits.listMaxLinks, cursor, includeRetained: true };
    const page = await links.trash(query, linearizable(options));
    if (page.removals.length > 0) return true;
    cursor = page.cursor;
  } while (cursor !== undefined);
  return false;
}

/** Whether a creator has clicks. An erasure leaves the head of their series, so it counts too, and can be repeated. */
export async function hasClicks(
  { shards }: ServiceDependencies,
  creatorId: string,
  options: WriteOptions,
): Promise<boolean> {
  return retryMoved(async () => {
    for await (const { found } of findSeries(shards, [overviewSeries(creatorId)], () => linearizable(options)))
      if (found.some(({ head, entries }) => head.revision > 0 || entries.length > 0)) return true;
    return false;
  });
}

/** `heirIds` are the user IDs of the person who would get the holdings, if that person exists. */
export async function holdingsOf(
  services: OwnerServices,
  creatorIds: readonly string[],
  options: WriteOptions,
  heirIds: readonly string[] = [],
): Promise<Holdings> {
  const isOwn = (id: string | undefined): boolean => id !== undefined && creatorIds.includes(id);
  const [counts, teams, { domains }, keys, reports, bans] = await Promise.all([
    Promise.all(creatorIds.map(async (id) => countLinks(services, id, countedLinksMax + 1, options))),
    services.teams.list(linearizable(options)),
    services.domains.list(options),
    services.apiKeys.listService(options),
    reportsOf(services, isOwn, options),
    services.bans.list(options),
  ]);
  const ownKeys = keys.filter((key) => isUnrevoked(key) && isOwn(key.creatorId));
  const leftKeys = ownKeys.filter((key) => !heirIds.some((id) => id === services.apiKeys.holderIdOf(key)));
  return {
    creatorIds,
    links: counts.reduce((sum, count) => sum + count, 0),
    teams: teams.filter(({ members }) => members.some(isOwn)),
    domains: domains.filter(({ creators = [] }) => creators.some(isOwn)),
    keys: ownKeys.filter((key) => !leftKeys.includes(key)),
    leftKeys,
    grantees: keys.filter(
      (key) => isUnrevoked(key) && !isOwn(key.creatorId) && key.grants?.map(creatorIdIn).some(isOwn),
    ),
    reports,
    isBanned: bannedValues(bans, 'owner').some(isOwn),
  };
}

export async function reportsOf(
  services: OwnerServices,
  isOwn: (creatorId: string | undefined) => boolean,
  options: WriteOptions,
): Promise<readonly StoredReport[]> {
  const reports: StoredReport[] = [];
  for await (const report of findReports(services, {}, options))
    if (isOwn(report.value.creatorId)) reports.push(report);
  return reports;
}

/**
 * Returns what each spelling of an address owns without belonging to a person, starting with the most links. The deleted
 * people at the address who left links follow.
 */
export async function adoptableAt(
  services: OwnerServices,
  email: string,
  options: WriteOptions,
): Promise<readonly Holdings[]> {
  const address = normalAddress(email);
  const [teams, directory] = await Promise.all([
    services.teams.list(linearizable(options)),
    directoryAt(services, [address], options),
  ]);
  const spellings = union(
    [address, email],
    teams.flatMap(({ members }) => members),
    directory.keys.filter((key) => !key.isApplication).map(({ creatorId }) => creatorId),
  );
  const found: Holdings[] = [];
  for (const id of spellings.filter((one) => addressIn(one) === address))
    if (directory.personWritingAs(id) === undefined) found.push(await holdingsOf(services, [id], options));
  const adoptable = found.filter(hasAny).toSorted((a, b) => b.links - a.links);
  for (const id of await deletedIdsAt(services, address, options)) {
    const creatorId = `${userPrefix}${id}`;
    if ((await countLinks(services, creatorId, 1, options)) > 0)
      adoptable.push(await holdingsOf(services, [creatorId], options));
  }
  return adoptable;
}

function hasAny({ links, teams, domains, isBanned }: Holdings): boolean {
  return links + teams.length + domains.length > 0 || isBanned;
}

/** Moves everything but the links and bans. */
export async function moveHoldings(
  services: OwnerServices,
  holdings: Holdings,
  user: User,
  options: WriteOptions,
): Promise<void> {
  const { teams, domains, apiKeys } = services;
  const creatorId = creatorIdOf(user);
  const isFormer = (id: string | undefined): boolean => id !== undefined && holdings.creatorIds.includes(id);
  const replaced = (ids: readonly string[] = []): readonly string[] =>
    union(ids.map((id) => (isFormer(id) ? creatorId : id)));
  for (const { name } of holdings.teams) await teams.changeMembers(name, replaced, options);
  for (const domain of holdings.domains.filter(({ managed }) => managed !== true))
    await domains.setCreators(domain, replaced(domain.creators), options);
  for (const { id } of holdings.keys) await apiKeys.reassign(id, { creatorId, holderId: user.id }, options);
  for (const { id, expiresAtMs } of holdings.reports)
    await reportStore(services).update(
      id,
      (report) => (report && isFormer(report.value.creatorId) ? { ...report.value, creatorId } : undefined),
      { ...options, expiryOf: () => expiresAtMs },
    );
  const webhooks = new WebhookRecords(services);
  if ((await webhooks.list(options)).some((one) => isFormer(one.creatorId)))
    await webhooks.modify(options, (all) =>
      all.map((one) => (isFormer(one.creatorId) ? { ...one, creatorId, version: one.version + 1 } : one)),
    );
}

/** A link is `gone` if it is deleted or no longer kept, or if another request has moved it. */
export async function moveLink(
  { links }: OwnerServices,
  { code, creatorId }: { readonly code: string; readonly creatorId: string },
  user: User,
  { deadlineMs, actor }: WriteOptions,
): Promise<'moved' | 'gone' | { readonly problem: string }> {
  try {
    await links.transfer(code, creatorIdOf(user), { deadlineMs, actor, ifCreator: creatorId, isSamePerson: true });
    return 'moved';
  } catch (error) {
    if (!(error instanceof ServiceError)) throw error;
    if (error.kind === 'notFound' || error.kind === 'gone') return 'gone';
    if (error.kind === 'linkBlocked' || (error.kind === 'conflict' && error.field === 'externalId'))
      return { problem: error.message };
    throw error;
  }
}
