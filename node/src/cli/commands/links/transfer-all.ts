// SPDX-License-Identifier: Apache-2.0
// Transfers all links of an owner, and optionally their shared reports (`shortlink link transfer --from`).
import type { SharedReport } from '@shortlink/client/api.gen.ts';
import { creatorIdsOf, recipientName } from '@shortlink/client/owners.ts';
import { reportSubject } from '@shortlink/client/shared-reports.ts';
import { previewOwners, transferOwners } from '@shortlink/client/transfer-owners.ts';
import type { OwnersPreview } from '@shortlink/client/transfer-owners.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { visibleText } from '@shortlink/common/cli/visible-text.ts';
import { teamPrefix } from '@shortlink/common/people/team-names.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { clientOf } from '../../client/api-client.ts';
import type { Api } from '../../client/api-client.ts';
import { longProgress } from '../../output/long-progress.ts';
import { ownerNames } from '../../output/owner-names.ts';
import { exampleLines, showPreview } from '../../output/preview.ts';
import { printResult } from '../../output/print-result.ts';
import { printWarnings } from '../../output/print-warnings.ts';
import { printUnmovedLinks } from '../../output/unmoved-links.ts';

interface Request {
  readonly from: string;
  readonly to: string;
  readonly 'dry-run': boolean;
  readonly 'move-reports': boolean;
  readonly output: Parameters<typeof printResult>[1];
}

/** @throws CliError */
export async function transferAll(api: Api, io: Io, request: Request): Promise<void> {
  const { from, to, output } = request;
  const lookups = clientOf(api);
  const idsOf = async (name: string): Promise<readonly string[]> =>
    creatorIdsOf(lookups, name, (message) => new CliError('usage', message));
  const [toId = to] = await idsOf(to);
  const toName = (await ownerNames(lookups, [toId]))(toId);
  const sources = (await idsOf(from)).filter((id) => id !== toId);
  // This is no error, because an address stops being a creator ID of its own when its last link has moved to its person.
  if (sources.length === 0) printWarnings(io, { warnings: ['--from and --to name the same owner'] });
  // Another team's selection would hide the shared reports of these links.
  const isOfTeam = api.team !== undefined && from === teamPrefix + api.team;
  const client = clientOf(isOfTeam ? api : { ...api, team: undefined });
  if (request['dry-run']) {
    const preview = await previewOwners(client, sources, { to: toId });
    return printResult(io, output, { ...preview, dryRun: true }, () =>
      previewLines(preview, request, toName, 'would').join('\n'),
    );
  }
  await showPreview(io, async () =>
    previewLines(await previewOwners(client, sources, { to: toId }), request, toName, 'will'),
  );
  const progress = longProgress(io);
  const { problems, ...result } = await transferOwners(client, sources, {
    to: recipientName(to, toId),
    toId,
    movesReports: request['move-reports'],
    onAliases: (lines) => printWarnings(io, { warnings: lines }),
    isGone: (error) => error instanceof CliError && error.exit === 'notFound',
    onProgress: (count) => progress(`transferred ${count} links`, 0, 0),
  });
  const { transferred, blocked, removed, failures, reports = [], movedReports = [] } = result;
  printResult(io, output, result, () =>
    [
      `transferred ${transferred} ${transferred === 1 ? 'link' : 'links'} to ${toName}`,
      ...movedReports.map((id) => `moved and took over the report ${id}`),
    ].join('\n'),
  );
  printWarnings(io, { warnings: problems });
  if (reports.length > 0 && !request['move-reports'])
    printWarnings(io, {
      warnings: [
        `these shared reports no longer show the links: ${reports.map(reportName).join(', ')}; to let them cover all matching links of ${toName}, repeat this with --move-reports`,
      ],
    });
  const found = transferred + blocked.length + removed.length + failures.length + movedReports.length;
  if (found === 0 && sources.length > 0)
    io.err(`shortlink: warning: ${from} owns no links; the links of a deleted user belong to user:ID`);
  printUnmovedLinks(io, result);
  if (blocked.length > 0) throw new CliError('failed', `blocked links were not transferred: ${blocked.join(', ')}`);
  if (failures.length > 0) throw new CliError('failed', `could not transfer ${counted(failures.length, 'link')}`);
  if (problems.length > 0) throw new CliError('failed', `could not move ${counted(problems.length, 'shared report')}`);
}

function previewLines(
  { transferred, examples, blocked, removed, failures, reports = [] }: OwnersPreview,
  { 'move-reports': movesReports }: Request,
  toName: string,
  verb: 'will' | 'would',
): readonly string[] {
  const skipped = blocked.length + removed.length;
  const effect = movesReports
    ? `These shared reports ${verb} cover all matching links of ${toName}:`
    : `Without --move-reports, these shared reports ${verb} lose their links:`;
  return [
    `This ${verb} transfer ${counted(transferred, 'link')} to ${toName}.`,
    ...exampleLines(examples, transferred),
    ...(skipped === 0 ? [] : [`It ${verb} skip ${counted(skipped, 'blocked or deleted link')}.`]),
    ...failures.map(({ code, problem }) => visibleText(`It ${verb} skip ${code}, because ${problem}.`)),
    ...(reports.length === 0 ? [] : [effect, ...reports.map((report) => `  ${reportName(report)}`)]),
  ];
}

function reportName(report: SharedReport): string {
  return `${report.id} (${reportSubject(report)})`;
}
