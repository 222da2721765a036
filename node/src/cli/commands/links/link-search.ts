// SPDX-License-Identifier: Apache-2.0
// Searches links and counts tags (`shortlink link search`, `shortlink link tags`).
import type { FoundLink } from '@shortlink/client/api.gen.ts';
import { allTags } from '@shortlink/client/tags.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress, showProgress } from '@shortlink/common/cli/io.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { limits } from '@shortlink/common/limits.ts';
import { maxLabels } from '@shortlink/common/link-attributes.ts';
import { linkStatuses } from '@shortlink/common/link-status.ts';
import { queryClientOf } from '../../client/api-client.ts';
import { checkOwners } from '../../client/check-owners.ts';
import { apiOf, clientFlags, teamFlags } from '../../client/client-flags.ts';
import { timestampOf } from '../../client/typed-time.ts';
import { cells } from '../../output/cells.ts';
import { urlText } from '../../output/link-text.ts';
import { printResult } from '../../output/print-result.ts';

const creatorFlag = { kind: 'string', verbatim: true, help: 'Only links of this creator.' } as const;
const limitFlag = { kind: 'int', min: 1, max: limits.listMaxLinks } as const;
const namedLinksMax = 5;
export const incompleteWarning =
  'warning: results may be incomplete: the search index is being built, is behind, or has exceeded search.maxLinks';

function truncatedWarning(at: string | undefined): string {
  const scope = at === undefined ? '' : ` for links created up to ${at}`;
  return `warning: results may be incomplete${scope}: the cluster has more links than search.maxLinks; raise it, or find an older link by its code, or with link list --creator-id`;
}

/** The filters that `link search` and `export` share. */
export const filterFlags = {
  tag: { kind: 'list', default: [], maxItems: maxLabels, help: 'Only links with all of these tags.' },
  'creator-id': creatorFlag,
  domain: { kind: 'string', help: 'Only links of this domain, which may be "default".' },
  status: { kind: 'enum', values: ['any', ...linkStatuses], default: 'any', help: 'Only links with this status.' },
} as const;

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
      help: 'Only links that have had no visitor since this date or time.',
    },
    'omit-new': {
      kind: 'bool',
      default: false,
      help: 'With --unused-since, omit scheduled links and those created or started since then, as the console does.',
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
  run: async ({ flags, args, io }) => {
    const { tag, url, domain, sort, limit, 'creator-id': creatorId } = flags;
    const disabled = flags.disabled === 'any' ? undefined : flags.disabled === 'true';
    const status = flags.status === 'any' ? [] : [flags.status];
    const unused = unusedFilterOf(flags['unused-since'], flags['omit-new']);
    const column = sort === 'clicks' ? sort : sort === 'lastClick' || unused !== undefined ? 'last click' : 'created';
    const query = { q: args.word.join(' '), tag, creatorId, domain, status, url, disabled, ...unused, sort, limit };
    const client = queryClientOf(apiOf(flags), io);
    const links: FoundLink[] = [];
    let { cursor } = flags;
    let complete = true;
    let truncated: boolean | undefined;
    let truncatedAt: string | undefined;
    let unusedCaveat: string | undefined;
    do {
      const page = await client.searchLinks({ ...query, cursor });
      links.push(...page.links);
      cursor = page.nextCursor;
      complete &&= page.complete;
      unusedCaveat ??= page.unusedCaveat;
      truncated ??= page.truncated;
      truncatedAt = page.truncatedAt ?? truncatedAt;
      if (flags.all) showProgress(io, `${links.length} links`, 0, 0);
    } while (flags.all && cursor !== undefined);
    clearProgress(io);
    printResult(io, flags.output, { links, nextCursor: cursor, complete, truncated, truncatedAt, unusedCaveat }, () =>
      resultText(links, cursor, column),
    );
    if (links.length === 0) await checkOwners(apiOf(flags), io, [flags['creator-id']], { printsWarnings: true });
    for (const warning of unusedWarnings(links)) io.err(warning);
    if (unusedCaveat !== undefined) io.err(`warning: results are incomplete: ${unusedCaveat}`);
    if (truncated === true) io.err(truncatedWarning(truncatedAt));
    else if (!complete && unusedCaveat === undefined) io.err(incompleteWarning);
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
    if (rows.length === 0) await checkOwners(apiOf(flags), io, [flags['creator-id']]);
    if (!result.complete) io.err(incompleteWarning);
  },
});

interface UnusedFilter {
  readonly unusedSince: string;
  readonly omitNew: true | undefined;
}

function unusedFilterOf(since: string | undefined, omitNew: boolean): UnusedFilter | undefined {
  if (since !== undefined)
    return { unusedSince: timestampOf('unused-since', since, '00:00'), omitNew: omitNew || undefined };
  if (omitNew) throw new CliError('usage', '--omit-new requires --unused-since');
  return undefined;
}

function unusedWarnings(links: readonly FoundLink[]): string[] {
  const young = links.filter(({ unusedWarning }) => unusedWarning === 'new' || unusedWarning === 'scheduled');
  const requested = links.filter(({ unusedWarning }) => unusedWarning === 'requested');
  const warnings: string[] = [];
  if (young.length > 0)
    warnings.push(`warning: new or scheduled, and so not unused for that long: ${named(young)}; --omit-new omits them`);
  if (requested.length > 0)
    warnings.push(`warning: still requested by programs, such as feed readers or crawlers: ${named(requested)}`);
  return warnings;
}

function named(links: readonly FoundLink[]): string {
  const codes = links.slice(0, namedLinksMax).map(({ code }) => code);
  return codes.join(', ') + (links.length > codes.length ? ` and ${links.length - codes.length} more` : '');
}

const columnFields = { created: 'createdAt', clicks: 'clicks', 'last click': 'lastClickAt' } as const;

function resultText(
  links: readonly FoundLink[],
  cursor: string | undefined,
  column: keyof typeof columnFields,
): string {
  const hasWarnings = links.some(({ unusedWarning }) => unusedWarning !== undefined);
  const rows = links.map((link) => [
    ...cells(link.code, link[columnFields[column]], link.title, link.tags?.join(','), urlText(link)),
    ...(hasWarnings ? cells(link.unusedWarning) : []),
  ]);
  const table = renderTable(['code', column, 'title', 'tags', 'url', ...(hasWarnings ? ['warning'] : [])], rows);
  return cursor === undefined ? table : `${table}\nmore: --cursor ${cursor}`;
}
