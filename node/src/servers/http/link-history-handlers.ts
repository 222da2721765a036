// SPDX-License-Identifier: Apache-2.0
// Implements the operations on link history and the trash.
import type { linkHistoryOperations } from '@shortlink/api/resources/link-history.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import type { LinksService } from '../../services/links/links.ts';
import type { Handlers } from './handler.ts';
import { linkJson } from './link-json.ts';

export function linkHistoryHandlers(links: LinksService): Handlers<typeof linkHistoryOperations> {
  return {
    linkHistory: async ({ code }, { options }) => {
      const versions = await links.history(code, options);
      return {
        versions: versions.map(({ timeMs, link, ...change }) => ({
          ...change,
          at: formatTimestamp(timeMs),
          link: linkJson(link),
        })),
      };
    },
    restoreLink: async ({ body: { code, revision, ifRevision } }, { options }) =>
      linkJson(await links.restore(code, { ...options, revision, ifRevision: ifRevision ?? options.ifRevision })),
    purgeLink: async ({ body: { code } }, { options }) => {
      const { objectStoreUntilMs, backupsUntilMs } = await links.purge(code, options);
      return {
        objectStoreUntil: objectStoreUntilMs === undefined ? undefined : formatTimestamp(objectStoreUntilMs),
        backupsUntil: backupsUntilMs === undefined ? undefined : formatTimestamp(backupsUntilMs),
      };
    },
    listTrash: async (query, { options }) => {
      const { removals, cursor } = await links.trash(query, options);
      return {
        links: removals.map(({ link, timeMs, action, actor }) => ({
          ...linkJson(link),
          removedAt: formatTimestamp(timeMs),
          reason: action === 'expired' ? action : ('deleted' as const),
          removedBy: actor,
        })),
        nextCursor: cursor,
      };
    },
  };
}
