// SPDX-License-Identifier: Apache-2.0
// Transfers, blocks and unblocks links (`shortlink link transfer|block|unblock`).
import type { TransferPreview } from '@shortlink/client/transfer-links.ts';
import { previewTransfer, transferLinks } from '@shortlink/client/transfer-links.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { counted } from '@shortlink/common/plural.ts';
import { clientOf, warningClientOf } from '../../client/api-client.ts';
import { checkOwners } from '../../client/check-owners.ts';
import { ackFlags, apiOf, clientFlags, teamFlags } from '../../client/client-flags.ts';
import { findOwner } from '../../client/find-owner.ts';
import { codeArgument, codeOf } from '../../client/typed-codes.ts';
import { longProgress } from '../../output/long-progress.ts';
import { ownerNames } from '../../output/owner-names.ts';
import { exampleLines, showPreview } from '../../output/preview.ts';
import { printResult } from '../../output/print-result.ts';
import { printWarnings } from '../../output/print-warnings.ts';
import { mutationFlags } from './link.ts';

const ownerFlag = { kind: 'string', verbatim: true, unit: 'ID' } as const;

export const linkTransfer = command({
  path: ['link', 'transfer'],
  summary: 'Transfer one link, or all links of an owner',
  details: [
    'An owner is user:ID, team:NAME or another creator ID. Administrators can also specify a user’s email address.',
    'Expired links are transferred too. Deleted links keep their owner, and are listed in a warning.',
    'An interrupted transfer can be repeated. Blocked links stay with their owner, and the command then exits with 1.',
  ],
  args: [{ ...codeArgument, optional: true }],
  flags: {
    from: { ...ownerFlag, help: 'Transfer all links of this owner. --timeout then applies to each request.' },
    to: { ...ownerFlag, help: 'The new owner.' },
    'dry-run': { kind: 'bool', default: false, help: 'With --from, only count the links and show examples.' },
    ...ackFlags,
    ...teamFlags,
    ...clientFlags,
  },
  run: async ({ flags, args, io }) => {
    const code = await codeOf(apiOf(flags), args.code);
    if (flags.to === undefined) throw new CliError('usage', 'specify the new owner with --to');
    if ((code === undefined) === (flags.from === undefined))
      throw new CliError('usage', 'specify either a code or --from');
    if (flags['dry-run'] && code !== undefined) throw new CliError('usage', '--dry-run requires --from');
    const client = warningClientOf(apiOf(flags), io);
    const to = await findOwner(client, flags.to);
    const toName = (await ownerNames(client, [to]))(to);
    await checkOwners(apiOf(flags), io, [to]);
    if (code !== undefined) {
      const link = await client.transferLink({ body: { code, creatorId: to } });
      printResult(io, flags.output, link, () => `transferred ${link.code} to ${toName}`);
      printWarnings(io, link);
      return;
    }
    const given = flags.from ?? '';
    // Keys are often named after an email address, so a person's earlier links can have it as their creator ID.
    const owner = await findOwner(client, given);
    const sources = [...new Set(given.startsWith('person:') ? [owner] : [given, owner])].filter((from) => from !== to);
    if (sources.length === 0) throw new CliError('usage', '--from and --to name the same owner');
    await checkOwners(apiOf(flags), io, [owner]);
    if (flags['dry-run']) {
      const preview = await previewTransfer(client, sources);
      return printResult(io, flags.output, { ...preview, dryRun: true }, () =>
        previewLines(preview, toName, 'would').join('\n'),
      );
    }
    await showPreview(io, async () => previewLines(await previewTransfer(client, sources), toName, 'will'));
    const progress = longProgress(io);
    const result = { transferred: 0, blocked: [] as string[], removed: [] as string[] };
    for (const from of sources) {
      const part = await transferLinks(client, {
        from,
        to,
        isGone: (error) => error instanceof CliError && error.exit === 'notFound',
        onProgress: ({ transferred }) => progress(`transferred ${result.transferred + transferred} links`, 0, 0),
      });
      result.transferred += part.transferred;
      result.blocked = result.blocked.concat(part.blocked);
      result.removed = result.removed.concat(part.removed);
    }
    const { transferred, blocked, removed } = result;
    printResult(
      io,
      flags.output,
      result,
      () => `transferred ${transferred} ${transferred === 1 ? 'link' : 'links'} to ${toName}`,
    );
    if (transferred + blocked.length + removed.length === 0)
      io.err(`shortlink: warning: ${given} owns no links; the links of a deleted user belong to user:ID`);
    if (removed.length > 0)
      io.err(`shortlink: warning: restore these links from the trash to transfer them: ${removed.join(', ')}`);
    if (blocked.length > 0) throw new CliError('failed', `blocked links were not transferred: ${blocked.join(', ')}`);
  },
});

function previewLines(
  { transferred, examples, blocked, removed }: TransferPreview,
  to: string,
  verb: 'will' | 'would',
): readonly string[] {
  const skipped = blocked.length + removed.length;
  return [
    `This ${verb} transfer ${counted(transferred, 'link')} to ${to}.`,
    ...exampleLines(examples, transferred),
    ...(skipped === 0 ? [] : [`It ${verb} skip ${counted(skipped, 'blocked or deleted link')}.`]),
  ];
}

export const linkBlock = command({
  path: ['link', 'block'],
  summary: 'Take a link down until an administrator unblocks it',
  details: ['The link stops redirecting, and rejects all changes. Works on deleted and expired links too.'],
  args: [codeArgument],
  flags: { ...mutationFlags, ...clientFlags },
  run: async ({ flags, args, io }) => {
    const code = await codeOf(apiOf(flags), args.code);
    const state = await clientOf(apiOf(flags)).blockLink({ body: { code }, idempotencyKey: flags['idempotency-key'] });
    printResult(io, flags.output, state, () => `blocked ${code}`);
  },
});

export const linkUnblock = command({
  path: ['link', 'unblock'],
  summary: 'Return a blocked link to its previous state',
  args: [codeArgument],
  flags: { ...mutationFlags, ...clientFlags },
  run: async ({ flags, args, io }) => {
    const code = await codeOf(apiOf(flags), args.code);
    const state = await clientOf(apiOf(flags)).unblockLink({
      body: { code },
      idempotencyKey: flags['idempotency-key'],
    });
    printWarnings(io, state);
    printResult(io, flags.output, state, () => `unblocked ${code}`);
  },
});
