// SPDX-License-Identifier: Apache-2.0
// Shows the click statistics of a link (`shortlink link stats`).
import type { ClickShare, ClickStats, ExcludedLinks } from '@shortlink/client/api.gen.ts';
import { caveatTexts } from '@shortlink/common/analytics/click-caveats.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { breakdownsOf, clickCsv } from '../../../services/analytics/clicks/export/click-csv.ts';
import { LocalDays } from '../../../services/analytics/clicks/read/local-days.ts';
import { queryClientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags, teamFlags } from '../../client/client-flags.ts';
import { codeArgument, codeOf, codesOf } from '../../client/typed-codes.ts';
import { omissions, requireWhole } from '../../client/whole-results.ts';
import { cells } from '../../output/cells.ts';
import { printResult } from '../../output/print-result.ts';
import { clickFlags, selectionOf } from './click-flags.ts';

const barMaxLength = 30;
const shownShares = 10;

export const linkStats = command({
  path: ['link', 'stats'],
  summary: 'Show the clicks of a link, tag, owner, domain or campaign by time, country, device, referrer and more',
  details: [
    'Without a code, the statistics cover all links that match the flags. The table omits intervals without clicks, and shows the top 10 of each breakdown.',
  ],
  args: [{ ...codeArgument, optional: true }],
  flags: {
    ...clickFlags,
    previous: {
      kind: 'bool',
      default: false,
      help: 'Also show the clicks of the previous month, quarter or year if the period is one, and otherwise of as many days before.',
    },
    'previous-by': {
      kind: 'enum',
      values: ['days', 'week', 'month', 'quarter', 'year'],
      default: 'days',
      derived: 'the unit of a calendar period, or else days',
      help: 'Compare with as many days before, or with the same days a week, month, quarter or year earlier. Implies --previous.',
    },
    'include-imported': {
      kind: 'bool',
      default: true,
      help: 'With --include-imported=false, the all-time clicks of all links lack imported totals, and need no search index.',
    },
    top: { kind: 'int', min: 1, max: 100, help: 'Also show this many of the most clicked links.' },
    interval: { kind: 'enum', values: ['hour', 'day'], default: 'day', help: 'Resolution of the time series.' },
    'omit-selection': {
      kind: 'bool',
      default: false,
      help: 'In CSV, leave out the rows that state the period and the filters.',
    },
    ...teamFlags,
    ...clientFlags,
    output: { ...clientFlags.output, values: ['table', 'json', 'csv'] },
  },
  run: async ({ flags, given, args, io }) => {
    const { top, interval, output } = flags;
    const codes = await codesOf(apiOf(flags), flags.codes);
    const code = await codeOf(apiOf(flags), args.code);
    const query = { ...selectionOf({ ...flags, codes }, given), code, top, interval };
    const previousBy = given.has('previous-by') ? flags['previous-by'] : undefined;
    const includePrevious = flags.previous || previousBy !== undefined || undefined;
    const includeImported = given.has('include-imported') ? flags['include-imported'] : undefined;
    const client = queryClientOf(apiOf(flags), io);
    const stats = await client.getClicks({ ...query, includePrevious, previousBy, includeImported });
    const selection = flags['omit-selection'] ? undefined : query;
    if (output === 'csv') io.out(clickCsv(stats, selection).replaceAll('\r', '').trimEnd());
    else printResult(io, output, stats, () => statsText(stats));
    if (!stats.counting) io.err('warning: this node does not count clicks; set clicks.enabled to true');
    for (const caveat of stats.caveats ?? [])
      if (!omissions.has(caveat)) io.err(`warning: ${caveatTexts[caveat] ?? caveat}`);
    for (const note of notesOf(stats, flags['include-imported'])) io.err(`note: ${note}`);
    if (query.creatorId !== undefined && query.currentLinks === undefined && stats.coverage?.basis === 'history')
      io.err('note: search is disabled, so each click counts for the owner of its link at that time');
    requireWhole(stats);
  },
});

function notesOf(
  { period, coverage, omitted = [], assumedClicks, importedClicks }: ClickStats,
  includeImported: boolean,
): string[] {
  const { basis, linkClicks = period.clicks, deleted, overLimit } = coverage ?? {};
  const linksOf = ({ links, complete }: ExcludedLinks, noun: string): string =>
    `${complete ? '' : 'at least '}${counted(links, noun)}`;
  const notes = omitted.map(({ name, clicks }) => `the ${name} of ${counted(clicks, 'click')} was not stored`);
  if (assumedClicks !== undefined)
    notes.push(
      `the destination of ${counted(assumedClicks, 'older click')} was not stored, so the current URL is assumed`,
    );
  if (importedClicks !== undefined)
    notes.push(
      basis === 'history' && !includeImported
        ? `not included: ${counted(importedClicks, 'imported click')}`
        : `the all-time total includes ${counted(importedClicks, 'imported click')}`,
    );
  if (basis === 'history' && coverage?.complete === false && linkClicks < period.clicks)
    notes.push(
      `the top links leave out ${counted(period.clicks - linkClicks, 'click')} on deleted or unexamined links`,
    );
  else if (basis === 'history' && linkClicks !== period.clicks)
    notes.push(
      `the top links are chosen from current links with ${counted(linkClicks, 'click')}; add --current-links to count only those`,
    );
  if (period.fallbacks)
    notes.push(`not included: ${counted(period.fallbacks, 'visit')} sent to the fallback URL after expiry`);
  if (deleted?.links)
    notes.push(
      `not included: ${linksOf(deleted, 'deleted link')} with ${counted(deleted.clicks ?? 0, 'click')} in the period`,
    );
  if (overLimit?.links)
    notes.push(`not included: ${linksOf(overLimit, 'further link')} with ${counted(overLimit.total, 'click')} in all`);
  return notes;
}

function statsText({ total, bots, previews, period, series, ...breakdowns }: ClickStats): string {
  const { previous, topLinks = [] } = breakdowns;
  const local = new LocalDays(period.timeZone ?? 'UTC');
  const dayAt = (timeMs: number): string => local.format(timeMs).slice(0, 10);
  const daysOf = ({ from, to }: { readonly from: string; readonly to: string }): string => {
    const toMs = Date.parse(to);
    const cut = dayAt(toMs) === dayAt(toMs - 1) ? `, until ${local.format(toMs).slice(11, 16)}` : '';
    return `${dayAt(Date.parse(from))} to ${dayAt(toMs - 1)}${cut}`;
  };
  const summary = renderTable(
    ['period', 'clicks', 'bots', 'previews'],
    [
      cells('all time', total, bots, previews),
      cells(daysOf(period), period.clicks, period.bots, period.previews),
      ...(period.scans ? [cells('  from QR codes', period.scans, '', '')] : []),
      ...(previous === undefined ? [] : [cells(daysOf(previous), previous.clicks, '', '')]),
    ],
  );
  if (period.clicks === 0) return summary;
  const times = series
    .filter(({ clicks }) => clicks > 0)
    .map(({ start, clicks }) => ({
      name: local
        .format(Date.parse(start))
        .slice(0, period.interval === 'day' ? 10 : 16)
        .replace('T', ' '),
      clicks,
    }));
  const tops = breakdownsOf(breakdowns).filter(([, shares]) => shares.some(({ name }) => name !== 'none'));
  return [
    summary,
    barTable(period.interval, times),
    ...(topLinks.length === 0
      ? []
      : [
          barTable(
            'link',
            topLinks.map(({ code, clicks }) => ({ name: code, clicks })),
          ),
        ]),
    ...tops.map(([heading, shares]) => barTable(heading, shares.slice(0, shownShares))),
  ].join('\n\n');
}

function barTable(heading: string, shares: readonly ClickShare[]): string {
  const most = Math.max(...shares.map(({ clicks }) => clicks));
  const rows = shares.map(({ name, clicks }) =>
    cells(name, clicks, '#'.repeat(Math.ceil((clicks / most) * barMaxLength))),
  );
  return renderTable([heading, 'clicks', ''], rows);
}
