// SPDX-License-Identifier: Apache-2.0
// Lists links (`shortlink link list`). Only the search index can order the links of all creators.
import type { Link, Methods } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress, showProgress } from '@shortlink/common/cli/io.ts';
import { limits } from '@shortlink/common/limits.ts';
import { isForbidden, queryClientOf } from '../../client/api-client.ts';
import { apiOf, readFlags, teamFlags } from '../../client/client-flags.ts';
import { requireWhole } from '../../client/whole-results.ts';
import type { Completeness } from '../../client/whole-results.ts';
import { linkListText } from '../../output/link-text.ts';
import { printResult } from '../../output/print-result.ts';
import { StalenessWarning } from '../../output/staleness-warning.ts';

export const linkList = command({
  path: ['link', 'list'],
  summary: 'List the links that you can see, or those of a creator',
  details: [
    'The newest links come first. With --creator-id, the oldest come first, the expired links follow the others, and the search index is not needed.',
  ],
  args: [],
  flags: {
    'creator-id': { kind: 'string', verbatim: true, help: 'Only links of this creator.' },
    limit: { kind: 'int', default: 100, min: 1, max: limits.listMaxLinks, help: 'Maximum number of links per page.' },
    cursor: { kind: 'string', help: 'Cursor from the previous page.' },
    all: { kind: 'bool', default: false, help: 'List all links, in pages of --limit.' },
    ...teamFlags,
    ...readFlags,
  },
  run: async ({ flags, given, io }) => {
    const { 'creator-id': creatorId, limit, consistency } = flags;
    if (creatorId === undefined && given.has('consistency'))
      throw new CliError('usage', '--consistency requires --creator-id');
    const age = new StalenessWarning();
    const client = queryClientOf({ ...apiOf(flags), onAge: age.add }, io);
    const links: Link[] = [];
    let { cursor } = flags;
    let incomplete: Completeness | undefined;
    do {
      if (creatorId === undefined) {
        const page = await client.searchLinks({ sort: 'newest', limit, cursor });
        links.push(...page.links);
        cursor = page.nextCursor;
        if (!page.complete) incomplete = page;
      } else {
        const page = await creatorPage(client, { creatorId, limit, consistency }, cursor);
        links.push(...page.links);
        cursor = page.cursor;
      }
      if (flags.all) showProgress(io, `${links.length} links`, 0, 0);
    } while (flags.all && cursor !== undefined);
    clearProgress(io);
    printResult(io, flags.output, { links, cursor, nextCursor: cursor, complete: incomplete === undefined }, () =>
      linkListText(links, cursor),
    );
    age.print(io);
    if (incomplete !== undefined) requireWhole(incomplete);
  },
});

/** Marks the cursors of the second part of a creator's list. */
const expiredPrefix = 'expired.';

/** Lists the creator's live links, and then the expired ones, which the shards keep with the trash. */
async function creatorPage(
  client: Methods,
  query: Parameters<Methods['listLinks']>[0] & { readonly limit: number },
  cursor: string | undefined,
): Promise<{ readonly links: readonly Link[]; readonly cursor: string | undefined }> {
  const expiredCursor = cursor?.startsWith(expiredPrefix) === true ? cursor.slice(expiredPrefix.length) : undefined;
  const live = expiredCursor === undefined ? await client.listLinks({ ...query, cursor }) : { links: [], cursor: null };
  if (typeof live.cursor === 'string') return { links: live.links, cursor: live.cursor };
  const room = query.limit - live.links.length;
  const { links, nextCursor } = await client
    .listTrash({ ...query, reason: 'expired', limit: Math.max(1, room), cursor: expiredCursor || undefined })
    .catch((error: unknown) => {
      // A grant for one creator does not cover expired links.
      if (isForbidden(error)) return { links: [], nextCursor: undefined };
      throw error;
    });
  if (room === 0 && links.length > 0) return { links: live.links, cursor: expiredPrefix };
  return { links: [...live.links, ...links], cursor: nextCursor && expiredPrefix + nextCursor };
}
