// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { engineAt, formedCluster } from './testing/engine-client.ts';

it("once the nodes name their machines, the cluster spreads each group's voters across machines", async () => {
  const cluster = await formedCluster(5, { initialShards: 4 });
  const map = () => engineAt(cluster, 0).volume.map ?? expect.fail('no map');
  const restart = async (i: number): Promise<void> => {
    await cluster.stop(i);
    cluster.start(i, { machine: `m${i % 3}` });
    await cluster.run(40);
  };
  for (const i of [0, 1, 2, 3, 4]) await restart(i);
  const machineOf = (id: string) => map().nodes.find((node) => node.id === id)?.machine ?? '';
  const groups = () => [map().meta, ...map().shards.map(({ replicas }) => replicas)];
  const isSpread = () =>
    groups().every(
      (replicas) =>
        replicas
          .map(({ nodeId }) => machineOf(nodeId))
          .toSorted()
          .join() === 'm0,m1,m2',
    );
  await cluster.until('one replica of each group on each machine', isSpread, 2000);
});
