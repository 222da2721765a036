// SPDX-License-Identifier: Apache-2.0
// Erases one link, the links with an external ID or a tag, or everything of one owner (`shortlink link purge`).
import type { Methods, PurgedLink, PurgedLinks } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress } from '@shortlink/common/cli/io.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { visibleText } from '@shortlink/common/cli/visible-text.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { clientOf } from '../../client/api-client.ts';
import type { Api } from '../../client/api-client.ts';
import { ackFlags, apiOf, clientFlags, teamFlags } from '../../client/client-flags.ts';
import { codeArgument, codeOf } from '../../client/typed-codes.ts';
import { longProgress } from '../../output/long-progress.ts';
import { confirm } from '../../output/preview.ts';
import { printResult } from '../../output/print-result.ts';
import { printWarnings } from '../../output/print-warnings.ts';

export const linkPurge = command({
  path: ['link', 'purge'],
  summary: 'Permanently erase links with their history and clicks',
  details: [
    'Works on live, deleted and expired links, and cannot be undone. An administrator can purge any link, and names the owner or passes --all-owners. The key of an application can purge its own links by ID or tag.',
    'The code stays reserved, and neither link restore nor an import brings the link back. A restore of the cluster keeps it purged, unless it uses --exact or every newer state is lost.',
  ],
  args: [{ ...codeArgument, optional: true }],
  flags: {
    'external-id': { kind: 'string', help: 'Erase the links with this ID.' },
    tag: { kind: 'string', help: 'Erase the links with this tag, which must be in lower case.' },
    everything: {
      kind: 'bool',
      default: false,
      help: 'Erase all links, statistics and shared reports of the owner in --creator-id.',
    },
    'creator-id': { kind: 'string', verbatim: true, help: 'Owner of those links. An application can omit it.' },
    literal: {
      kind: 'bool',
      default: false,
      help: 'Take --creator-id as it is stored, even if it also names a person.',
    },
    'all-owners': { kind: 'bool', default: false, help: 'Select by ID or tag among the links of all owners.' },
    'dry-run': { kind: 'bool', default: false, help: 'List those links, and erase nothing.' },
    yes: { kind: 'bool', default: false, help: 'Erase those links without confirmation. Required outside a terminal.' },
    ...ackFlags,
    ...teamFlags,
    ...clientFlags,
  },
  run: async ({ flags, args, io }) => {
    const { 'external-id': externalId, tag, 'creator-id': creatorId, 'dry-run': dryRun } = flags;
    const everything = flags.everything || undefined;
    const allOwners = flags['all-owners'] || undefined;
    const api = apiOf(flags);
    if ([args.code, externalId, tag, everything].filter((one) => one !== undefined).length !== 1)
      throw new CliError('usage', 'specify exactly one of a code, --external-id, --tag and --everything');
    if (args.code !== undefined) {
      if (dryRun || (creatorId ?? allOwners) !== undefined)
        throw new CliError('usage', '--dry-run, --creator-id and --all-owners cannot be combined with a code');
      const purged = await clientOf(api).purgeLink({ body: { code: await codeOf(api, args.code) } });
      printResult(io, flags.output, purged, () => [`purged ${args.code}`, ...copyLines(purged)].join('\n'));
      printWarnings(io, purged);
      return;
    }
    const selection = { externalId, tag, everything, creatorId, allOwners, literal: flags.literal || undefined };
    if (!dryRun && !flags.yes) {
      if (io.ask === undefined) throw new CliError('usage', 'a purge cannot be undone; pass --yes or --dry-run');
      const found = await purgeAll(api, io, { ...selection, dryRun: true });
      io.err(`This erases ${subjectOf(found, selection)}, and cannot be undone.`);
      await confirm(io);
    }
    const purged = await purgeAll(api, io, { ...selection, dryRun });
    const { codes, blockedCodes } = purged;
    const summary = `${dryRun ? 'would purge' : 'purged'} ${subjectOf(purged, selection)}`;
    const copies = dryRun || (codes.length === 0 && !everything) ? [] : copyLines(purged);
    printResult(io, flags.output, purged, () => [summary, ...codes.map((code) => `  ${code}`), ...copies].join('\n'));
    printWarnings(io, purged);
    if (blockedCodes.length > 0)
      throw new CliError('failed', `only an administrator can purge blocked links: ${blockedCodes.join(', ')}`);
  },
});

type Selection = Parameters<Methods['purgeLinks']>[0]['body'];

async function purgeAll(api: Api, io: Io, selection: Selection): Promise<PurgedLinks> {
  const client = clientOf(api);
  const progress = longProgress(io);
  const codes = new Set<string>();
  const creatorIds = new Set<string>();
  const blockedCodes = new Set<string>();
  const warnings: string[] = [];
  try {
    for (let cursor: string | undefined; ;) {
      const page = await client.purgeLinks({ body: { ...selection, cursor } });
      for (const code of page.codes) codes.add(code);
      for (const creatorId of page.creatorIds ?? []) creatorIds.add(creatorId);
      for (const code of page.blockedCodes) blockedCodes.add(code);
      warnings.push(...(page.warnings ?? []));
      cursor = page.nextCursor;
      if (cursor === undefined)
        return { ...page, codes: [...codes], creatorIds: [...creatorIds], blockedCodes: [...blockedCodes], warnings };
      progress(`${selection.dryRun === true ? 'found' : 'purged'} ${counted(codes.size, 'link')} so far`, 0, 0);
    }
  } finally {
    clearProgress(io);
  }
}

function subjectOf({ codes, creatorIds = [] }: PurgedLinks, { everything }: Selection): string {
  const links = counted(codes.length, 'link');
  const owners = creatorIds.length === 0 ? '' : ` of ${visibleText(creatorIds.join(', '))}`;
  return everything === true ? `${links}, the statistics and the shared reports${owners}` : `${links}${owners}`;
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
  ];
}
