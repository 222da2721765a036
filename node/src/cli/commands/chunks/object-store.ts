// SPDX-License-Identifier: Apache-2.0
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress, showProgress } from '@shortlink/common/cli/io.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { checkObjectStoreUrl } from '@shortlink/common/object-store-url.ts';
import { verdictLine } from '../../../services/object-store-check/check-object-store.ts';
import type { StoreReport } from '../../../services/object-store-check/check-object-store.ts';
import { objectStoreFlags, objectStoreProblem, objectStoreSettings } from '../../object-store/object-store-flags.ts';
import { outputFlags, printResult } from '../../output/print-result.ts';

const flags = {
  ...objectStoreFlags,
  short: { kind: 'bool', default: false, help: 'Run only the checks that a node runs at startup.' },
  ...outputFlags,
} as const;

export const objectStoreCheckCommand = command({
  path: ['object-store', 'check'],
  summary: 'Check that an object store provides the guarantees the cluster requires',
  details: [
    'Creates temporary check-* objects under URL to test concurrent conditional writes, range reads, listing and ' +
      'deletion, then removes them. Exits with code 0 if the store is safe, 1 if it could lose data, and 5 if it is ' +
      'unreachable or fails.',
    'Requires permission to get, put, list and delete objects and to abort uploads. Credentials come from ' +
      '--credentials-file, or from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.',
  ],
  args: [{ name: 'url', help: 'file:///FOLDER, s3://BUCKET or s3://BUCKET/PREFIX' }],
  flags,
  run: async ({ args, flags: values, io }) => {
    const wrong = checkObjectStoreUrl(args.url);
    if (wrong !== undefined) throw new CliError('usage', `URL ${JSON.stringify(args.url)} is ${wrong}`);
    const { checkObjectStoreAt } = await import('../../../offline/object-store-check.ts');
    const report = await checkObjectStoreAt(objectStoreSettings(args.url, values), {
      scope: values.short ? 'short' : 'full',
      timeoutMs: values.timeout,
      onProgress: (done, total) => showProgress(io, 'checks completed', done, total),
    }).catch((error: unknown) => {
      throw objectStoreProblem(error);
    });
    clearProgress(io);
    printResult(io, values.output, { url: args.url, ...report }, () => reportText(report));
    if (report.leftBehind !== undefined) io.err(`shortlink: could not remove all test objects: ${report.leftBehind}`);
    if (report.verdict === 'unsafe') throw new CliError('failed', verdictLine(report));
    if (report.verdict === 'unknown') throw new CliError('unavailable', verdictLine(report));
  },
});

function reportText(report: StoreReport): string {
  const rows = report.promises.map(({ title, isNeeded, verdict, detail }) => [
    title,
    isNeeded ? 'needed' : 'useful',
    verdict === 'broken' && isNeeded ? 'BROKEN' : verdict,
    detail,
  ]);
  return [renderTable(['promise', 'is', 'verdict', 'what was found'], rows), verdictLine(report)].join('\n\n');
}
