// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { engineAt, formedCluster } from '../testing/engine-client.ts';

it('a node fetches a newer cluster map even if an unreachable node announced a higher map epoch first', async () => {
  const cluster = await formedCluster(3);
  const follower = cluster.start(3);
  const nodesKnownTo = (i: number) => engineAt(cluster, i).volume.map?.nodes.length;
  await cluster.until('the fourth node to join', () => nodesKnownTo(3) === 4);
  await cluster.run(5);

  // The sender is not in this node's map, so this node cannot request the newer map from it.
  const frame = { raft: [], requests: [], replies: [], clockMs: cluster.nowMs, mapEpoch: 1000 };
  follower.onFrame('unknown', frame);
  cluster.start(4);
  await cluster.until('the fifth node to join', () => nodesKnownTo(0) === 5);
  await cluster.run(10);
  expect(nodesKnownTo(3)).toBe(5);
});
