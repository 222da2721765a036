// SPDX-License-Identifier: Apache-2.0
// Implements the operations on bans.
import type { banOperations } from '@shortlink/api/resources/bans.ts';
import { checkBan } from '../../../services/bans/bans.ts';
import type { BanService } from '../../../services/bans/bans.ts';
import type { Handlers } from '../request/handler.ts';

export function banHandlers(bans: BanService): Handlers<typeof banOperations> {
  return {
    listBans: async (_input, { options }) => ({ bans: await bans.list(options) }),
    putBan: async (ban, { options, describeChange }) => {
      describeChange(targetOf(ban), { banned: true });
      return bans.add(ban, options);
    },
    deleteBan: async (ban, { options, describeChange }) => {
      describeChange(targetOf(ban), { banned: false });
      await bans.remove(ban, options);
    },
    blockMatchingLinks: async ({ body: { blocked = true, dryRun = false, ...scan } }, { options, describeChange }) => {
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

/** Names the canonical host or the creator ID. @throws ServiceError invalid */
function targetOf(ban: Parameters<typeof checkBan>[0]): string {
  const { kind, value } = checkBan(ban);
  return `${kind}:${value}`;
}
