// SPDX-License-Identifier: Apache-2.0
// Implements the operations on bans.
import type { banOperations } from '@shortlink/api/resources/bans.ts';
import { userIdOf } from '@shortlink/common/user-ids.ts';
import { findPerson } from '../../../services/access/address-keys.ts';
import type { KeyStores } from '../../../services/access/address-keys.ts';
import { checkBan } from '../../../services/bans/bans.ts';
import type { BanService } from '../../../services/bans/bans.ts';
import type { Handlers, RequestOptions } from '../request/handler.ts';

type Ban = Parameters<typeof checkBan>[0];

export function banHandlers(stores: KeyStores & { readonly bans: BanService }): Handlers<typeof banOperations> {
  const { bans } = stores;
  return {
    listBans: async (_input, { options }) => ({ bans: await bans.list(options) }),
    putBan: async (given, { options, describeChange }) => {
      const ban = await resolveOwner(stores, given, options);
      describeChange(targetOf(ban), { banned: true });
      return bans.add(ban, options);
    },
    deleteBan: async (given, { options, describeChange }) => {
      // A ban can predate the person's key, and then has their user ID.
      const isListed = (await bans.list(options)).some(
        ({ kind, value }) => kind === given.kind && value === given.value,
      );
      const ban = isListed ? given : await resolveOwner(stores, given, options);
      describeChange(targetOf(ban), { banned: false });
      await bans.remove(ban, options);
    },
    blockMatchingLinks: async ({ body: { blocked = true, dryRun = false, ...given } }, { options, describeChange }) => {
      const scan = { ...given, ...(await resolveOwner(stores, given, options)) };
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

/** Someone who first had an address key writes under its creator ID, which a ban of `user:ID` would miss. */
async function resolveOwner(stores: KeyStores, { kind, value }: Ban, options: RequestOptions): Promise<Ban> {
  const id = kind === 'owner' ? userIdOf(value.trim()) : undefined;
  const person = id === undefined ? undefined : await findPerson(stores, id, options);
  return { kind, value: person?.creatorId ?? value };
}

/** Names the canonical host or the creator ID. @throws ServiceError invalid */
function targetOf(ban: Ban): string {
  const { kind, value } = checkBan(ban);
  return `${kind}:${value}`;
}
