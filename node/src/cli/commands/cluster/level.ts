// SPDX-License-Identifier: Apache-2.0
import type { Level } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { renderPairs } from '@shortlink/common/cli/table.ts';
import { clientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags } from '../../client/client-flags.ts';
import { readRing } from '../../client/read-ring.ts';
import { printResult } from '../../output/print-result.ts';

export const levelCommand = command({
  path: ['level'],
  summary: 'Show or raise the cluster’s feature level',
  details: [
    'Nodes running different releases interoperate at a feature level that all of them support. You can roll back ' +
      'to any release that supports the current level. The level can never be lowered.',
  ],
  args: [],
  flags: {
    ...clientFlags,
    raise: { kind: 'int', min: 2, max: 1_000_000, help: 'Raise the cluster to this level now. This cannot be undone.' },
  },
  run: async ({ flags, io }) => {
    const api = apiOf(flags);
    if (flags.raise !== undefined) await clientOf(api).raiseLevel({ body: { level: flags.raise } });
    const { cluster, status } = await readRing(api);
    const { level } = status;
    const nameOf = (id: string): string => cluster.nodes.find((node) => node.id === id)?.name ?? id;
    printResult(io, flags.output, level, () => levelText(level, nameOf, status.operatorEpoch > 0));
  },
});

function levelText(level: Level, nameOf: (id: string) => string, hasOperator: boolean): string {
  const { current, possible } = level;
  const behind = level.behind.map((node) => `${nameOf(node.nodeId)} (${node.level ?? 'not responding'})`);
  return renderPairs({
    level: current,
    'can be raised to': possible > current ? `${possible}, for ${level.possibleForMs} ms` : undefined,
    'raised by': hasOperator ? 'the operator of the cluster, or --raise' : 'the nodes, or --raise',
    newest: level.newest,
    'nodes that do not support it': behind.length === 0 ? undefined : behind.join(', '),
  });
}
