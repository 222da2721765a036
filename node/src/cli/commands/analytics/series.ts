// SPDX-License-Identifier: Apache-2.0
// Adds to, reads and configures counters and time series (`shortlink series …`).
import type { Series } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { resolutions } from '@shortlink/common/data/series.ts';
import { clientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags } from '../../client/client-flags.ts';
import { cells } from '../../output/cells.ts';
import { printResult } from '../../output/print-result.ts';

const nameArgument = { name: 'name', help: 'the series name' } as const;
const timeFlag = { kind: 'string', unit: 'TIME' } as const;
const defaultSum = 'count';

const partialCauses = {
  nodeUnreachable: 'an unreachable node may hold buffered additions',
  stale: 'the node has no quorum, so recent additions through other nodes are missing',
  pendingOnly: 'the stored values are unavailable, so only this node’s buffered additions are shown',
} as const;

export const seriesAdd = command({
  path: ['series', 'add'],
  summary: 'Add to a counter or time series',
  details: [
    `A bare amount is added to the sum "${defaultSum}". With no amount, that sum is incremented by 1. Prints "buffered" if the node holds the addition in memory, or "committed" if it is durable. Do not retry a buffered addition, or it will be counted twice.`,
  ],
  args: [nameArgument, { name: 'amounts', help: 'integers, such as 5 or views=1 stock=-3', repeated: true }],
  flags: {
    time: { ...timeFlag, help: 'Time of the addition, as an RFC 3339 timestamp or a UTC date. Defaults to now.' },
    wait: { kind: 'bool', default: false, help: 'Wait up to 3 seconds for the commit.' },
    'idempotency-key': {
      kind: 'string',
      verbatim: true,
      help: 'Commit directly, so that repeating the command with this key adds nothing. Requires a quorum.',
    },
    ...clientFlags,
  },
  run: async ({ flags, args, io }) => {
    const added = await clientOf(apiOf(flags)).addToSeries({
      series: args.name,
      body: { sums: sumsOf(args.amounts), time: timestampOf(flags.time), wait: flags.wait },
      idempotencyKey: flags['idempotency-key'],
    });
    printResult(io, flags.output, added, () => added.state);
  },
});

export const seriesGet = command({
  path: ['series', 'get'],
  summary: 'Show the totals of a series, or its sums by minute, hour or day',
  args: [nameArgument],
  flags: {
    resolution: {
      kind: 'string',
      unit: resolutions.join('|'),
      help: 'Show buckets of this size instead of the totals.',
    },
    from: {
      ...timeFlag,
      help: 'Start of the range, as an RFC 3339 timestamp or a UTC date. Defaults to 60 minutes, 24 hours or 30 days before its end.',
    },
    to: { ...timeFlag, help: 'Exclusive end of the range. Defaults to the end of the current bucket.' },
    ...clientFlags,
  },
  run: async ({ flags, args, io }) => {
    const resolution = resolutions.find((one) => one === flags.resolution);
    if (resolution !== flags.resolution)
      throw new CliError('usage', `--resolution must be one of: ${resolutions.join(', ')}`);
    const range = { resolution, from: timestampOf(flags.from), to: timestampOf(flags.to) };
    const series = await clientOf(apiOf(flags)).getSeries({ series: args.name, ...range });
    printResult(io, flags.output, series, () => seriesText(series));
    if (series.partialReason !== undefined)
      throw new CliError('failed', `the result is incomplete: ${partialCauses[series.partialReason]}`);
  },
});

export const seriesConfigure = command({
  path: ['series', 'configure'],
  summary: 'Set the retention of a series',
  details: [
    'The retention also applies to existing buckets; the totals never expire. Without flags, prints the current retention.',
  ],
  args: [nameArgument],
  flags: {
    'keep-for': {
      kind: 'durationMs',
      min: 0,
      max: 3.2e12,
      needsUnit: true,
      help: 'How long to retain a bucket after its end, such as 90d, or 0 for no limit.',
    },
    ...clientFlags,
  },
  run: async ({ flags, args: { name: series }, io }) => {
    const client = clientOf(apiOf(flags));
    const keepMs = flags['keep-for'];
    const { keepSeconds } = await (keepMs === undefined
      ? client.getSeries({ series })
      : client.configureSeries({ series, body: { keepSeconds: Math.ceil(keepMs / 1000) } }));
    const text = keepSeconds === 0 ? 'without limit' : `for ${keepSeconds} seconds`;
    printResult(io, flags.output, { keepSeconds }, () => `buckets are retained ${text}`);
  },
});

/** @throws CliError */
function sumsOf(amounts: readonly string[]): Record<string, number> {
  const sums = new Map<string, number>();
  for (const text of amounts.length === 0 ? ['1'] : amounts) {
    const [, name = defaultSum, digits] = /^(?:(.+)=)?\s*([+-]?\d+)$/s.exec(text.trim()) ?? [];
    if (!Number.isSafeInteger(Number(digits)))
      throw new CliError('usage', `${JSON.stringify(text)} must be an integer within ±(2^53 - 1), or SUM=INTEGER`);
    sums.set(name.trim(), (sums.get(name.trim()) ?? 0) + Number(digits));
  }
  return Object.fromEntries(sums);
}

function timestampOf(text: string | undefined): string | undefined {
  return text?.trim().replace(/^\d{4}-\d\d-\d\d$/, '$&T00:00:00Z');
}

function seriesText({ totals, buckets }: Series): string {
  const rowsOf = (sums: Series['totals']): [string, number][] =>
    Object.entries(sums).sort(([a], [b]) => (a < b ? -1 : 1));
  if (buckets === undefined)
    return renderTable(
      ['sum', 'total'],
      rowsOf(totals).map((row) => cells(...row)),
    );
  const rows = buckets.flatMap(({ start, sums }) => rowsOf(sums).map((row) => cells(start, ...row)));
  return renderTable(['start', 'sum', 'amount'], rows);
}
