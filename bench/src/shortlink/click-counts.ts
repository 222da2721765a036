// SPDX-License-Identifier: Apache-2.0
// Nodes commit clicks up to 20 seconds after the redirect. Workloads wait for these commits, so that the cost of
// committing is not attributed to the next system under test.
import { setTimeout as sleep } from 'node:timers/promises';
import { metric } from '../../../e2e/harness/metric.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { eventually } from '../../../e2e/harness/wait.ts';

/** Threads report their metrics once a second. */
export const metricsMs = 1200;
const timeoutMs = 120_000;

export interface ClickCounts {
  readonly redirects: number;
  readonly committed: number;
  readonly dropped: number;
}

/** Returns the counts since startup, summed over the given nodes. */
export async function clickCounts(nodes: readonly TestNode[]): Promise<ClickCounts> {
  const total = async (...names: string[]): Promise<number> => {
    const values = nodes.flatMap((node) => names.map(async (name) => metric(node, `shortlink_node_${name}`)));
    return (await Promise.all(values)).reduce((sum, value) => sum + value, 0);
  };
  return {
    redirects: await total('redirects_total{result="found"'),
    committed: await total('counts_committed_total'),
    dropped: await total('visits_dropped_total', 'counts_dropped_total'),
  };
}

/** Polls the metrics until `isDone` returns true. By default, waits until every click is committed or dropped. */
export async function untilCounted(
  nodes: readonly TestNode[],
  isDone = ({ redirects, committed, dropped }: ClickCounts): boolean => committed + dropped >= redirects,
): Promise<void> {
  const poll = async (): Promise<boolean> => {
    await sleep(metricsMs);
    return isDone(await clickCounts(nodes));
  };
  await eventually('the clicks to be committed', poll, timeoutMs);
}
