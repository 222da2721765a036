// SPDX-License-Identifier: Apache-2.0
// Erases one link, or an owner's links with an external ID or a tag (`shortlink link purge`).
import type { Methods, PurgedLink, PurgedLinks } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { clientOf } from '../../client/api-client.ts';
import type { Api } from '../../client/api-client.ts';
import { ackFlags, apiOf, clientFlags, teamFlags } from '../../client/client-flags.ts';
import { codeArgument, codeOf } from '../../client/typed-codes.ts';
import { confirm } from '../../output/preview.ts';
import { printResult } from '../../output/print-result.ts';
import { printWarnings } from '../../output/print-warnings.ts';

export const linkPurge = command({
  path: ['link', 'purge'],
  summary: 'Permanently erase links with their history and clicks',
  details: [
    'Works on live, deleted and expired links, and cannot be undone. A code requires the admin scope. --external-id and --tag select among your own links.',
    'The code stays reserved: no restore or import can bring the link back.',
  ],
  args: [{ ...codeArgument, optional: true }],
  flags: {
    'external-id': { kind: 'string', help: 'Erase the links with this ID.' },
    tag: { kind: 'string', help: 'Erase the links with this tag.' },
    'creator-id': {
      kind: 'string',
      verbatim: true,
      help: 'Owner of those links. Defaults to you; another owner requires the admin scope.',
    },
    'dry-run': { kind: 'bool', default: false, help: 'List those links, and erase nothing.' },
    yes: { kind: 'bool', default: false, help: 'Erase those links without confirmation. Required outside a terminal.' },
    ...ackFlags,
    ...teamFlags,
    ...clientFlags,
  },
  run: async ({ flags, args, io }) => {
    const { 'external-id': externalId, tag, 'creator-id': creatorId, 'dry-run': dryRun } = flags;
    const api = apiOf(flags);
    if ([args.code, externalId, tag].filter((one) => one !== undefined).length !== 1)
      throw new CliError('usage', 'specify exactly one of a code, --external-id and --tag');
    if (args.code !== undefined) {
      if (dryRun || creatorId !== undefined)
        throw new CliError('usage', '--dry-run and --creator-id require --external-id or --tag');
      const purged = await clientOf(api).purgeLink({ body: { code: await codeOf(api, args.code) } });
      printResult(io, flags.output, purged, () => [`purged ${args.code}`, ...copyLines(purged)].join('\n'));
      printWarnings(io, purged);
      return;
    }
    const selection = { externalId, tag, creatorId };
    if (!dryRun && !flags.yes) {
      if (io.ask === undefined) throw new CliError('usage', 'a purge cannot be undone; pass --yes or --dry-run');
      const { codes } = await purgeAll(api, { ...selection, dryRun: true });
      if (codes.length > 0) {
        io.err(`${counted(codes.length, 'link')} will be erased. This cannot be undone.`);
        await confirm(io);
      }
    }
    const purged = await purgeAll(api, { ...selection, dryRun });
    const { codes, blockedCodes } = purged;
    const summary = `${dryRun ? 'would purge' : 'purged'} ${counted(codes.length, 'link')}`;
    const copies = dryRun || codes.length === 0 ? [] : copyLines(purged);
    printResult(io, flags.output, purged, () => [summary, ...codes.map((code) => `  ${code}`), ...copies].join('\n'));
    printWarnings(io, purged);
    if (blockedCodes.length > 0)
      throw new CliError('failed', `only an administrator can purge blocked links: ${blockedCodes.join(', ')}`);
  },
});

async function purgeAll(api: Api, selection: Parameters<Methods['purgeLinks']>[0]['body']): Promise<PurgedLinks> {
  const client = clientOf(api);
  const codes = new Set<string>();
  const blockedCodes = new Set<string>();
  const warnings: string[] = [];
  for (let cursor: string | undefined; ;) {
    const page = await client.purgeLinks({ body: { ...selection, cursor } });
    for (const code of page.codes) codes.add(code);
    for (const code of page.blockedCodes) blockedCodes.add(code);
    warnings.push(...(page.warnings ?? []));
    cursor = page.nextCursor;
    if (cursor === undefined) return { ...page, codes: [...codes], blockedCodes: [...blockedCodes], warnings };
  }
}

function copyLines({ objectStoreUntil, backupsUntil, otherCopies = [] }: PurgedLink): readonly string[] {
  return [
    objectStoreUntil === undefined
      ? 'The cluster has no object store.'
      : `The object store keeps its data until ${objectStoreUntil} at the latest.`,
    backupsUntil === undefined
      ? 'The cluster has no backup bucket.'
      : `Backups keep its data until ${backupsUntil}, and at least until a newer backup exists.`,
    ...(objectStoreUntil === undefined ? [] : ['A versioned bucket keeps it until its noncurrent versions expire.']),
    ...otherCopies.map((copy) => `No date covers ${copy}.`),
    'Restoring the cluster to an earlier time brings the link back.',
  ];
}
