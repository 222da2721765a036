// SPDX-License-Identifier: Apache-2.0
import { checkObjectStoreUrl, objectStoreUrlForms } from '@shortlink/common/admin/object-store-url.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress, showProgress } from '@shortlink/common/cli/io.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import {
  largeUploadsId,
  longestTitle,
  verdictLine,
} from '../../../services/admin/object-store-check/check-object-store.ts';
import type { GuaranteeReport, StoreReport } from '../../../services/admin/object-store-check/check-object-store.ts';
import { objectStoreFlags, objectStoreProblem, objectStoreSettings } from '../../object-store/object-store-flags.ts';
import { outputFlags, printResult } from '../../output/print-result.ts';

const flags = {
  ...objectStoreFlags,
  short: {
    kind: 'bool',
    default: false,
    help: 'Run only the checks that decide the verdict, with fewer rounds, as a node does at startup.',
  },
  ...outputFlags,
} as const;

export const objectStoreCheckCommand = command({
  path: ['object-store', 'check'],
  summary: 'Check that an object store provides the guarantees the cluster requires',
  details: [
    'Creates temporary check-* objects under URL to test concurrent conditional writes, range reads, listing and ' +
      'deletion, then removes them. Exits with code 0 if the store is safe, 1 if it could lose data or large uploads fail, and 5 if it is ' +
      'unreachable or fails.',
    'Requires permission to get, put, list and delete objects and to abort uploads. Credentials come from ' +
      '--credentials-file or the environment.',
  ],
  args: [{ name: 'url', help: objectStoreUrlForms }],
  flags,
  run: async ({ args, flags: values, io }) => {
    const wrong = checkObjectStoreUrl(args.url);
    if (wrong !== undefined) throw new CliError('usage', `URL ${JSON.stringify(args.url)} is ${wrong}`);
    const { checkObjectStoreAt } = await import('../../../offline/object-store-check.ts');
    const report = await checkObjectStoreAt(objectStoreSettings(args.url, values), {
      scope: values.short ? 'short' : 'full',
      timeoutMs: values.timeout,
      onProgress: (done, total) => showProgress(io, 'checks completed', done, total),
      onResult: (result, index) => {
        if (values.output !== 'table') return;
        clearProgress(io);
        io.out(resultText(result, index === 0));
      },
    }).catch((error: unknown) => {
      throw objectStoreProblem(error);
    });
    clearProgress(io);
    const failure = failureOf(report);
    const problem = failure?.message;
    printResult(io, values.output, { url: args.url, ...report, problem }, () => `\n${problem ?? verdictLine(report)}`);
    if (report.leftBehind !== undefined) io.err(`shortlink: could not remove all test objects: ${report.leftBehind}`);
    if (failure !== undefined) throw failure;
  },
});

/** A store that would lose no data still fails the command if it cannot receive large chunks. */
function failureOf(report: StoreReport): CliError | undefined {
  if (report.verdict !== 'safe')
    return new CliError(report.verdict === 'unsafe' ? 'failed' : 'unavailable', verdictLine(report));
  const large = report.promises.find(({ id }) => id === largeUploadsId);
  if (large === undefined || large.verdict === 'kept') return undefined;
  return large.verdict === 'broken'
    ? new CliError('failed', `unusable: large uploads fail: ${large.detail}`)
    : new CliError('unavailable', `unknown: the check of large uploads could not finish: ${large.detail}`);
}

/** Renders one row of the table. The columns have the same widths in every row. */
function resultText({ title, isNeeded, verdict, detail }: GuaranteeReport, hasHeader: boolean): string {
  const row = [
    title.padEnd(longestTitle),
    isNeeded ? 'needed' : 'useful',
    verdict === 'broken' && isNeeded ? 'BROKEN' : verdict,
    detail,
  ];
  const table = renderTable(['promise', 'is', 'verdict', 'what was found'], [row]);
  return hasHeader ? table : table.slice(table.indexOf('\n') + 1);
}
