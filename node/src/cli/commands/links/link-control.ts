// SPDX-License-Identifier: Apache-2.0
// Transfers, blocks and unblocks links (`shortlink link transfer|block|unblock`).
import { defined } from '@shortlink/common/assert.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clientOf, warningClientOf } from '../../client/api-client.ts';
import { ackFlags, apiOf, clientFlags, teamFlags } from '../../client/client-flags.ts';
import { codeArgument, codeOf } from '../../client/typed-codes.ts';
import { ownerNames } from '../../output/owner-names.ts';
import { printResult } from '../../output/print-result.ts';
import { printWarnings } from '../../output/print-warnings.ts';
import { mutationFlags } from './link.ts';
import { transferAll } from './transfer-all.ts';

const ownerFlag = { kind: 'string', verbatim: true, unit: 'ID' } as const;

export const linkTransfer = command({
  path: ['link', 'transfer'],
  summary: 'Transfer one link, or all links of an owner',
  details: [
    'An owner is a person’s email address or ID, team:NAME, or another creator ID.',
    'Expired links are transferred too. Deleted links keep their owner, and are listed in a warning.',
    'An interrupted transfer can be repeated. Blocked links stay with their owner, and the command then exits with 1.',
  ],
  args: [{ ...codeArgument, optional: true }],
  flags: {
    from: { ...ownerFlag, help: 'Transfer all links of this owner. --timeout then applies to each request.' },
    to: { ...ownerFlag, help: 'The new owner.' },
    'dry-run': { kind: 'bool', default: false, help: 'With --from, only count the links and show examples.' },
    'move-reports': {
      kind: 'bool',
      default: false,
      help: 'With --from, also move and take over the owner’s shared reports. They then cover all matching links of the new owner.',
    },
    ...ackFlags,
    ...teamFlags,
    ...clientFlags,
  },
  run: async ({ flags, args, io }) => {
    const code = await codeOf(apiOf(flags), args.code);
    if (flags.to === undefined) throw new CliError('usage', 'specify the new owner with --to');
    if ((code === undefined) === (flags.from === undefined))
      throw new CliError('usage', 'specify either a code or --from');
    for (const name of ['dry-run', 'move-reports'] as const)
      if (flags[name] && code !== undefined) throw new CliError('usage', `--${name} requires --from`);
    const client = warningClientOf(apiOf(flags), io);
    if (code === undefined)
      return transferAll(apiOf(flags), io, { ...flags, from: defined(flags.from, '--from'), to: flags.to });
    const link = await client.transferLink({ body: { code, creatorId: flags.to } });
    const toName = (await ownerNames(client, [link.creatorId]))(link.creatorId);
    printResult(io, flags.output, link, () => `transferred ${link.code} to ${toName}`);
    printWarnings(io, link);
  },
});

export const linkBlock = command({
  path: ['link', 'block'],
  summary: 'Take a link down until an administrator unblocks it',
  details: ['The link and its aliases stop redirecting, and reject changes. Works on deleted and expired links too.'],
  args: [codeArgument],
  flags: { ...mutationFlags, ...clientFlags },
  run: async ({ flags, args, io }) => {
    const code = await codeOf(apiOf(flags), args.code);
    const state = await clientOf(apiOf(flags)).blockLink({ body: { code }, idempotencyKey: flags['idempotency-key'] });
    printResult(io, flags.output, state, () => `blocked ${code}`);
    printWarnings(io, state);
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
