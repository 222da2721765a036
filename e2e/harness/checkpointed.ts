// SPDX-License-Identifier: Apache-2.0
import type { TestCluster } from './test-cluster.ts';
import { eventually } from './wait.ts';

/** Waits until each shard's checkpoint includes all writes that were acknowledged before the call. */
export async function checkpointed(cluster: TestCluster, shards = 1): Promise<void> {
  const startMs = performance.now();
  await eventually('a checkpoint', async () => {
    const pages = await Promise.all(cluster.nodes.map(async ({ ops }) => (await fetch(`${ops}/metrics`)).text()));
    const ages = [...pages.join('\n').matchAll(/^shortlink_node_checkpoint_age_seconds.* (\S+)$/gm)];
    // Allow a margin of 3 s, because the metrics may be up to 2 s old.
    return ages.length >= shards && ages.every(([, age]) => Number(age) * 1000 < performance.now() - startMs - 3000);
  });
}
