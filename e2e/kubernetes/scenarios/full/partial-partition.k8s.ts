// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect } from 'vitest';
import { connect } from '../../../../client/src/index.ts';
import { waitingForAnnotation } from '../../../../operator/src/desired/names.ts';
import { eventually } from '../../../harness/wait.ts';
import { tryEvict } from '../../world/drains.ts';
import { isReady, kinds } from '../../world/objects.ts';
import { scenario } from '../../world/scenario.ts';
import { condition } from '../../world/tested-cluster.ts';

const limitMs = 120_000;

scenario(
  'while two followers cannot reach each other, the cluster is degraded and its leader cannot be evicted',
  { limitMs: 600_000, needs: ['partition'], isExclusive: true },
  async (world) => {
    const { namespace, objects, provider } = world;
    const cluster = await world.cluster({ shards: { initial: 1 }, scheduling: { hostSpread: 'Exclusive' } });
    const { api } = connect({ nodes: [(await world.expose(cluster)).api], token: await cluster.token() });
    const toNodeId = defined((await cluster.nodeIds()).get('links-0'), 'the ID of links-0');
    const gatherLeaders = async (): Promise<number> => {
      const { metaLeaderNodeId, shards } = await api.getCluster();
      const groups = [{ id: 0, leaderNodeId: metaLeaderNodeId }, ...shards];
      const elsewhere = groups.filter(({ leaderNodeId }) => leaderNodeId !== toNodeId);
      for (const { id } of elsewhere) await api.transferLeadership({ id, body: { toNodeId } });
      return elsewhere.length;
    };
    await expect.poll(gatherLeaders, { timeout: limitMs, interval: 1000 }).toBe(0);

    const [, first, second] = await cluster.pods();
    const partition = await provider.machines.separate(
      defined(first?.spec.nodeName, 'the machine of links-1'),
      defined(first?.status?.podIP, 'the address of links-1'),
      defined(second?.status?.podIP, 'the address of links-2'),
    );
    try {
      await world.timed('report of the partition', async () =>
        cluster.until('the partition', (seen) => condition(seen, 'Degraded')?.reason === 'PeersDisconnected', limitMs),
      );
      expect((await cluster.pods()).filter(isReady)).toHaveLength(3);
      const budget = await objects.get(kinds.budgets, { namespace, name: 'links' });
      expect(budget?.metadata.annotations?.[waitingForAnnotation]).toMatch(/links-[12] cannot reach links-[12]/);
      expect(await tryEvict(world, 'links-0')).toBe(false);
    } finally {
      await partition[Symbol.asyncDispose]();
    }
    await cluster.untilConverged(limitMs);
    await eventually('the eviction', async () => tryEvict(world, 'links-0'), limitMs);
  },
);
