// SPDX-License-Identifier: Apache-2.0
// Bans destination hosts and owners, and blocks their links (`shortlink ban …`).
import type { Ban, Methods } from '@shortlink/client/api.gen.ts';
import { addBan, blockLinksOfBans, domainsOfBan, namesPage } from '@shortlink/client/block-links.ts';
import type { BansResult, BlockAll } from '@shortlink/client/block-links.ts';
import { findBanScope, remainingAfterBans } from '@shortlink/client/owners.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress } from '@shortlink/common/cli/io.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { parseOwner } from '@shortlink/common/people/owner-names.ts';
import { emailAddress } from '@shortlink/common/people/user-ids.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { clientOf } from '../../client/api-client.ts';
import { checkOwners } from '../../client/check-owners.ts';
import { apiOf, clientFlags } from '../../client/client-flags.ts';
import { selectOwner } from '../../client/find-owner.ts';
import { cells } from '../../output/cells.ts';
import { longProgress } from '../../output/long-progress.ts';
import { ownerNames } from '../../output/owner-names.ts';
import { confirm, exampleLines, linkLine, showPreview } from '../../output/preview.ts';
import { printResult } from '../../output/print-result.ts';
import { printWarnings } from '../../output/print-warnings.ts';

/** The bans that one argument stands for. JSON output has the first as `value`, and all of them as `values`. */
type Bans = readonly [Ban, ...Ban[]];

type Scanned = Omit<BansResult, 'domains'>;

const args = [
  { name: 'kind', help: 'host or owner' },
  { name: 'value', help: 'a host, a pattern such as *.example.com, a creator ID, or a user’s email address' },
] as const;
const requestFlags = { ...clientFlags, timeout: { ...clientFlags.timeout, help: 'Timeout for each request.' } };

const wholeHostWarning =
  'a ban covers the whole host, not only this URL; to take down one link, run: shortlink link block CODE';

export const banAdd = command({
  path: ['ban', 'add'],
  summary: 'Ban a destination host or an owner, and block their links',
  details: [
    'A URL stands for its whole host. example.com does not cover its subdomains; also ban *.example.com.',
    'An email address stands for the user who has it, for the creator ID with the same text, and for its other spellings in API keys.',
    'The command scans all links, and prints the codes that it blocks. If it is interrupted, repeat it.',
  ],
  args,
  flags: {
    'dry-run': { kind: 'bool', default: false, help: 'Only list the links that would be blocked.' },
    'keep-links': { kind: 'bool', default: false, help: 'Reject writes, but do not block existing links.' },
    yes: {
      kind: 'bool',
      default: false,
      help: 'In a terminal, skip the preview, and the confirmation that the URL of a page needs.',
    },
    ...requestFlags,
  },
  run: async ({ flags, args: given, io }) => {
    const client = clientOf(apiOf(flags));
    const dryRun = flags['dry-run'];
    const { bans: wanted, gaps } = await bansOf(client, checked(given));
    if (namesPage(wanted[0])) printWarnings(io, { warnings: [wholeHostWarning] });
    if (wanted[0].kind === 'owner' && !wanted[0].value.includes('@'))
      await checkOwners(apiOf(flags), io, [wanted[0].value]);
    if (!dryRun && !flags['keep-links'] && !flags.yes) {
      await showPreview(io, async () => {
        const { bans, codes, examples } = await scan(client, io, wanted, { blocked: true, dryRun: true });
        return [
          `This bans the ${namesOf(bans)}, and blocks ${counted(codes.length, 'link')}.`,
          ...exampleLines(examples, codes.length),
        ];
      });
      if (namesPage(wanted[0])) await confirm(io);
    }
    const stored = dryRun ? wanted : await addAll(client, wanted);
    const added = [...new Set(stored.map((ban) => ban.value))].map((value) => ({ kind: stored[0].kind, value }));
    const {
      bans,
      codes,
      warnings: aliasWarnings = [],
    } = flags['keep-links'] ? unscanned(added) : await scan(client, io, added, { blocked: true, dryRun });
    const domains = await domainsOfBan(client, stored[0]);
    const summary = dryRun
      ? `would ban the ${namesOf(bans)}, and block ${counted(codes.length, 'link')}`
      : `banned the ${namesOf(bans)}, and blocked ${counted(codes.length, 'link')}`;
    printResult(io, flags.output, { ...jsonOf(bans), codes, domains }, () => [...codes, summary].join('\n'));
    const { kind, value } = stored[0];
    const warnings = domains.map(
      (name) => `while this host is banned, the domain ${name} ignores its rootUrl or notFoundUrl there`,
    );
    warnings.push(...gaps, ...remainingAfterBans(stored));
    if (kind === 'owner' && codes.length === 0 && !flags['keep-links'])
      warnings.push(`${value} owns no unblocked link; an owner is user:ID, team:NAME or a creator ID`);
    printWarnings(io, { warnings: [...aliasWarnings, ...warnings] });
  },
});

export const banList = command({
  path: ['ban', 'list'],
  summary: 'List bans',
  args: [],
  flags: clientFlags,
  run: async ({ flags, io }) => {
    const client = clientOf(apiOf(flags));
    const { bans } = await client.listBans();
    const nameOf = await ownerNames(
      client,
      bans.map(({ value }) => value),
    );
    const rows = bans.map(({ kind, value }) => cells(kind, value, nameOf(value) === value ? undefined : nameOf(value)));
    printResult(io, flags.output, { bans }, () => renderTable(['kind', 'value', 'name'], rows));
  },
});

export const banRemove = command({
  path: ['ban', 'remove'],
  summary: 'Lift a ban',
  args,
  flags: {
    unblock: {
      kind: 'bool',
      default: false,
      help: 'Also unblock the links that this ban blocked, unless another ban covers them.',
    },
    'include-unconfirmed': {
      kind: 'bool',
      default: false,
      help: 'With --unblock, also unblock matching links whose block has an unknown cause, or remains from an earlier ban.',
    },
    'fail-unconfirmed': {
      kind: 'bool',
      default: false,
      help: 'With --unblock, exit with 4 if such links stay blocked.',
    },
    'dry-run': { kind: 'bool', default: false, help: 'With --unblock, only list the links that would be unblocked.' },
    ...requestFlags,
  },
  run: async ({ flags, args: given, io }) => {
    const client = clientOf(apiOf(flags));
    const ban = checked(given);
    for (const name of ['dry-run', 'include-unconfirmed', 'fail-unconfirmed'] as const)
      if (flags[name] && !flags.unblock) throw new CliError('usage', `--${name} requires --unblock`);
    const banned = (await client.listBans()).bans.filter(({ kind }) => kind === ban.kind).map(({ value }) => value);
    // If the address itself is banned, the users who have it matter only if they are banned too.
    const { bans } = await bansOf(client, ban, banned.includes(ban.value) ? banned : undefined);
    const request = { blocked: false, ...(flags['include-unconfirmed'] && { includeUnconfirmed: true }) };
    const preview = async (): Promise<Scanned> =>
      scan(client, io, bans, { ...request, dryRun: true, asIfLifted: true });
    const print = (result: Scanned, summary: string): void => {
      const { codes, unconfirmed, kept } = result;
      printResult(io, flags.output, { ...jsonOf(result.bans), codes, unconfirmed, kept }, () =>
        [...codes, summary].join('\n'),
      );
      for (const line of otherBlockLines(result)) io.err(line);
    };
    if (flags['dry-run']) {
      const result = await preview();
      return print(result, `would unblock ${counted(result.codes.length, 'link')} of the ${namesOf(result.bans)}`);
    }
    if (flags.unblock) await showPreview(io, async () => liftLines(await preview()));
    const lifted = await liftAll(client, bans);
    const notBanned = `the ${namesOf([bans[0]])} is not banned`;
    // An earlier run may have been interrupted after it lifted the bans.
    if (lifted.length === 0 && !flags.unblock) throw new CliError('notFound', notBanned);
    const scanned = lifted.length === 0 ? bans : lifted;
    const result = flags.unblock ? await scan(client, io, scanned, request) : unscanned(scanned);
    const outcome = lifted.length === 0 ? notBanned : `lifted the ban of the ${namesOf(lifted)}`;
    const effect = flags.unblock ? `unblocked ${counted(result.codes.length, 'link')}` : 'blocked links stay blocked';
    print(result, `${outcome}; ${effect}`);
    if (flags['fail-unconfirmed']) requireConfirmed(result);
  },
});

/** @throws CliError if unconfirmed links stayed blocked */
function requireConfirmed({ codes, unconfirmed }: Scanned): void {
  if (unconfirmed[0] === undefined || codes.includes(unconfirmed[0].code)) return;
  const advice = 'pass --include-unconfirmed to revert such blocks';
  throw new CliError('conflict', `${counted(unconfirmed.length, 'link')} stayed blocked; ${advice}`);
}

function liftLines({ bans, codes, examples }: Scanned): readonly string[] {
  const summary = `This lifts the ban of the ${namesOf(bans)}, and unblocks ${counted(codes.length, 'link')}.`;
  return [summary, ...exampleLines(examples, codes.length)];
}

/** Describes the matching blocks that the ban is not known to have caused. */
function otherBlockLines({ codes, unconfirmed, kept }: Scanned): readonly string[] {
  const lines =
    kept === 0 ? [] : [`Skipping ${counted(kept, 'link')} blocked individually, or by another ban or a host list.`];
  if (unconfirmed[0] === undefined) return lines;
  const links = `${counted(unconfirmed.length, 'link')} that may have been blocked for another reason:`;
  if (codes.includes(unconfirmed[0].code)) return [...lines, `Including ${links}`, ...unconfirmed.map(linkLine)];
  const advice =
    'To unblock one, run "shortlink link unblock CODE". For all, repeat this command with --include-unconfirmed.';
  return [...lines, `Skipping ${links}`, ...unconfirmed.map(linkLine), advice];
}

function checked({ kind, value }: Record<'kind' | 'value', string>): Ban {
  if (kind !== 'host' && kind !== 'owner') throw new CliError('usage', `the kind must be host or owner, got "${kind}"`);
  if (value.trim() === '') throw new CliError('usage', `the ${kind} must not be empty`);
  return { kind, value: value.trim() };
}

/**
 * Keys are often named after an email address, so an address stands for a user and for creator IDs. `gaps` has the
 * warnings about whom these bans miss.
 */
async function bansOf(
  client: Methods,
  ban: Ban,
  among?: readonly string[],
): Promise<{ readonly bans: Bans; readonly gaps: readonly string[] }> {
  if (ban.kind === 'host') return { bans: [ban], gaps: [] };
  const selected = await selectOwner(client, ban.value, among);
  const owner = { ...ban, value: selected.owner };
  const typed = selected.literal.filter((text) => emailAddress.test(text));
  const { spellings, uncovered, isPerson } = await findBanScope(client, [owner.value, ...typed]);
  const gaps = uncovered.map(
    (id) => `the ban does not cover ${id}, which has the same email address; if that is the same person, ban it too`,
  );
  gaps.push(...selected.warnings);
  if (!isPerson && parseOwner(owner.value).kind === 'personAt')
    gaps.push(`${owner.value} does not identify one person, so it is only a creator ID; see shortlink user list`);
  else if (!isPerson && uncovered.length === 0 && owner.value.includes('@'))
    gaps.push(`no user has the address ${owner.value}, so the ban does not cover a person who signs in with it later`);
  return { bans: [owner, ...[...typed, ...spellings].map((value) => ({ kind: ban.kind, value }))], gaps };
}

async function addAll(client: Methods, [first, ...others]: Bans): Promise<Bans> {
  return Promise.all([addBan(client, first), ...others.map(async (ban) => addBan(client, ban))]);
}

/** Returns the bans that existed. */
async function liftAll(client: Methods, bans: Bans): Promise<readonly Ban[]> {
  const lifted: Ban[] = [];
  for (const ban of bans) {
    try {
      await client.deleteBan(ban);
      lifted.push(ban);
    } catch (error) {
      if (!(error instanceof CliError) || error.exit !== 'notFound') throw error;
    }
  }
  return lifted;
}

async function scan(
  client: Methods,
  io: Io,
  bans: readonly Ban[],
  request: Omit<BlockAll, keyof Ban>,
): Promise<Scanned> {
  const progress = longProgress(io);
  const onProgress = (count: number): void => progress(`scanning links: ${count} found`, 0, 0);
  try {
    return await blockLinksOfBans(client, bans, { ...request, onProgress });
  } finally {
    clearProgress(io);
  }
}

function unscanned(bans: readonly Ban[]): Scanned {
  return { bans, codes: [], examples: [], unconfirmed: [], kept: 0 };
}

function namesOf(bans: readonly Ban[]): string {
  return bans.map(({ kind, value }) => `${kind} ${value}`).join(' and the ');
}

function jsonOf(bans: readonly Ban[]): Partial<Ban> & { readonly values: readonly string[] } {
  return { ...bans[0], values: bans.map(({ value }) => value) };
}
