// SPDX-License-Identifier: Apache-2.0
// Gives a link further codes (`shortlink link alias`).
import { addAlias, listAliases } from '@shortlink/client/link-aliases.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { splitCode } from '@shortlink/common/links/domains.ts';
import { clientOf } from '../../client/api-client.ts';
import { ackFlags, apiOf, clientFlags, teamFlags } from '../../client/client-flags.ts';
import { codeArgument, codeOf } from '../../client/typed-codes.ts';
import { printResult } from '../../output/print-result.ts';
import { printWarnings } from '../../output/print-warnings.ts';

export const linkAlias = command({
  path: ['link', 'alias'],
  summary: 'Give a link another code, or list its aliases',
  details: [
    'An alias redirects to the short URL of the link, whose password, limits and statistics apply. Remove it with link delete.',
    'To make an existing link an alias, run: shortlink link update CODE --url alias-of:TARGET',
  ],
  args: [codeArgument, { name: 'alias', optional: true, help: 'the new code, on the same domain' }],
  flags: { ...ackFlags, ...teamFlags, ...clientFlags },
  run: async ({ flags, args, io }) => {
    const api = apiOf(flags);
    const client = clientOf(api);
    const target = await client.getLink({ code: await codeOf(api, args.code) });
    if (args.alias === undefined) {
      const found = await listAliases(client, target.code);
      printResult(io, flags.output, found, () => found.links.map(({ code }) => code).join('\n') || 'no aliases');
      if (!found.complete) printWarnings(io, { warnings: ['the list may be incomplete'] });
      return;
    }
    const code = await codeOf(api, args.alias);
    const { path, domain } = splitCode(code);
    // A bare code is on the target's domain, but a short URL always names its own.
    if (path !== args.alias && domain !== target.domain)
      throw new CliError('usage', `${args.alias} is not on the domain of ${target.code}`);
    const alias = await addAlias(client, target, path);
    printWarnings(io, alias);
    printResult(
      io,
      flags.output,
      alias,
      () => `${alias.shortUrl ?? alias.code} now leads to ${target.shortUrl ?? target.code}`,
    );
  },
});
