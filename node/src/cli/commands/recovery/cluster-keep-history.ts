// SPDX-License-Identifier: Apache-2.0
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import {
  keepChoicesOf,
  keepHistoryFlags,
  keepHistoryHelp,
  keepOutcomeText,
  untilKept,
} from '@shortlink/common/cli/keep-history.ts';
import { waitFlags, waits } from '@shortlink/common/cli/wait-flags.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { clientOf } from '../../client/api-client.ts';
import { clientFlags, pollingApiOf } from '../../client/client-flags.ts';
import { printResult } from '../../output/print-result.ts';
import { throwIfFailed, waitForJob } from './backup.ts';

export const clusterKeepHistoryCommand = command({
  path: ['cluster', 'keep-history'],
  ...keepHistoryHelp,
  args: [],
  flags: {
    ...keepHistoryFlags,
    ...waitFlags,
    ...clientFlags,
    timeout: { ...clientFlags.timeout, default: dayMs, max: dayMs },
  },
  run: async ({ flags, io }) => {
    const client = clientOf(pollingApiOf(flags));
    const deadline = AbortSignal.timeout(flags.timeout);
    const outcome = await untilKept(async () => {
      if (deadline.aborted) throw new CliError('unavailable', 'timed out; the node continues, so repeat the command');
      return client.keepHistory({ body: keepChoicesOf(flags) });
    });
    printResult(io, flags.output, outcome, () => keepOutcomeText(outcome));
    if (!waits(flags) || outcome.state !== 'kept') return;
    // The outcome has no name if the node finished between two requests, so the last backup job is awaited.
    const queued = (await client.getBackupStatus()).jobs.findLast(({ kind }) => kind === 'create');
    if (queued === undefined) return;
    throwIfFailed((await waitForJob(queued, flags, io)).job);
    io.err(`backup ${queued.backup} is complete`);
  },
});
