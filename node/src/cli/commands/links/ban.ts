// SPDX-License-Identifier: Apache-2.0
// Bans destination hosts and owners, and blocks their links (`shortlink ban …`).
import type { Ban, BanScope, Methods } from '@shortlink/client/api.gen.ts';
import { addBan, banPreviewMs, blockLinks, domainsOfBan, namesPage } from '@shortlink/client/block-links.ts';
import type { BlockAll, BlockResult } from '@shortlink/client/block-links.ts';
import { findBanScope } from '@shortlink/client/owners.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress } from '@shortlink/common/cli/io.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { clientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags } from '../../client/client-flags.ts';
import { cells } from '../../output/cells.ts';
import { longProgress } from '../../output/long-progress.ts';
import { ownerNames } from '../../output/owner-names.ts';
import { confirm, exampleLines, linkLine, showPreview } from '../../output/preview.ts';
import { printResult } from '../../output/print-result.ts';
import { printWarnings } from '../../output/print-warnings.ts';

type Scanned = Omit<BlockResult, 'value' | 'domains' | 'isComplete'>;

const unscanned: Scanned = { codes: [], examples: [], unconfirmed: [], kept: 0, warnings: [] };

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
    'A person’s email address or ID stands for all of their creator IDs. An address also covers its other spellings in API keys.',
    'From feature level 13, the links stop redirecting as soon as the ban is stored. The command then finds and blocks them, and prints their codes. If it is interrupted, repeat it.',
  ],
  args,
  flags: {
    'dry-run': { kind: 'bool', default: false, help: 'Only list the links that would be blocked.' },
    'keep-links': { kind: 'bool', default: false, help: 'Reject writes, but let existing links redirect.' },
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
    const ban = checked(given);
    const scope = ban.kind === 'owner' ? await findBanScope(client, ban.value) : undefined;
    const spellings = scope?.spellings ?? [];
    if (namesPage(ban)) printWarnings(io, { warnings: [wholeHostWarning] });
    if (!dryRun && !flags['keep-links'] && !flags.yes) {
      await showPreview(io, async () => {
        const request = { ...ban, dryRun: true, stopAfterMs: banPreviewMs };
        const { value, codes, examples, isComplete } = await scan(client, io, request);
        const links = `${isComplete ? '' : 'at least '}${counted(codes.length, 'link')}`;
        return [
          `This bans the ${namesOf(ban, [value, ...spellings])}, and blocks ${links}.`,
          ...exampleLines(examples, codes.length),
        ];
      });
      if (namesPage(ban)) await confirm(io);
    }
    const stored = dryRun ? undefined : await addBan(client, ban, flags['keep-links']);
    const found = flags['keep-links'] ? undefined : await scan(client, io, { ...ban, dryRun });
    const value = (stored ?? found ?? scope ?? ban).value;
    const values = [value, ...(stored === undefined ? spellings : (stored.alsoBanned ?? []))];
    const codes = found?.codes ?? [];
    const domains = await domainsOfBan(client, ban);
    const summary = dryRun
      ? `would ban the ${namesOf(ban, values)}, and block ${counted(codes.length, 'link')}`
      : `banned the ${namesOf(ban, values)}, and blocked ${counted(codes.length, 'link')}`;
    printResult(io, flags.output, { ...jsonOf(ban, values), codes, domains }, () => [...codes, summary].join('\n'));
    const warnings = [
      ...(found?.warnings ?? []),
      ...domains.map(
        (name) => `while this host is banned, the domain ${name} ignores its rootUrl or notFoundUrl there`,
      ),
      ...(scope === undefined ? [] : ownerWarnings(scope, stored, found)),
    ];
    printWarnings(io, { warnings });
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
    const rows = bans.map(({ kind, value, stopsLinks = false }) =>
      cells(kind, value, nameOf(value) === value ? undefined : nameOf(value), stopsLinks),
    );
    printResult(io, flags.output, { bans }, () => renderTable(['kind', 'value', 'name', 'stops links'], rows));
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
    const values = await bannedValuesOf(client, ban);
    const request = { ...ban, blocked: false, ...(flags['include-unconfirmed'] && { includeUnconfirmed: true }) };
    const preview = async (): Promise<Scanned> => scan(client, io, { ...request, dryRun: true, asIfLifted: true });
    const print = (result: Scanned, summary: string): void => {
      const { codes, unconfirmed, kept } = result;
      printResult(io, flags.output, { ...jsonOf(ban, values), codes, unconfirmed, kept }, () =>
        [...codes, summary].join('\n'),
      );
      for (const line of otherBlockLines(result)) io.err(line);
    };
    const names = namesOf(ban, values);
    if (flags['dry-run']) {
      const result = await preview();
      return print(result, `would unblock ${counted(result.codes.length, 'link')} of the ${names}`);
    }
    if (flags.unblock) await showPreview(io, async () => liftLines(names, await preview()));
    const isLifted = await lift(client, ban);
    const outcome = isLifted ? `lifted the ban of the ${names}` : `the ${names} is not banned`;
    // An earlier run may have been interrupted after it lifted the ban.
    if (!isLifted && !flags.unblock) throw new CliError('notFound', outcome);
    const result = flags.unblock ? await scan(client, io, request) : unscanned;
    const effect = flags.unblock ? `unblocked ${counted(result.codes.length, 'link')}` : 'blocked links stay blocked';
    print(result, `${outcome}; ${effect}`);
    if (flags['fail-unconfirmed']) requireConfirmed(result);
  },
});

/** Says whom the ban of an owner misses. `stored` is undefined in a dry run, and `found` without a scan. */
function ownerWarnings(
  { value, uncovered, isPerson }: BanScope & Pick<Ban, 'value'>,
  stored: Ban | undefined,
  found: Scanned | undefined,
): readonly string[] {
  const warnings = uncovered.map(
    (id) => `the ban does not cover ${id}, which has the same email address; if that is the same person, ban it too`,
  );
  warnings.push(...(stored?.remainingAccess ?? []).map(({ message }) => message), ...(stored?.warnings ?? []));
  if (!isPerson && uncovered.length === 0 && value.includes('@'))
    warnings.push(`no user has the address ${value}, so the ban does not cover a person who signs in with it later`);
  if (found?.codes.length === 0)
    warnings.push(`${value} owns no unblocked link; an owner is user:ID, team:NAME or a creator ID`);
  return warnings;
}

/** @throws CliError if unconfirmed links stayed blocked */
function requireConfirmed({ codes, unconfirmed }: Scanned): void {
  if (unconfirmed[0] === undefined || codes.includes(unconfirmed[0].code)) return;
  const advice = 'pass --include-unconfirmed to revert such blocks';
  throw new CliError('conflict', `${counted(unconfirmed.length, 'link')} stayed blocked; ${advice}`);
}

function liftLines(names: string, { codes, examples }: Scanned): readonly string[] {
  const summary = `This lifts the ban of the ${names}, and unblocks ${counted(codes.length, 'link')}.`;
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

/** Returns the bans that the node lifts for this name, or else the name itself. */
async function bannedValuesOf(client: Methods, { kind, value: text }: Ban): Promise<readonly string[]> {
  if (kind === 'host')
    return [(await client.blockMatchingLinks({ body: { kind, value: text, dryRun: true } })).value ?? text];
  const { value, spellings } = await findBanScope(client, text);
  const { bans } = await client.listBans();
  const values = [value, ...spellings].filter((one) => bans.some((ban) => ban.kind === kind && ban.value === one));
  return values.length === 0 ? [value] : values;
}

/** Returns whether the ban existed. */
async function lift(client: Methods, ban: Ban): Promise<boolean> {
  try {
    await client.deleteBan(ban);
    return true;
  } catch (error) {
    if (error instanceof CliError && error.exit === 'notFound') return false;
    throw error;
  }
}

async function scan(client: Methods, io: Io, request: BlockAll): Promise<BlockResult> {
  const progress = longProgress(io);
  const onProgress = (count: number, extent: string): void => progress(`scanning links: ${count} found${extent}`, 0, 0);
  try {
    return await blockLinks(client, { ...request, onProgress });
  } finally {
    clearProgress(io);
  }
}

function namesOf({ kind }: Ban, values: readonly string[]): string {
  return values.map((value) => `${kind} ${value}`).join(' and the ');
}

function jsonOf({ kind }: Ban, values: readonly string[]): object {
  return { kind, value: values[0], values };
}
