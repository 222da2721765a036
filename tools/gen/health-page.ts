// SPDX-License-Identifier: Apache-2.0
import { healthStates, severities } from '@shortlink/common/admin/health-states.ts';
import { code, page, table } from './base/markdown.ts';

const intro = `A node can keep serving requests while its uploads, checkpoints, backups, click commits or retention have stopped.
This page lists those states. They do not affect readiness. A cluster is \`healthy\` only if every node has recently reported that it is in none of them.
Work that was never configured, such as backups in a cluster that has not made any, is not a problem.`;

const places = [
  ['`shortlink info`, the console’s Cluster screen, `GET /api/v1/cluster`', 'Every state, with its nodes and cause'],
  ['`GET /api/v1/availability`', 'The highest severity in `health`, and the cause of held clicks in `clicksHeld`'],
  ['Metrics', '`shortlink_node_health_problem`, by `reason` and `severity`'],
  ['The node’s log', '`health problem`, when a critical or warning state begins and ends'],
  ['A ShortLinkCluster', '`status.problems`, and [conditions and events](conditions.md)'],
];

const sections = {
  critical: [
    '## Critical',
    'These states stop all writes, or last until an administrator decides which data to keep. `shortlink info` exits with code 1.',
  ],
  warning: [
    '## Warning',
    'The work resumes automatically once the cause is fixed. A failure of the object store can be reported for three more minutes.',
  ],
  unknown: [
    '## Unknown',
    'The work may be running, but the cluster cannot confirm it. An unreachable node’s earlier problems are not reported.',
  ],
};

export function healthPage(): string {
  const states = severities.flatMap((severity) => {
    const rows = Object.entries(healthStates)
      .filter(([, state]) => state.severity === severity)
      .map(([reason, { affects, meaning, todo, alert }]) => [
        code(reason),
        affects.join(', ') || 'no background work',
        meaning,
        todo,
        `[${alert}](../operations/runbooks/${alert}.md)`,
      ]);
    return [...sections[severity], table(['reason', 'affects', 'meaning', 'what to do', 'alert'], rows)];
  });
  return page('Health states', 'common/src/admin/health-states.ts', [
    intro,
    table(['where', 'what it shows'], places),
    ...states,
  ]);
}
