// SPDX-License-Identifier: Apache-2.0
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { metric } from '../harness/metric.ts';
import { ringStatus } from '../harness/ring.ts';
import { clusterStatus } from '../harness/test-cluster.ts';
import type { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { eventually } from '../harness/wait.ts';

const settleLimitMs = 15 * 60_000;
const healLimitMs = 15 * 60_000;

/** Waits until all sealed rows are in chunks, every chunk is fully replicated, and no chunk merges are pending. */
export async function settled(cluster: TestCluster, maxCandidates: number): Promise<void> {
  await eventually(
    'all sealed rows to be in chunks',
    async () => {
      for (const node of cluster.nodes) {
        if ((await metric(node, 'shortlink_node_generations_waiting')) > 0) return false;
        if ((await metric(node, 'shortlink_node_chunk_candidates')) > maxCandidates) return false;
      }
      const ring = await ringStatus(cluster);
      return ring?.chunks.underReplicated === 0 && ring.chunks.moving === 0;
    },
    settleLimitMs,
  );
}

/** Returns the highest value of a metric over all nodes. */
export async function highest(cluster: TestCluster, name: string): Promise<number> {
  return Math.max(...(await Promise.all(cluster.nodes.map(async (node) => metric(node, name)))));
}

/** Returns the node that holds the most chunk copies. The first node is never chosen. */
export async function largestHolder(cluster: TestCluster): Promise<TestNode> {
  const held = await Promise.all(
    cluster.nodes.slice(1).map(async (node) => ({ node, copies: await metric(node, 'shortlink_node_chunks_held') })),
  );
  return defined(held.toSorted((a, b) => b.copies - a.copies)[0], 'a holder').node;
}

export interface LostNode {
  readonly node: TestNode;
  readonly id: string;
}

/**
 * Simulates a disk replacement: kills a node and deletes all of its files except the configuration and the log file.
 */
export async function loseDisk(node: TestNode): Promise<LostNode> {
  const status = await clusterStatus(node);
  const { id } = defined(
    status?.nodes.find(({ name }) => name === node.name),
    `the id of ${node.name}`,
  );
  await node.kill();
  for (const name of readdirSync(node.folder)) {
    if (name !== 'config.yaml' && name !== 'log') rmSync(join(node.folder, name), { recursive: true });
  }
  return { node, id };
}

/**
 * Waits until the lost node is no longer a member, every Raft group has three voters, and every chunk is fully
 * replicated.
 */
export async function healed(cluster: TestCluster, lost: LostNode): Promise<void> {
  await eventually(
    'the lost node to be replaced',
    async () => {
      const status = await clusterStatus(defined(cluster.nodes[0], 'the first node'));
      if (status === undefined || status.nodes.some(({ id }) => id === lost.id)) return false;
      const groups = [status.meta, ...status.shards.map(({ replicas }) => replicas)];
      const voters = groups.every((group) => group.length === 3 && group.every(({ role }) => role === 'voter'));
      const ring = voters ? await ringStatus(cluster) : undefined;
      return ring?.chunks.underReplicated === 0 && ring.chunks.moving === 0;
    },
    healLimitMs,
  );
}

/** Waits for a checkpoint that contains every write acknowledged before the call. */
export async function checkpointed(cluster: TestCluster): Promise<void> {
  const startMs = performance.now();
  // Metrics can be up to two seconds stale.
  const staleMs = 3000;
  await eventually(
    'a checkpoint',
    async () => {
      const ageMs = 1000 * (await highest(cluster, 'shortlink_node_checkpoint_age_seconds'));
      return ageMs > 0 && ageMs < performance.now() - startMs - staleMs;
    },
    settleLimitMs,
  );
}
