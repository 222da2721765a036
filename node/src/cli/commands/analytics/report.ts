// SPDX-License-Identifier: Apache-2.0
// Shares the click statistics of some links with someone who has no account (`shortlink report …`).
import type { CreatedSharedReport, Methods, SharedReport } from '@shortlink/client/api.gen.ts';
import { ShortlinkError } from '@shortlink/client/errors.ts';
import { allSharedReports, reportUrl, spannedDomains } from '@shortlink/client/shared-reports.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { shellWord } from '@shortlink/common/text/shell-word.ts';
import { datesOf } from '../../../services/analytics/clicks/export/export-context.ts';
import { clientOf, queryClientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags, teamFlags } from '../../client/client-flags.ts';
import { expiryFlags, expiryOf } from '../../client/expiry-flags.ts';
import { codeArgument, codeOf } from '../../client/typed-codes.ts';
import { cells } from '../../output/cells.ts';
import { ownerNames } from '../../output/owner-names.ts';
import { printResult } from '../../output/print-result.ts';
import { clickFlags } from './click-flags.ts';

const requestFlags = { ...teamFlags, ...clientFlags };
const reportArgument = { name: 'id', help: 'the ID or URL of the report' } as const;

export const reportShare = command({
  path: ['report', 'share'],
  summary: 'Create a read-only URL for the statistics of a link, tag, campaign, owner or domain',
  details: ['The URL works for as long as your key or token may change the links. report url prints it again.'],
  args: [{ ...codeArgument, optional: true }],
  flags: {
    tag: { kind: 'string', unit: 'TAG', help: 'Share the links with this tag instead of one link.' },
    'utm-campaign': { kind: 'string', unit: 'VALUE', help: 'Share this utm_campaign instead of one link.' },
    'all-links': { kind: 'bool', default: false, help: 'Share all links of --creator-id, --team or --domain.' },
    domain: {
      kind: 'string',
      unit: 'HOST',
      help: 'Only links on this domain, which may be default. Defaults to the only one that has matching links.',
    },
    'all-domains': { kind: 'bool', default: false, help: 'Share the matching links of every domain.' },
    title: { kind: 'string', unit: 'TEXT', help: 'The heading of the page.' },
    'brand-domain': {
      kind: 'string',
      unit: 'HOST',
      help: 'Show the name, logo and color of this domain, if the links are on several.',
    },
    from: { kind: 'string', unit: 'DATE', help: 'The first day that the page opens with, as YYYY-MM-DD.' },
    to: { kind: 'string', unit: 'DATE', help: 'The last day. Defaults to the day on which the page is read.' },
    period: clickFlags.period,
    'time-zone': {
      kind: 'string',
      unit: 'ZONE',
      help: 'The IANA time zone that the page opens in. Defaults to that of the reader.',
    },
    'creator-id': { kind: 'string', verbatim: true, unit: 'ID', help: 'Only links of this owner, such as team:NAME.' },
    ...expiryFlags,
    ...requestFlags,
  },
  run: async ({ flags, args, io }) => {
    const api = apiOf(flags);
    const client = clientOf(api);
    const period = { from: flags.from, to: flags.to, period: flags.period, timeZone: flags['time-zone'] };
    const view = await viewOf(client, period);
    const code = await codeOf(apiOf(flags), args.code);
    const allLinks = flags['all-links'] || undefined;
    const creatorId = flags['creator-id'];
    const subject = { code, tag: flags.tag, utmCampaign: flags['utm-campaign'], allLinks, domain: flags.domain };
    const page = { title: flags.title, brandDomain: flags['brand-domain'], view: view || undefined };
    const allDomains = flags['all-domains'] || undefined;
    const body = { ...subject, ...page, allDomains, creatorId, expiresAt: expiryOf(flags) };
    const report = await client.createSharedReport({ body }).catch((error: unknown) => {
      const cause = error instanceof CliError ? error.cause : undefined;
      if (!(cause instanceof ShortlinkError) || cause.status !== 412 || cause.field !== 'domain') throw error;
      throw new CliError('usage', `${cause.message}: pass --domain HOST or --all-domains`, { cause });
    });
    printUrl(io, flags, report);
    await printNotes(client, io, report);
  },
});

export const reportShowUrl = command({
  path: ['report', 'url'],
  summary: 'Print the URL of a report that you created',
  args: [reportArgument],
  flags: requestFlags,
  run: async ({ flags, args, io }) => {
    const id = reportIdIn(args.id);
    const client = clientOf(apiOf(flags));
    const reports = await allSharedReports(client, { includeTokens: true });
    const report = reports.find((one) => one.id === id);
    if (report === undefined) throw new CliError('notFound', `the report ${id} does not exist, or is not yours to see`);
    if (report.token === undefined)
      throw new CliError(
        'notFound',
        'only the person or key that created a report gets its URL again, and not for some reports of an upgraded cluster; share a new report',
      );
    printUrl(io, flags, { ...report, token: report.token });
    await printNotes(client, io, report);
  },
});

function printUrl(
  io: Io,
  flags: Parameters<typeof apiOf>[0] & { readonly output: 'table' | 'json' },
  report: CreatedSharedReport,
): void {
  const url = reportUrl(report, `${apiOf(flags).endpoints[0]?.replace(/\/+$/, '')}/console/`);
  printResult(io, flags.output, { ...report, url }, () => url);
  if (report.url === undefined)
    io.err('warning: this URL has the address that you connected to; set api.publicUrl if readers need another');
}

async function printNotes(client: Methods, io: Io, report: SharedReport): Promise<void> {
  if (report.status !== 'active') io.err(`warning: the report is suspended, with the status ${report.status}`);
  if (report.signInBy !== undefined)
    io.err(
      `note: the report is suspended unless its sender signs in again by ${report.signInBy}; a team's report is not`,
    );
  // The report exists, so a failure to describe it must not fail the command.
  const coverage = report.code === undefined && (await coverageOf(client, report).catch(() => false as const));
  if (coverage) io.err(coverage);
  const domains = (await spannedDomains(client, [report])).get(report.id);
  if (domains !== undefined)
    io.err(
      `note: its links are on several domains (${domains.join(', ')}); to limit it to one, run: shortlink report update ${shellWord(report.id)} --domain HOST`,
    );
}

/** Returns the parameters of the console that open a period. The node validates it before the report is created. */
async function viewOf(
  client: Methods,
  given: Readonly<Record<'from' | 'to' | 'period' | 'timeZone', string | undefined>>,
): Promise<string> {
  const end = given.to ?? given.period;
  if ((given.from ?? end ?? given.timeZone) === undefined) return '';
  const { from, to, timeZone = 'UTC' } = (await client.getClicks(given)).period;
  const dates = datesOf({ fromMs: Date.parse(from), toMs: Date.parse(to), timeZone });
  const view = new URLSearchParams({
    ...((given.from ?? end) && { days: 'custom', from: dates.from }),
    ...(end && { to: dates.to }),
    ...(given.timeZone && { tz: timeZone }),
  });
  return view.toString();
}

async function coverageOf(client: Methods, report: SharedReport): Promise<string> {
  const { tag, utmCampaign, creatorId, allLinks, domain } = report;
  const [visible, shared] = await Promise.all([
    client.getClicks(allLinks ? { creatorId, currentLinks: true } : { tag, utmCampaign }),
    client.getClicks({ tag, utmCampaign, creatorId, domain, excludeBlocked: true }),
  ]);
  const links = shared.coverage?.links ?? 0;
  const matching = counted(visible.coverage?.links ?? 0, 'matching link');
  const owner = creatorId === undefined ? '' : `, and only those of ${creatorId}`;
  const limit = domain === undefined ? '' : `; it is limited to the domain ${domain}`;
  return `${links === 0 ? 'warning' : 'note'}: the report covers ${links} of ${matching}${owner}${limit}`;
}

export const reportList = command({
  path: ['report', 'list'],
  summary: 'List shared reports',
  args: [{ ...codeArgument, optional: true }],
  flags: {
    tag: { kind: 'string', unit: 'TAG', help: 'Only reports of this tag.' },
    'utm-campaign': { kind: 'string', unit: 'VALUE', help: 'Only reports of this campaign.' },
    'creator-id': { kind: 'string', verbatim: true, unit: 'ID', help: 'Only reports that are limited to this owner.' },
    ...requestFlags,
  },
  run: async ({ flags, args, io }) => {
    const client = queryClientOf(apiOf(flags), io);
    const selectedCode = await codeOf(apiOf(flags), args.code);
    const reports = await allSharedReports(client, {
      code: selectedCode,
      owner: flags['creator-id'],
      tag: flags.tag,
      utmCampaign: flags['utm-campaign'],
    });
    const nameOf = await ownerNames(
      client,
      reports.flatMap(({ creatorId = '', createdBy }) => [creatorId, createdBy]),
    );
    const spanned = await spannedDomains(client, flags.output === 'table' ? reports : []);
    const rows = reports.map(
      ({ id, code, tag, creatorId, status, needsSignIn, createdBy, expiresAt, utmCampaign, title, domain }) =>
        cells(
          id,
          code,
          tag,
          creatorId === undefined ? 'all' : nameOf(creatorId),
          needsSignIn ? 'needsSignIn' : status,
          nameOf(createdBy),
          expiresAt,
          utmCampaign,
          title,
          domain ?? (spanned.has(id) ? `several: ${spanned.get(id)?.join(', ')}` : undefined),
        ),
    );
    const headings = ['id', 'code', 'tag', 'owner', 'status', 'created by', 'expires', 'campaign', 'title', 'domain'];
    printResult(io, flags.output, { reports }, () => renderTable(headings, rows));
  },
});

export const reportUpdate = command({
  path: ['report', 'update'],
  summary: 'Change the tag, owner, domain or sender of a shared report, and keep its URL',
  args: [reportArgument],
  flags: {
    tag: { kind: 'string', unit: 'TAG', help: 'Replace the tag of the report.' },
    'creator-id': { kind: 'string', verbatim: true, unit: 'ID', help: 'Cover the links of this owner instead.' },
    domain: { kind: 'string', unit: 'HOST', help: 'Limit the report to this domain, which may be default.' },
    'all-domains': { kind: 'bool', default: false, help: 'Remove the limit to a domain.' },
    'take-over': {
      kind: 'bool',
      default: false,
      help: 'Make the report depend on your key or token instead of its sender.',
    },
    ...requestFlags,
  },
  run: async ({ flags, args, io }) => {
    const { tag, 'creator-id': creatorId, 'take-over': takeOver } = flags;
    if (flags['all-domains'] && flags.domain !== undefined)
      throw new CliError('usage', 'specify either --domain or --all-domains, not both');
    const domain = flags['all-domains'] ? null : flags.domain;
    if ((tag ?? creatorId) === undefined && domain === undefined && !takeOver)
      throw new CliError(
        'usage',
        'nothing to change; specify --tag, --creator-id, --domain, --all-domains or --take-over',
      );
    const client = clientOf(apiOf(flags));
    const report = await client.updateSharedReport({
      id: reportIdIn(args.id),
      body: { tag, creatorId, domain, takeOver },
    });
    printResult(io, flags.output, report, () => `updated the report ${report.id}`);
    await printNotes(client, io, report);
  },
});

export const reportRevoke = command({
  path: ['report', 'revoke'],
  summary: 'Revoke a shared report',
  args: [reportArgument],
  flags: requestFlags,
  run: async ({ flags, args, io }) => {
    const id = reportIdIn(args.id);
    await clientOf(apiOf(flags)).revokeSharedReport({ id });
    printResult(io, flags.output, { id }, () => `revoked the report ${id}`);
  },
});

/** Only the ID of a URL is sent, because proxies log the path. */
function reportIdIn(text: string): string {
  return /slr_([0-9a-f]{16})_/.exec(text)?.[1] ?? text.trim();
}
