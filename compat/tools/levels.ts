// SPDX-License-Identifier: Apache-2.0
import { newestLevel } from '@shortlink/common/levels.ts';
import type { TestNode } from '../../e2e/harness/test-node.ts';
import { eventually } from '../../e2e/harness/wait.ts';
import { clusterOf, post } from './leaders.ts';

/** Raises the cluster to the newest feature level, and waits until every node reports it. */
export async function raiseLevel(nodes: readonly TestNode[]): Promise<void> {
  const [node] = nodes;
  if (node === undefined) throw new Error('the list of nodes is empty');
  const raise = async (): Promise<boolean> => {
    const raised = post(node, 'level:raise', { level: newestLevel });
    return raised.then(
      () => true,
      () => false,
    );
  };
  // The command is rejected until all nodes have reported their supported levels to the meta group leader.
  await eventually('the level:raise command to be accepted', raise);
  await waitForNewestLevel(nodes);
}

/** Waits until each node reports that the cluster is at the newest feature level. */
export async function waitForNewestLevel(nodes: readonly TestNode[]): Promise<void> {
  await eventually('all nodes to report the newest feature level', async () => {
    const views = await Promise.all(nodes.map(clusterOf));
    return views.every(({ ring }) => ring?.level?.current === newestLevel);
  });
}
