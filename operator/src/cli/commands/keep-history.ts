// SPDX-License-Identifier: Apache-2.0
import { command } from '@shortlink/common/cli/command.ts';
import type { Command } from '@shortlink/common/cli/command.ts';
import {
  keepChoicesOf,
  keepHistoryFlags,
  keepHistoryHelp,
  keepOutcomeText,
  untilKept,
} from '@shortlink/common/cli/keep-history.ts';
import { waitFlags, waits } from '@shortlink/common/cli/wait-flags.ts';
import { hourMs } from '@shortlink/common/durations.ts';
import { findCluster } from '../cluster/find-cluster.ts';
import { queryCluster } from '../cluster/query-cluster.ts';
import { printResult } from '../output/print.ts';
import { clusterFlag, kubeFlags, outputFlags } from '../session/flags.ts';
import { withSession } from '../session/session.ts';
import type { Connect } from '../session/session.ts';
import { waitForLastBackup } from './backup.ts';

export function keepHistoryCommand(connect: Connect): Command {
  return command({
    path: ['keep-history'],
    ...keepHistoryHelp,
    args: [],
    flags: {
      ...keepHistoryFlags,
      ...waitFlags,
      ...clusterFlag,
      ...kubeFlags,
      ...outputFlags,
      timeout: { ...kubeFlags.timeout, default: hourMs },
    },
    run: async ({ flags, io }) => {
      await withSession(connect, flags, async (session, signal) => {
        const cluster = await findCluster(session, flags.cluster, signal);
        const { clusterApi, address } = await queryCluster(session, cluster, signal);
        const outcome = await untilKept(async () => clusterApi.keepHistory(address, keepChoicesOf(flags), signal));
        printResult(io, flags.output, outcome, () => keepOutcomeText(outcome));
        if (!waits(flags) || outcome.state !== 'kept' || (cluster.spec.backup?.url ?? '') === '') return;
        // The outcome has no name if the node finished between two requests, so the last backup job is awaited.
        const backup = await waitForLastBackup(session, cluster.metadata.name, io, signal);
        if (backup !== undefined) io.err(`backup ${backup} is complete`);
      });
    },
  });
}
