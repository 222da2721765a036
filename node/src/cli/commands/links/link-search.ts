// SPDX-License-Identifier: Apache-2.0
// Searches links and counts tags (`shortlink link search`, `shortlink link tags`).
import type { FoundLink, SearchPage } from '@shortlink/client/api.gen.ts';
import { allTags } from '@shortlink/client/tags.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress, showProgress } from '@shortlink/common/cli/io.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { limits } from '@shortlink/common/limits.ts';
import { maxLabels } from '@shortlink/common/links/link-attributes.ts';
import { linkStatuses } from '@shortlink/common/links/link-status.ts';
import type { LinkStatus } from '@shortlink/common/links/link-status.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { queryClientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags, teamFlags } from '../../client/client-flags.ts';
import { timestampOf } from '../../client/typed-time.ts';
import { requireWhole } from '../../client/whole-results.ts';
import { cells } from '../../output/cells.ts';
import { urlText } from '../../output/link-text.ts';
import { printResult } from '../../output/print-result.ts';

const creatorFlag = { kind: 'string', verbatim: true, help: 'Only links of this creator.' } as const;
const limitFlag = { kind: 'int', min: 1, max: limits.listMaxLinks } as const;

/** The filters that `link search` and `export` share. */
export const filterFlags = {
  tag: { kind: 'list', default: [], maxItems: maxLabels, help: 'Only links with all of these tags.' },
  'creator-id': creatorFlag,
  domain: { kind: 'string', help: 'Only links of this domain, which may be "default".' },
  status: {
    kind: 'enum',
    values: ['any', ...linkStatuses],
    default: 'any',
    derived: 'all but deleted',
    help: 'Only links with this status.',
  },
} as const;

/** Returns no status without the flag, which leaves the choice to the node. */
export function statusesOf(flag: LinkStatus | 'any', given: ReadonlySet<string>): readonly LinkStatus[] {
  if (!given.has('status')) return [];
  return flag === 'any' ? linkStatuses : [flag];
}

export const linkSearch = command({
  path: ['link', 'search'],
  summary: 'Search or list all links',
  args: [
    { name: 'word', repeated: true, help: 'a word or word prefix to find in the code, URL, title, tags or notes' },
  ],
  flags: {
    ...filterFlags,
    url: { kind: 'string', help: 'Only links with exactly this destination.' },
    disabled: {
      kind: 'enum',
      values: ['true', 'false', 'any'],
      default: 'any',
      help: 'Only disabled links, or only enabled ones.',
    },
    'unused-since': {
      kind: 'string',
      unit: 'DATE',
      help: 'Only links that were neither requested nor changed since this date or time.',
    },
    'omit-new': {
      kind: 'bool',
      default: true,
      help: 'With --unused-since, omit the links that have had no visitor, but are scheduled, or were created, changed or requested since then. --omit-new=false lists them with a warning.',
    },
    sort: {
      kind: 'enum',
      values: ['newest', 'oldest', 'clicks', 'relevance', 'lastClick'],
      default: 'newest',
      help: 'Order of the links.',
    },
    limit: { ...limitFlag, default: 50, help: 'Maximum number of links.' },
    cursor: { kind: 'string', help: 'Cursor from the previous page.' },
    all: { kind: 'bool', default: false, help: 'Fetch all matches, in pages of --limit.' },
    ...teamFlags,
    ...clientFlags,
  },
  run: async ({ flags, given, args, io }) => {
    const { tag, url, domain, sort, limit, 'creator-id': creatorId } = flags;
    const disabled = flags.disabled === 'any' ? undefined : flags.disabled === 'true';
    const status = statusesOf(flags.status, given);
    const unused = unusedFilterOf(flags['unused-since'], given.has('omit-new') ? flags['omit-new'] : undefined);
    const column = sort === 'clicks' ? sort : sort === 'lastClick' || unused !== undefined ? 'last click' : 'created';
    const query = { q: args.word.join(' '), tag, creatorId, domain, status, url, disabled, ...unused, sort, limit };
    const client = queryClientOf(apiOf(flags), io);
    const links: FoundLink[] = [];
    let { cursor } = flags;
    let last: SearchPage;
    let incomplete: SearchPage | undefined;
    let note: string | undefined;
    for (let pages = 1; ; pages++) {
      last = await client.searchLinks({ ...query, cursor });
      links.push(...last.links);
      cursor = last.nextCursor;
      if (last.complete) note ??= last.unusedCaveat;
      else incomplete = last;
      // A node examines a bounded number of links for each page, so the first match can be on a later one.
      if (cursor === undefined || (!flags.all && links.length > 0)) break;
      showProgress(io, `${links.length} links on ${counted(pages, 'page')}`, 0, 0);
    }
    clearProgress(io);
    const { complete, truncated, truncatedAt, unusedCaveat } = incomplete ?? { ...last, unusedCaveat: note };
    const result = { links, nextCursor: cursor, complete, truncated, truncatedAt, unusedCaveat };
    printResult(io, flags.output, result, () => resultText(links, cursor, column));
    if (note !== undefined) io.err(`note: ${note}`);
    requireWhole(result);
  },
});

export const linkTags = command({
  path: ['link', 'tags'],
  summary: 'Count links by tag',
  args: [],
  flags: {
    'creator-id': creatorFlag,
    limit: { ...limitFlag, help: 'List only this many of the most used tags, instead of all.' },
    ...teamFlags,
    ...clientFlags,
  },
  run: async ({ flags, io }) => {
    const client = queryClientOf(apiOf(flags), io);
    const query = { creatorId: flags['creator-id'] };
    const result =
      flags.limit === undefined
        ? await allTags(client, query)
        : await client.listTags({ ...query, limit: flags.limit });
    const rows = result.tags.map(({ tag, count }) => cells(tag, count));
    printResult(io, flags.output, result, () => renderTable(['tag', 'links'], rows));
    requireWhole(result);
  },
});

interface UnusedFilter {
  readonly unusedSince: string;
  readonly omitNew: boolean | undefined;
}

function unusedFilterOf(since: string | undefined, omitNew: boolean | undefined): UnusedFilter | undefined {
  if (since !== undefined) return { unusedSince: timestampOf('unused-since', since, '00:00'), omitNew };
  if (omitNew !== undefined) throw new CliError('usage', '--omit-new requires --unused-since');
  return undefined;
}

const columnFields = { created: 'createdAt', clicks: 'clicks', 'last click': 'lastClickAt' } as const;

function resultText(
  links: readonly FoundLink[],
  cursor: string | undefined,
  column: keyof typeof columnFields,
): string {
  const hasWarnings = links.some(({ unusedWarning }) => unusedWarning !== undefined);
  const hasStatuses = links.some(({ status }) => status !== 'active');
  const rows = links.map((link) => [
    ...cells(link.code, link[columnFields[column]], link.title, link.tags?.join(','), urlText(link)),
    ...(hasStatuses ? cells(link.status) : []),
    ...(hasWarnings ? cells(link.unusedWarning) : []),
  ]);
  const table = renderTable(
    ['code', column, 'title', 'tags', 'url', ...(hasStatuses ? ['status'] : []), ...(hasWarnings ? ['warning'] : [])],
    rows,
  );
  return cursor === undefined ? table : `${table}\nmore: --cursor ${cursor}`;
}
