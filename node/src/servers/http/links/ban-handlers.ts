// SPDX-License-Identifier: Apache-2.0
// Implements the operations on bans.
import type { banOperations } from '@shortlink/api/resources/bans.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Clock } from '../../../ports/clock.ts';
import { shortened } from '../../../ports/deadline.ts';
import type { Webhooks } from '../../../services/admin/webhooks/webhooks.ts';
import { checkBan } from '../../../services/links/bans/bans.ts';
import { bannedValues } from '../../../services/links/write/restrictions.ts';
import { banScopeOf } from '../../../services/people/ban-scope.ts';
import type { BanStores } from '../../../services/people/ban-scope.ts';
import { listedAt } from '../../../services/people/people.ts';
import { remainingAccess, withdrawals } from '../../../services/people/remaining-access.ts';
import type { RemainingAccess } from '../../../services/people/remaining-access.ts';
import type { Teams } from '../../../services/people/teams.ts';
import { distinct } from '../../../services/people/user-record.ts';
import { unlessEmpty } from '../access/user-json.ts';
import type { Handlers, RequestOptions } from '../request/handler.ts';

type Ban = Parameters<typeof checkBan>[0];

interface Services extends BanStores {
  readonly clock: Clock;
  readonly teams: Teams;
  readonly webhooks: Webhooks;
}

export function banHandlers(stores: Services): Handlers<typeof banOperations> {
  const { bans } = stores;
  return {
    listBans: async (_input, { options }) => ({ bans: await bans.list(options) }),
    putBan: async ({ keepLinks = false, ...given }, { options, describeChange }) => {
      const { ban, others } = await expand(stores, given, false, options);
      describeChange(targetOf(ban), { banned: true, ...(keepLinks && { keepLinks }), alsoBanned: unlessEmpty(others) });
      const stopsLinks = !keepLinks;
      const added = await bans.add({ ...ban, stopsLinks }, options);
      if (ban.kind === 'host') return added;
      for (const value of others) await bans.add({ kind: 'owner', value, stopsLinks }, options);
      const { remaining, warnings } = await unbanned(stores, added.value, options);
      return {
        ...added,
        alsoBanned: unlessEmpty(others),
        remainingAccess: unlessEmpty(remaining),
        warnings: unlessEmpty(warnings),
      };
    },
    deleteBan: async (given, { options, describeChange }) => {
      const listed = bannedValues(await bans.list(options), given.kind);
      const { ban, others } = await expand(stores, given, true, options);
      const values = [ban.value, ...others].filter((value) => listed.includes(value));
      describeChange(targetOf(ban), {
        banned: false,
        alsoLifted: unlessEmpty(values.filter((value) => value !== ban.value)),
      });
      for (const value of unlessEmpty(values) ?? [ban.value]) await bans.remove({ kind: ban.kind, value }, options);
    },
    blockMatchingLinks: async ({ body: { blocked = true, dryRun = false, ...given } }, { options, describeChange }) => {
      // The first page has already checked the name.
      const { ban, others } = await expand(stores, given, !blocked || Boolean(given.cursor), options);
      const scan = { ...given, ...ban, others };
      describeChange(targetOf(scan), {
        blocked,
        dryRun,
        ...(scan.includeUnconfirmed === true && { includeUnconfirmed: true }),
      });
      const page = await bans.blockMatching({ ...scan, blocked, dryRun }, options);
      const isRepeat = Boolean(scan.cursor) && (dryRun || page.codes.length === 0);
      describeChange(targetOf(scan), {}, { isRepeat });
      const domains = bans.matchingDomains(scan);
      return { ...page, domains: domains.length === 0 ? undefined : domains };
    },
  };
}

/** `others` has the further creator IDs of an owner. */
async function expand(
  stores: Services,
  given: Ban,
  mayBeStale: boolean,
  options: RequestOptions,
): Promise<{ readonly ban: Ban; readonly others: readonly string[] }> {
  const { kind, value: text } = checkBan(given);
  if (kind === 'host') return { ban: { kind, value: text }, others: [] };
  const { value, spellings } = await banScopeOf(stores, text, mayBeStale, options);
  return { ban: { kind, value }, others: spellings };
}

/** Finds who can still write. The ban is already stored, so a failure is only a warning. */
async function unbanned(
  stores: Services,
  creatorId: string,
  request: RequestOptions,
): Promise<{ readonly remaining: readonly RemainingAccess[]; readonly warnings: readonly string[] }> {
  const options = shortened(stores.clock, request, { share: 0.5 });
  try {
    const withdrawal = withdrawals.writes(bannedValues(await stores.bans.list(options), 'owner'));
    const person = await stores.owners.personWith(creatorId, options);
    const lists = (person ? [person] : await listedAt(stores, [creatorId], options)).map(async (one) =>
      remainingAccess(stores, one, [withdrawal], options),
    );
    return { remaining: distinct((await Promise.all(lists)).flat()), warnings: [] };
  } catch (error) {
    if (!(error instanceof ServiceError)) throw error;
    return {
      remaining: [],
      warnings: [`could not check whether ${creatorId} has other creator IDs; repeat the request`],
    };
  }
}

/** Names the canonical host or the creator ID. @throws ServiceError invalid */
function targetOf(ban: Ban): string {
  const { kind, value } = checkBan(ban);
  return `${kind}:${value}`;
}
