// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { create, engineAt, formedCluster, write } from './testing/engine-client.ts';

const shard = 1;
const dayMs = 24 * 3_600_000;

it.each([0, 1])(
  "if only two of three nodes start and node %i's clock is a day ahead, the node with the correct clock leads",
  async (ahead) => {
    for (let seed = 1; seed <= 4; seed++) {
      const cluster = await formedCluster(3, {}, seed);
      for (const i of [0, 1, 2]) await cluster.stop(i);
      cluster.aheadMsByNode.set(ahead, dayMs);
      for (const i of [0, 1]) cluster.start(i);
      const right = engineAt(cluster, 1 - ahead);
      await cluster.until('a leader', () => [0, 1].some((i) => engineAt(cluster, i).replicas.leads(shard)));
      // The node with the wrong clock may be elected first. It then rejects the write and transfers leadership.
      await Promise.allSettled([write(cluster, right, create('a', 'https://example.com/'))]);
      await cluster.until('the node with the correct clock becomes leader', () => right.replicas.leads(shard), 50);
      await write(cluster, engineAt(cluster, ahead), create('b', 'https://example.com/'));
      expect(right.replicas.byShard.get(shard)?.machine.status().timeMs).toBeLessThanOrEqual(cluster.nowMs);
    }
  },
);
