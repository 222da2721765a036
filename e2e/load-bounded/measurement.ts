// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { metric } from '../harness/metric.ts';
import type { TestCluster } from '../harness/test-cluster.ts';
import { diskUseOf, memoryUseOf } from '../load-real/cluster/footprint.ts';
import { measureRestart } from '../load-real/cluster/restart.ts';
import type { CreatedLink } from '../load-real/load/link-file.ts';
import { largestHolder, healed, highest, loseDisk } from './bounded-cluster.ts';

/** Sizes and durations measured at a given link count. Sizes are the maximum across all nodes. */
export interface Measurement {
  readonly links: number;
  readonly hotKeys: number;
  readonly tableBytes: number;
  readonly logBytes: number;
  readonly residentBytes: number;
  /** The total size of the snapshots that a replaced node received, summed over all groups. */
  readonly snapshotBytes: number;
  /**
   * The time from restarting a killed node until the node is ready. `firstRedirectMs` is the time from the restart
   * until the first redirect.
   */
  readonly readyMs: number;
  readonly firstRedirectMs: number;
  /** The time from starting a node with an empty disk until all replicas and chunk copies are restored. */
  readonly replacedMs: number;
  readonly chunks: number;
  /** The number of objects awaiting deletion. */
  readonly garbage: number;
  readonly candidates: number;
  /** The average number of times that a row was rewritten by merges. */
  readonly rewrites: number;
  /** Number of sampled links with a wrong redirect. */
  readonly wrongCount: number;
}

/**
 * Measures the cluster. Kills one node to measure its restart time, and wipes another node's disk to measure the
 * replacement time.
 */
export async function measure(
  cluster: TestCluster,
  links: number,
  sample: readonly CreatedLink[],
  whileLost?: (cluster: TestCluster) => Promise<void>,
): Promise<Measurement> {
  const uses = cluster.nodes.map(diskUseOf);
  const sizes = {
    links,
    hotKeys: await highest(cluster, 'shortlink_node_hot_keys'),
    tableBytes: Math.max(...uses.map(({ tableBytes }) => tableBytes)),
    logBytes: Math.max(...uses.map(({ logBytes }) => logBytes)),
    residentBytes: Math.max(...cluster.nodes.map((node) => memoryUseOf(node)?.residentBytes ?? 0)),
    chunks: await highest(cluster, 'shortlink_node_chunks{state="retired"}'),
    garbage: await highest(cluster, 'shortlink_node_chunks{state="garbage"}'),
    candidates: await highest(cluster, 'shortlink_node_chunk_candidates'),
    rewrites: await highest(cluster, 'shortlink_node_chunk_rewrites'),
  };
  const first = defined(cluster.nodes[0], 'the first node');
  const { readyMs, firstRedirectMs, wrongCount } = await measureRestart(first, 'SIGKILL', sample);
  const lost = await loseDisk(await largestHolder(cluster));
  await whileLost?.(cluster);
  const startMs = performance.now();
  await lost.node.startUntilReady();
  await healed(cluster, lost);
  const replacedMs = performance.now() - startMs;
  const snapshotBytes = await metric(lost.node, 'shortlink_node_raft_snapshot_received_bytes_total');
  return { ...sizes, snapshotBytes, readyMs, firstRedirectMs, replacedMs, wrongCount };
}
