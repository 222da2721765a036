// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';
import { stopProblem } from '@shortlink/common/admin/stop-check.ts';
import type { CheckedNode } from '@shortlink/common/admin/stop-check.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clientFlags, pollingApiOf } from '../../client/client-flags.ts';
import { findNode } from '../../client/read-cluster.ts';
import { surveyCluster } from '../../client/survey-cluster.ts';
import type { Survey } from '../../client/survey-cluster.ts';
import { printResult } from '../../output/print-result.ts';

const pollMs = 500;
/** The smallest group that keeps its quorum without one voter. */
const minVoters = 3;

export const checkStopCommand = command({
  path: ['check-stop'],
  summary: 'Check that every shard keeps its quorum if a node stops',
  details: [
    'Queries every node, and exits with code 5 unless the remaining voters are alive, caught up and connected to each ' +
      'other. The command stops nothing and takes no lock, so check and stop one node at a time.',
  ],
  args: [{ name: 'node', help: 'node ID or name' }],
  flags: {
    ...clientFlags,
    timeout: { ...clientFlags.timeout, default: 600_000, help: 'The time limit of --wait.' },
    wait: { kind: 'bool', default: false, help: 'Wait until the node can be stopped.' },
  },
  run: async ({ flags, saved, args, io }) => {
    const api = pollingApiOf(flags);
    const deadlineMs = performance.now() + (flags.wait ? flags.timeout : 0);
    let reported: string | undefined;
    for (;;) {
      try {
        const { id, name } = requireStoppable(await surveyCluster(api, saved.has('token')), args.node);
        printResult(io, flags.output, { nodeId: id }, () => `${name} can be stopped`);
        return;
      } catch (error) {
        if (!(error instanceof CliError) || error.exit !== 'unavailable' || performance.now() >= deadlineMs)
          throw error;
        if (error.message !== reported) for (const line of error.message.split('\n')) io.err(line);
        reported = error.message;
      }
      await sleep(pollMs);
    }
  },
});

/** @throws CliError unless the node can be stopped */
function requireStoppable(survey: Survey, idOrName: string): CheckedNode {
  const node = findNode(survey, idOrName);
  const problem = stopProblem({ ...survey, wantedVoters: minVoters }, node);
  if (problem === undefined) return node;
  if (survey.nodes.length < minVoters)
    throw new CliError(
      'conflict',
      `stopping ${node.name} causes downtime, because the cluster has fewer than ${minVoters} nodes`,
    );
  throw new CliError(
    'unavailable',
    [`do not stop ${node.name} yet: wait for ${problem}`, ...survey.failures].join('\n'),
  );
}
