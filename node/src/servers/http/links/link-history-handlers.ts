// SPDX-License-Identifier: Apache-2.0
// Implements the operations on link history and the trash.
import type { linkHistoryOperations } from '@shortlink/api/resources/link-history.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import type { LinkVersion } from '../../../core/links/rows/link-history.ts';
import type { ShortUrls } from '../../../services/links/domains/short-urls.ts';
import type { LinksService } from '../../../services/links/links.ts';
import type { Purged } from '../../../services/links/retention/purge-link.ts';
import type { SearchService } from '../../../services/links/search/search.ts';
import type { Owners } from '../../../services/people/owners.ts';
import type { Handlers } from '../request/handler.ts';
import { linkJson } from './link-json.ts';

export function linkHistoryHandlers(
  { links, owners, search }: { readonly links: LinksService; readonly owners: Owners; readonly search: SearchService },
  shortUrls: ShortUrls,
): Handlers<typeof linkHistoryOperations> {
  const keptUntil = (latest: LinkVersion | undefined): string | undefined => {
    const timeMs = latest && links.keptUntilMs(latest);
    return timeMs === undefined ? undefined : formatTimestamp(timeMs);
  };
  return {
    linkHistory: async ({ code }, { options }) => {
      const versions = await links.history(code, options);
      return {
        versions: versions.map(({ timeMs, link, ...change }) => ({
          ...change,
          at: formatTimestamp(timeMs),
          link: linkJson(link, shortUrls),
        })),
        keptUntil: keptUntil(versions[0]),
      };
    },
    restoreLink: async ({ body: { code, revision, ifRevision } }, { options }) =>
      linkJson(
        await links.restore(code, { ...options, revision, ifRevision: ifRevision ?? options.ifRevision }),
        shortUrls,
      ),
    resetClicks: async ({ body: { code } }, { options }) => linkJson(await links.resetClicks(code, options), shortUrls),
    purgeLink: async ({ body: { code } }, { options }) => {
      const purged = await links.purge(code, options);
      const warnings = await links.aliasWarnings(code, options);
      return { warnings: warnings.length === 0 ? undefined : warnings, ...copiesJson(purged) };
    },
    purgeLinks: async ({ body }, { options }) => {
      const purged = await links.purgeMatching(body, { ...options, owners });
      const { codes, creatorIds, blockedCodes, nextCursor, warnings } = purged;
      return {
        codes,
        creatorIds,
        blockedCodes,
        nextCursor,
        ...(warnings.length > 0 && { warnings }),
        ...copiesJson(purged),
      };
    },
    getExpiryPolicy: async () => {
      const keepMs = links.expiredKeepMs();
      return { keepDays: keepMs === undefined ? undefined : keepMs / dayMs };
    },
    listTrash: async (query, { options }) => {
      const { removals, cursor } = await search.fillTrashPage(await links.trash(query, options), query, options);
      return {
        links: removals.map((removal) => ({
          ...linkJson(removal.link, shortUrls),
          removedAt: formatTimestamp(removal.timeMs),
          reason: removal.action === 'expired' ? removal.action : ('deleted' as const),
          removedBy: removal.actor,
          keptUntil: keptUntil(removal),
        })),
        nextCursor: cursor,
      };
    },
  };
}

function copiesJson({ objectStoreUntilMs, backupsUntilMs, otherCopies }: Purged) {
  return {
    objectStoreUntil: objectStoreUntilMs === undefined ? undefined : formatTimestamp(objectStoreUntilMs),
    backupsUntil: backupsUntilMs === undefined ? undefined : formatTimestamp(backupsUntilMs),
    otherCopies: otherCopies.length === 0 ? undefined : [...otherCopies],
  };
}
