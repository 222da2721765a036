// SPDX-License-Identifier: Apache-2.0
// Resets the clicks of a link (`shortlink link reset-clicks`).
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { clientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags, teamFlags } from '../../client/client-flags.ts';
import { codeArgument, codeOf } from '../../client/typed-codes.ts';
import { confirm } from '../../output/preview.ts';
import { printResult } from '../../output/print-result.ts';
import { mutationFlags } from '../links/link.ts';

const consequences = [
  'This cannot be undone. Later visits count again, and used visits stay used.',
  'The totals of the owner and of the cluster keep the counted clicks.',
];

export const linkResetClicks = command({
  path: ['link', 'reset-clicks'],
  summary: 'Erase the clicks and the imported total of a link',
  details: consequences,
  args: [codeArgument],
  flags: {
    yes: { kind: 'bool', default: false, help: 'Reset without confirmation. Required outside a terminal.' },
    ...mutationFlags,
    ...teamFlags,
    ...clientFlags,
  },
  run: async ({ flags, args, io }) => {
    if (!flags.yes && io.ask === undefined)
      throw new CliError('usage', 'a reset cannot be undone; pass --yes to confirm it');
    const client = clientOf(apiOf(flags));
    const code = await codeOf(apiOf(flags), args.code);
    if (!flags.yes) {
      const { total } = await client.getClicks({ code });
      io.err([`${counted(total, 'click')} of ${code} will be erased.`, ...consequences].join('\n'));
      await confirm(io);
    }
    const link = await client.resetClicks({ body: { code }, idempotencyKey: flags['idempotency-key'] });
    printResult(io, flags.output, link, () => `reset the clicks of ${link.code}`);
  },
});
