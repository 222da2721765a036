// SPDX-License-Identifier: Apache-2.0
// Implements the operations on bans.
import type { banOperations } from '@shortlink/api/resources/bans.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { isPersonName } from '@shortlink/common/people/owner-names.ts';
import type { Clock } from '../../../ports/clock.ts';
import { shortened } from '../../../ports/deadline.ts';
import type { Webhooks } from '../../../services/admin/webhooks/webhooks.ts';
import { checkBan } from '../../../services/links/bans/bans.ts';
import type { BanService } from '../../../services/links/bans/bans.ts';
import { bannedValues } from '../../../services/links/write/restrictions.ts';
import { belongingsOf } from '../../../services/people/directory.ts';
import type { PeopleStores } from '../../../services/people/directory.ts';
import type { Owners, OwnerUse } from '../../../services/people/owners.ts';
import { listedAt } from '../../../services/people/people.ts';
import { remainingAccess, withdrawals } from '../../../services/people/remaining-access.ts';
import type { RemainingAccess } from '../../../services/people/remaining-access.ts';
import { distinct, union } from '../../../services/people/user-record.ts';
import { unlessEmpty } from '../access/user-json.ts';
import type { Handlers, RequestOptions } from '../request/handler.ts';

type Ban = Parameters<typeof checkBan>[0];

interface Services extends PeopleStores {
  readonly clock: Clock;
  readonly bans: BanService;
  readonly owners: Owners;
  readonly webhooks: Webhooks;
}

/** Only administrators change bans. */
const viewer = { seesPeople: true };

export function banHandlers(stores: Services): Handlers<typeof banOperations> {
  const { bans } = stores;
  return {
    listBans: async (_input, { options }) => ({ bans: await bans.list(options) }),
    putBan: async (given, { options, describeChange }) => {
      const { ban, others, warning } = await resolveBan(stores, given, 'exact', options);
      describeChange(targetOf(ban), { banned: true, alsoBanned: unlessEmpty(others) });
      const added = await bans.add(ban, options);
      if (ban.kind === 'host') return added;
      for (const value of others) await bans.add({ kind: 'owner', value }, options);
      const { remaining, warnings } = await unbanned(stores, added.value, options);
      return {
        ...added,
        alsoBanned: unlessEmpty(others),
        remainingAccess: unlessEmpty(remaining),
        warnings: unlessEmpty(union([warning], warnings)),
      };
    },
    deleteBan: async (given, { options, describeChange }) => {
      const listed = bannedValues(await bans.list(options), given.kind);
      // A ban can predate the person's key or a merge, and then has a former ID.
      const { ban, others } = listed.includes(given.value)
        ? { ban: given, others: [] }
        : await resolveBan(stores, given, 'preview', options);
      const values = [ban.value, ...others].filter((value) => listed.includes(value));
      describeChange(targetOf(ban), {
        banned: false,
        alsoLifted: unlessEmpty(values.filter((value) => value !== ban.value)),
      });
      for (const value of unlessEmpty(values) ?? [ban.value]) await bans.remove({ kind: ban.kind, value }, options);
    },
    blockMatchingLinks: async ({ body: { blocked = true, dryRun = false, ...given } }, { options, describeChange }) => {
      // Blocked links keep a former ID after a merge.
      const { ban } = await resolveBan(stores, given, blocked ? 'exact' : 'import', options);
      const scan = { ...given, ...ban };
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

/** For `person:`, `others` has that person's further creator IDs. */
async function resolveBan(
  stores: Services,
  { kind, value }: Ban,
  use: OwnerUse,
  options: RequestOptions,
): Promise<{ readonly ban: Ban; readonly others: readonly string[]; readonly warning?: string | undefined }> {
  if (kind === 'host') return { ban: { kind, value }, others: [] };
  const text = value.trim();
  const { creatorId, person, warning } = await stores.owners.resolve(text, use, { ...options, viewer });
  const ids = person && isPersonName(text) ? (await belongingsOf(stores, person, options)).creatorIds : [];
  return { ban: { kind, value: creatorId }, others: ids.slice(1), warning };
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
    const remaining = distinct((await Promise.all(lists)).flat());
    const isMissed = remaining.some(({ kind }) => kind === 'user');
    return {
      remaining,
      warnings: isMissed ? await stores.owners.addressWarnings([creatorId], { ...options, viewer }) : [],
    };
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
