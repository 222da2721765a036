// SPDX-License-Identifier: Apache-2.0
// Shows the click statistics of a link (`shortlink link stats`).
import type { ClickShare, ClickStats } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { clickCsv } from '../../services/clicks/click-csv.ts';
import { clientOf } from '../client/api-client.ts';
import { apiOf, clientFlags } from '../client/client-flags.ts';
import { cells } from '../output/cells.ts';
import { printResult } from '../output/print-result.ts';

const barMaxLength = 30;
const shownShares = 10;

export const linkStats = command({
  path: ['link', 'stats'],
  summary: 'Show the clicks of a link by time, country, device, browser and referrer',
  details: [
    'Days and hours are in UTC. The table omits intervals without clicks, and shows the top 10 of each breakdown.',
  ],
  args: [{ name: 'code', help: 'the code of the link' }],
  flags: {
    from: {
      kind: 'string',
      unit: 'DATE',
      help: 'First day, as YYYY-MM-DD. Defaults to a period of 30 days, or 2 by hour.',
    },
    to: { kind: 'string', unit: 'DATE', help: 'Last day, inclusive. Defaults to today.' },
    interval: { kind: 'enum', values: ['hour', 'day'], default: 'day', help: 'Resolution of the time series.' },
    ...clientFlags,
    output: { ...clientFlags.output, values: ['table', 'json', 'csv'] },
  },
  run: async ({ flags, args, io }) => {
    const { from, to, interval, output } = flags;
    const stats = await clientOf(apiOf(flags)).getClicks({ code: args.code, from, to, interval });
    if (output === 'csv') io.out(clickCsv(stats).replaceAll('\r', '').trimEnd());
    else printResult(io, output, stats, () => statsText(stats));
    if (!stats.counting) io.err('warning: this node does not count clicks; set clicks.enabled to true');
    if (stats.partial) io.err('warning: the shard has no quorum, so recent clicks may be missing');
  },
});

function statsText({ total, bots, previews, period, series, ...breakdowns }: ClickStats): string {
  const lastDay = new Date(Date.parse(period.to) - 1).toISOString().slice(0, 10);
  const summary = renderTable(
    ['period', 'clicks', 'bots', 'previews'],
    [
      cells('all time', total, bots, previews),
      cells(`${period.from.slice(0, 10)} to ${lastDay}`, period.clicks, period.bots, period.previews),
    ],
  );
  if (period.clicks === 0) return summary;
  const times = series
    .filter(({ clicks }) => clicks > 0)
    .map(({ start, clicks }) => ({
      name: start.slice(0, period.interval === 'day' ? 10 : 16).replace('T', ' '),
      clicks,
    }));
  const { countries, devices, browsers, referrers } = breakdowns;
  const tops = Object.entries({ country: countries, device: devices, browser: browsers, referrer: referrers });
  return [
    summary,
    barTable(period.interval, times),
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
