// SPDX-License-Identifier: Apache-2.0
// Shows the visitors who do not reach their destination (`shortlink attention`, `shortlink link activity`).
import type { AttentionEntry, LinkStatus } from '@shortlink/client/api.gen.ts';
import { attentionKinds, attentionMaxEntries, attentionViews } from '@shortlink/common/analytics/attention.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { splitCode } from '@shortlink/common/links/domains.ts';
import { teamNameOf } from '@shortlink/common/people/team-names.ts';
import { shellWord } from '@shortlink/common/text/shell-word.ts';
import { clientOf, queryClientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags, teamFlags } from '../../client/client-flags.ts';
import { codeArgument, codeOf } from '../../client/typed-codes.ts';
import { cells } from '../../output/cells.ts';
import { printResult } from '../../output/print-result.ts';

export const attentionList = command({
  path: ['attention', 'list'],
  summary: 'List the unknown codes and the links that fail visitors, with their fixes',
  args: [],
  flags: {
    view: {
      kind: 'enum',
      values: attentionViews,
      default: 'mine',
      help: 'mine has the problems of your links and your teams’; if you can change no link, the default is all. fixable has those of all links that you may change, and unknownCodes the codes that resemble no link.',
    },
    'creator-id': { kind: 'string', verbatim: true, help: 'Only the entries of this owner.' },
    domain: { kind: 'string', help: 'With --view unknownCodes, only this domain, which may be "default".' },
    limit: { kind: 'int', min: 1, max: attentionMaxEntries, default: 50, help: 'Maximum number of entries.' },
    ...teamFlags,
    ...clientFlags,
  },
  run: async ({ flags, given, io }) => {
    const { domain, limit, 'creator-id': creatorId } = flags;
    const view = given.has('view') ? flags.view : undefined;
    if (domain !== undefined && view !== 'unknownCodes')
      throw new CliError('usage', '--domain requires --view unknownCodes');
    const list = await queryClientOf(apiOf(flags), io).listAttention({ view, creatorId, domain, limit });
    // Members and contributors must act for a team to change its links.
    const needsTeam = list.view !== 'all' && list.otherOwners === undefined;
    const rows = list.entries.map((entry) => {
      const fix = fixOf(entry, needsTeam ? teamFlagOf(entry) : '');
      return cells(entry.visitors, entry.kind, entry.code, detailOf(entry), `shortlink ${fix}`);
    });
    printResult(io, flags.output, list, () =>
      rows.length === 0 ? 'no entries' : renderTable(['visits', 'kind', 'code', 'detail', 'fix'], rows),
    );
    if (list.hasMore) io.err('there are more entries; raise --limit, or fix or dismiss these');
    if (list.otherOwners) io.err(`other owners have ${list.otherOwners} more; list them with --view fixable`);
    if (!list.complete)
      throw new CliError(
        'failed',
        'entries may be missing: the search index is incomplete or disabled, or too many links are affected',
      );
  },
});

export const attentionDismiss = command({
  path: ['attention', 'dismiss'],
  summary: 'Hide an entry from everyone for 30 days, or an unknown code permanently',
  args: [{ name: 'kind', help: `one of ${attentionKinds.join(', ')}` }, codeArgument],
  flags: {
    permanent: {
      kind: 'bool',
      default: false,
      help: 'Hide an unknown code without a time limit. The owner of a link may do this for its misprints.',
    },
    undo: { kind: 'bool', default: false, help: 'Show the entry again.' },
    ...teamFlags,
    ...clientFlags,
  },
  run: async ({ flags, args, io }) => {
    const kind = attentionKinds.find((one) => one.toLowerCase() === args.kind.toLowerCase());
    if (kind === undefined)
      throw new CliError(
        'usage',
        `the kind must be one of ${attentionKinds.join(', ')}, but is ${JSON.stringify(args.kind)}`,
      );
    const code = await codeOf(apiOf(flags), args.code);
    const body = { kind, code, dismissed: !flags.undo, ...(flags.permanent && { permanent: true }) };
    await clientOf(apiOf(flags)).dismissAttention({ body });
    const hidden = flags.permanent ? 'hidden permanently' : 'hidden for 30 days';
    printResult(io, flags.output, body, () => `${kind} ${code} is ${flags.undo ? 'no longer hidden' : hidden}`);
  },
});

export const linkActivity = command({
  path: ['link', 'activity'],
  summary: 'Show the last click of a link, and the visitors that it turned away',
  args: [codeArgument],
  flags: {
    from: { kind: 'string', unit: 'DATE', help: 'First UTC day, as YYYY-MM-DD. Defaults to a period of 30 days.' },
    to: { kind: 'string', unit: 'DATE', help: 'Last day, inclusive. Defaults to today.' },
    ...teamFlags,
    ...clientFlags,
  },
  run: async ({ flags, args, io }) => {
    const code = await codeOf(apiOf(flags), args.code);
    const activity = await clientOf(apiOf(flags)).getLinkActivity({ code, from: flags.from, to: flags.to });
    const rows = activity.turnedAway.map(({ date, reason, visitors }) => cells(date, reason, visitors));
    const counts = rows.length === 0 ? 'turned away: 0' : renderTable(['date', 'reason', 'turned away'], rows);
    printResult(io, flags.output, activity, () => `last click: ${activity.lastClickAt ?? 'none recorded'}\n${counts}`);
  },
});

function detailOf({ kind, link, suggestion, alternatives = [], deadUrls }: AttentionEntry): string | undefined {
  if (kind === 'unknownCode')
    return suggestion && `resembles ${[suggestion, ...alternatives].map(({ code }) => code).join(', ')}`;
  if (kind === 'deadDestination') return deadUrls?.join(' ');
  return kind === 'expiring' ? `expires ${link?.expiresAt}` : link?.status;
}

const statusFixes: Partial<Record<LinkStatus, string>> = {
  disabled: '--disabled false',
  usedUp: '--max-visits N',
  scheduled: '--valid-from TIME',
};

function teamFlagOf({ link, suggestion }: AttentionEntry): string {
  const team = teamNameOf((link ?? suggestion)?.creatorId);
  return team === undefined ? '' : `--team ${team} `;
}

function fixOf({ kind, fix, code, link, suggestion, deadUrls = [] }: AttentionEntry, teamFlag: string): string {
  if (suggestion !== undefined) return `link alias ${teamFlag}${operands(suggestion.code, splitCode(code).path)}`;
  if (link === undefined) return `link create URL --code=${shellWord(code)}`;
  const target = teamFlag + operands(code);
  if (fix === 'restore') return `link restore ${target}`;
  if (fix === 'changeExpiry') return `link update --expires-in 30d ${target}`;
  if (kind === 'turnedAway') return `link update ${statusFixes[link.status]} ${target}`;
  if (deadUrls.includes(link.url)) return `link update --url URL ${target}`;
  return `link update ${deadUrls.some((url) => url === link.expiredUrl) ? '--expired-url URL' : '--rule RULE'} ${target}`;
}

/** Visitors choose the unknown codes, so one must not be read as a flag. */
function operands(...codes: readonly string[]): string {
  return (codes.some((code) => code.startsWith('-')) ? '-- ' : '') + codes.map(shellWord).join(' ');
}
