// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { newestLevel } from '@shortlink/common/levels.ts';
import { metric } from '../../e2e/harness/metric.ts';
import type { TestNode } from '../../e2e/harness/test-node.ts';
import { eventually } from '../../e2e/harness/wait.ts';
import { post } from './leaders.ts';

/** Raises the cluster to a feature level, and waits until every node reports it. */
export async function raiseLevel(nodes: readonly TestNode[], level = newestLevel): Promise<void> {
  const node = defined(nodes[0], 'a node');
  const raise = async (): Promise<boolean> => {
    const raised = post(node, 'level:raise', { level });
    return raised.then(
      () => true,
      () => false,
    );
  };
  // The command is rejected until all nodes have reported their supported levels to the meta group leader.
  await eventually('the level:raise command to be accepted', raise);
  await waitForLevel(nodes, level);
}

/** Waits until each node reports that the cluster is at exactly this feature level. The nodes need not be ready. */
export async function waitForLevel(nodes: readonly TestNode[], level: number): Promise<void> {
  const isAtLevel = async (node: TestNode): Promise<boolean> =>
    (await metric(node, 'shortlink_node_level ').catch(() => undefined)) === level;
  for (const node of nodes)
    await eventually(`${node.name} to report level ${level}`, async () => isAtLevel(node), 120_000);
}
