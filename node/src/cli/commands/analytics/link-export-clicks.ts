// SPDX-License-Identifier: Apache-2.0
// Writes click statistics as CSV or NDJSON (`shortlink link export-clicks`).
import { caveatTexts } from '@shortlink/common/analytics/click-caveats.ts';
import type { Caveat } from '@shortlink/common/analytics/click-caveats.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { clearProgress, showProgress } from '@shortlink/common/cli/io.ts';
import { exportText } from '../../../services/analytics/clicks/export/click-csv.ts';
import { LocalDays } from '../../../services/analytics/clicks/read/local-days.ts';
import { queryClientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags, teamFlags } from '../../client/client-flags.ts';
import { codeArgument, codeOf, codesOf } from '../../client/typed-codes.ts';
import { requireWhole } from '../../client/whole-results.ts';
import { formatOfFile, write } from '../import-export/export.ts';
import { clickFlags, selectionOf } from './click-flags.ts';

export const linkExportClicks = command({
  path: ['link', 'export-clicks'],
  summary: 'Export the clicks of a period as one row per link, or as the stored combinations',
  details: [
    'Without a code, the export covers all links that match the flags, including expired ones. That of a creator or of the cluster also includes deleted links.',
  ],
  args: [{ ...codeArgument, optional: true }],
  flags: {
    rows: {
      kind: 'enum',
      values: ['links', 'combinations'],
      default: 'links',
      help: 'One row per link, or one per link, quarter hour and combination.',
    },
    'omit-unvisited': {
      kind: 'bool',
      default: false,
      help: 'Leave out the links without a matching visit in the period. This is much faster if most links have no visits.',
    },
    format: {
      kind: 'enum',
      values: ['csv', 'ndjson'],
      default: 'csv',
      help: 'Format of the rows. Without this flag, an --out that ends in .ndjson, .jsonl or .json selects ndjson.',
    },
    out: { kind: 'string', verbatim: true, unit: 'PATH', help: 'Write to this file instead of standard output.' },
    'no-bom': {
      kind: 'bool',
      default: false,
      help: 'Leave out the byte order mark of a CSV file, which Excel needs to read UTF-8. Standard output has none.',
    },
    ...clickFlags,
    api: clientFlags.api,
    token: clientFlags.token,
    ...teamFlags,
    timeout: { ...clientFlags.timeout, default: 60_000, help: 'Timeout for each page, including retries.' },
  },
  run: async ({ flags, given, args, io }) => {
    const { rows, out = '-' } = flags;
    const format = given.has('format') ? flags.format : formatOfFile(out, 'csv');
    const mark = format === 'csv' && out !== '-' && !flags['no-bom'] ? '\uFEFF' : '';
    const api = queryClientOf(apiOf(flags), io);
    const codes = await codesOf(apiOf(flags), flags.codes);
    const code = await codeOf(apiOf(flags), args.code);
    const omitUnvisited = flags['omit-unvisited'] || undefined;
    const query = { ...selectionOf({ ...flags, codes }, given), code, rows, omitUnvisited };
    const startMs = Date.now();
    const { header, linesOf } = exportText(rows, format);
    const caveats = new Set<Caveat>();
    async function* texts(): AsyncGenerator<string> {
      let cursor: string | undefined;
      let count = 0;
      do {
        const page = await api.exportClicks({ ...query, cursor });
        clearProgress(io);
        requireWhole(page);
        // Fix the last day, so that all pages cover the same period even if the export passes midnight.
        if (query.period === undefined)
          query.to ??= new LocalDays(query.timeZone ?? 'UTC').format(startMs).slice(0, 10);
        yield (cursor === undefined ? mark + header : '') + linesOf(page[rows] ?? []);
        for (const caveat of page.caveats ?? []) caveats.add(caveat);
        count += page[rows]?.length ?? 0;
        showProgress(io, `${count} rows`, 0, 0);
        cursor = page.nextCursor;
      } while (cursor !== undefined);
    }
    await write(io, out, texts()).finally(() => clearProgress(io));
    for (const caveat of caveats) io.err(`warning: ${caveatTexts[caveat] ?? caveat}`);
  },
});
