// SPDX-License-Identifier: Apache-2.0
// Shares the click statistics of a link or tag with someone who has no account (`shortlink report …`).
import type { SharedReport } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { clientOf } from '../client/api-client.ts';
import { apiOf, clientFlags, teamFlags } from '../client/client-flags.ts';
import { expiryFlags, expiryOf } from '../client/expiry-flags.ts';
import { cells } from '../output/cells.ts';
import { ownerNames } from '../output/owner-names.ts';
import { printResult } from '../output/print-result.ts';

const codeArgument = { name: 'code', optional: true, help: 'the code of the link' } as const;
const requestFlags = { ...teamFlags, ...clientFlags };

export const reportShare = command({
  path: ['report', 'share'],
  summary: 'Create a read-only URL for the statistics of a link or tag',
  details: ['The URL is printed only once. It works for as long as your key or token may change the links.'],
  args: [codeArgument],
  flags: {
    tag: { kind: 'string', unit: 'TAG', help: 'Share the links with this tag instead of one link.' },
    'creator-id': { kind: 'string', verbatim: true, unit: 'ID', help: 'Only links of this owner, such as team:NAME.' },
    ...expiryFlags,
    ...requestFlags,
  },
  run: async ({ flags, args, io }) => {
    const api = apiOf(flags);
    const body = { code: args.code, tag: flags.tag, creatorId: flags['creator-id'], expiresAt: expiryOf(flags) };
    const report = await clientOf(api).createSharedReport({ body });
    const { url = `${api.endpoints[0]?.replace(/\/+$/, '')}/console/#/shared/${report.token}` } = report;
    printResult(io, flags.output, { ...report, url }, () => url);
    if (report.url === undefined)
      io.err('warning: this URL has the address that you connected to; set api.publicUrl if readers need another');
  },
});

export const reportList = command({
  path: ['report', 'list'],
  summary: 'List shared reports',
  args: [codeArgument],
  flags: { tag: { kind: 'string', unit: 'TAG', help: 'Only reports of this tag.' }, ...requestFlags },
  run: async ({ flags, args, io }) => {
    const client = clientOf(apiOf(flags));
    const reports: SharedReport[] = [];
    let cursor: string | undefined;
    do {
      const page = await client.listSharedReports({ code: args.code, tag: flags.tag, cursor });
      reports.push(...page.reports);
      cursor = page.nextCursor;
    } while (cursor !== undefined);
    const nameOf = await ownerNames(
      client,
      reports.flatMap(({ creatorId = '', createdBy }) => [creatorId, createdBy]),
    );
    const rows = reports.map(({ id, code, tag, creatorId, status, createdBy, expiresAt }) =>
      cells(id, code, tag, creatorId === undefined ? 'all' : nameOf(creatorId), status, nameOf(createdBy), expiresAt),
    );
    const headings = ['id', 'code', 'tag', 'owner', 'status', 'created by', 'expires'];
    printResult(io, flags.output, { reports }, () => renderTable(headings, rows));
  },
});

export const reportRevoke = command({
  path: ['report', 'revoke'],
  summary: 'Revoke a shared report',
  args: [{ name: 'id', help: 'the ID or URL of the report' }],
  flags: requestFlags,
  run: async ({ flags, args, io }) => {
    // Only the ID is sent, because proxies log the path.
    const id = /slr_([0-9a-f]{16})_/.exec(args.id)?.[1] ?? args.id.trim();
    await clientOf(apiOf(flags)).revokeSharedReport({ id });
    printResult(io, flags.output, { id }, () => `revoked the report ${id}`);
  },
});
