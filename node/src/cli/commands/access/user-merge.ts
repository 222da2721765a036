// SPDX-License-Identifier: Apache-2.0
// Merges a duplicate into a person (`shortlink user merge`).
import type { MergeResult, Methods } from '@shortlink/client/api.gen.ts';
import { describeHoldings, mergePeople } from '@shortlink/client/people.ts';
import { defined } from '@shortlink/common/assert.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress } from '@shortlink/common/cli/io.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { shellWord } from '@shortlink/common/text/shell-word.ts';
import { clientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags } from '../../client/client-flags.ts';
import { findUserId, idIn, peopleNamed, requireUserId } from '../../client/find-owner.ts';
import { longProgress } from '../../output/long-progress.ts';
import { confirm } from '../../output/preview.ts';
import { printResult } from '../../output/print-result.ts';
import { printWarnings } from '../../output/print-warnings.ts';
import { printUnmovedLinks } from '../../output/unmoved-links.ts';

interface Merge {
  readonly id: string;
  readonly from: string;
}

export const userMerge = command({
  path: ['user', 'merge'],
  summary: 'Merge a duplicate into a person, with their links, teams, keys, reports and bans',
  details: [
    'Without --into, it merges the two users who have an address, and keeps the older one.',
    'A merge cannot be undone. If it is interrupted, repeat the command. If links cannot move, it moves the others, names the rest and fails.',
  ],
  args: [
    { name: 'from', help: 'a user’s email address, or with --into, also a user ID or an address that is a creator ID' },
  ],
  flags: {
    into: { kind: 'string', unit: 'USER', help: 'The ID or email address of the user who remains.' },
    'dry-run': { kind: 'bool', default: false, help: 'Only show the preview.' },
    yes: { kind: 'bool', default: false, help: 'Merge without confirmation. Required outside a terminal.' },
    ...clientFlags,
  },
  run: async ({ flags, args, io }) => {
    const client = clientOf(apiOf(flags));
    const text = args.from.trim();
    const { id, from } =
      flags.into === undefined
        ? await duplicatesAt(client, text)
        : await mergeInto(client, await requireUserId(client, flags.into), text);
    const preview = await client.mergeUser({ id, body: { from, dryRun: true } });
    const summary = await summaryOf(client, { id, from }, preview);
    if (flags['dry-run']) printResult(io, flags.output, { ...preview, dryRun: true }, () => summary);
    else io.err(summary);
    printWarnings(io, preview);
    if (flags['dry-run']) return;
    if (!flags.yes && io.ask === undefined)
      throw new CliError('usage', 'a merge cannot be undone; pass --yes to confirm it');
    if (!flags.yes) await confirm(io);
    const progress = longProgress(io);
    const result = await mergePeople(client, { id, from }, (count) => progress(`moved ${count} links`, 0, 0)).finally(
      () => clearProgress(io),
    );
    const { user, movedLinks, skippedLinks, removed = [], failures = [] } = result;
    printResult(
      io,
      flags.output,
      result,
      () => `merged ${from} into ${user.name} (${user.id}), and moved ${counted(movedLinks, 'link')}`,
    );
    printUnmovedLinks(io, { removed, failures });
    // As in a transfer, the links in the trash are no failure.
    const failed = skippedLinks - removed.length;
    if (failed === 0) return;
    const advice = `correct that, and run shortlink user merge ${shellWord(from)} --into ${shellWord(id)}`;
    throw new CliError('failed', `could not move ${counted(failed, 'link')}; ${advice}`);
  },
});

/** An address names its user. If that is the target, or there is none, it names the creator ID. @throws CliError */
async function mergeInto(client: Methods, id: string, text: string): Promise<Merge> {
  const from = idIn(text);
  if (from !== undefined) return { id, from };
  const target = (await peopleNamed(client, text)).find((user) => user.id === id);
  return { id, from: (target ? target.unfinishedMerge : await findUserId(client, text)) ?? text };
}

/** Returns the merge of the two users at an address, or the one that was begun there. @throws CliError */
async function duplicatesAt(client: Methods, address: string): Promise<Merge> {
  const people = (await peopleNamed(client, address)).toSorted(
    (a, b) => Date.parse(a.createdAt) - Date.parse(b.createdAt),
  );
  for (const { id, unfinishedMerge } of people) if (unfinishedMerge !== undefined) return { id, from: unfinishedMerge };
  const [older, newer] = people;
  if (older === undefined)
    throw new CliError('notFound', `no user has the address ${address}; see shortlink user list`);
  const from = newer?.id ?? (older.formerCreatorIds && older.formerIds?.at(-1));
  if (from !== undefined && people.length <= 2) return { id: older.id, from };
  throw new CliError(
    'usage',
    `${address} matches ${counted(people.length, 'user')}; specify the one who remains with --into`,
  );
}

async function summaryOf(client: Methods, { id, from }: Merge, { user, holdings }: MergeResult): Promise<string> {
  const nameOf = async (userId: string): Promise<string> => {
    const { name, email = 'no address' } = await client.getUser({ id: userId });
    return `${name} (${email}, ${userId})`;
  };
  const sourceId = idIn(from);
  const source = sourceId === undefined ? `the creator ID ${from}` : await nameOf(sourceId);
  const method = user.invited ? 'an invitation' : 'single sign-on';
  return [
    `This merges ${source} into ${await nameOf(id)}.`,
    `It moves ${describeHoldings(defined(holdings, 'the preview'))}.`,
    `Afterwards, they sign in with ${method}, and have ${user.role ? `the role ${user.role}` : 'no role'}.`,
  ].join('\n');
}
