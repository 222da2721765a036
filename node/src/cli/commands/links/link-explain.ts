// SPDX-License-Identifier: Apache-2.0
// `shortlink link explain`: shows what a visitor of a URL gets, and why.
import type { ExplainedVisit } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { renderPairs } from '@shortlink/common/cli/table.ts';
import { clientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags, teamFlags } from '../../client/client-flags.ts';
import { printResult } from '../../output/print-result.ts';
import { printWarnings } from '../../output/print-warnings.ts';

export const linkExplain = command({
  path: ['link', 'explain'],
  summary: 'Show what a visitor of a URL gets, and why',
  details: [
    'Uses no visit and counts no click. The exit code is 0 whether or not the link works. For an alias, the visit of its target is shown too.',
  ],
  args: [{ name: 'url', help: 'the URL as the visitor has it, with or without its scheme' }],
  flags: { ...teamFlags, ...clientFlags },
  run: async ({ flags, args, io }) => {
    const explanation = await clientOf(apiOf(flags)).explainUrl({ url: args.url });
    printWarnings(io, explanation);
    const visits = [explanation, explanation.target].filter((visit) => visit !== undefined);
    printResult(io, flags.output, explanation, () => visits.map(visitText).join('\n\n'));
  },
});

function visitText({ status, location, message, code, creatorId, destination }: ExplainedVisit): string {
  const fields = { status: String(status), location, reason: message, code, creatorId, destination };
  return renderPairs(Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)));
}
