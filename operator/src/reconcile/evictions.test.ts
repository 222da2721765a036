// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { resources } from '../desired/resources.ts';
import type { MapShard, NodeReport } from '../ports/cluster-api.ts';
import { Scene } from './testing/scene.ts';

const never = new AbortController().signal;
const namespace = 'default';
const blocked = { status: 429 };

async function running(spec: Parameters<Scene['want']>[0] = {}) {
  const scene = new Scene();
  await scene.want(spec);
  await scene.settle();
  const report = scene.nodes.report.bind(scene.nodes);
  const rounds = async (count: number): Promise<void> => {
    for (let round = 0; round < count; round++) await scene.round();
  };
  return {
    scene,
    rounds,
    idOf: (pod: string) => scene.nodes.model.nodes.find(({ name }) => name === pod)?.id,
    evict: async (name: string) => scene.kubectl.evict({ namespace, name }, {}, never),
    budget: async () => scene.kubectl.get(resources.disruptionBudget, { namespace, name: 'links' }, never),
    reportWith: async (change: (report: NodeReport) => NodeReport) => {
      scene.nodes.report = async (address) => change(await report(address));
      await rounds(2);
    },
  };
}

it('blocks evictions while a ready pod is only a learner, and says why', async () => {
  const { idOf, evict, budget, reportWith } = await running();
  const withLearner = (shard: MapShard): MapShard => ({
    ...shard,
    replicas: shard.replicas.map(({ nodeId }) => ({ nodeId, isLearner: shard.id === 1 && nodeId === idOf('links-1') })),
  });
  await reportWith(({ map, ...rest }) => ({ ...rest, map: map && { ...map, shards: map.shards.map(withLearner) } }));
  await expect(evict('links-2')).rejects.toMatchObject(blocked);
  expect((await budget())?.metadata.annotations).toMatchObject({
    'shortlink.dev/waiting-for': expect.stringMatching(/^shard 1 to have a quorum .*links-1 is still a learner/),
  });

  await reportWith((report) => report);
  expect((await budget())?.metadata.annotations).not.toHaveProperty(['shortlink.dev/waiting-for']);
  await evict('links-2');
});

it('lets a drain evict a partitioned pod that stays ready for stale redirects, but no other', async () => {
  const { idOf, evict, reportWith } = await running({ redirect: { serveWithoutQuorum: true } });
  await reportWith(({ ring, ...rest }) => {
    if (rest.name === 'links-1' || ring === undefined) return { ...rest, waitingFor: 'a leader', ring: undefined };
    const nodes = ring.nodes.map((node) =>
      node.id === idOf('links-1') ? { ...node, liveness: 'down' as const } : node,
    );
    return { ...rest, ring: { ...ring, nodes } };
  });
  await expect(evict('links-2')).rejects.toMatchObject(blocked);
  await evict('links-1');
});

it('allows one eviction once no shard depends on a pod that stays down', async () => {
  const { scene, rounds, evict } = await running({ replicas: 4 });
  await scene.want({ fencedNodes: ['links-1'] });
  await rounds(6);
  await expect(evict('links-0')).rejects.toMatchObject(blocked);

  for (const node of scene.nodes.model.nodes) if (node.name === 'links-1') node.liveness = 'out';
  await rounds(12);
  await evict('links-0');
  await expect(evict('links-2')).rejects.toMatchObject(blocked);
  await evict('links-1');
});

it('blocks evictions while two voters are disconnected, even if one is too old to report that', async () => {
  const { idOf, evict, reportWith } = await running();
  const unreachable = [defined(idOf('links-2'), 'the ID of links-2')];
  await reportWith((report) => ({
    ...report,
    unreachableNodeIds: report.name === 'links-1' ? unreachable : undefined,
  }));
  await expect(evict('links-0')).rejects.toMatchObject(blocked);
  await reportWith((report) => ({ ...report, unreachableNodeIds: undefined }));
  await evict('links-0');
});
