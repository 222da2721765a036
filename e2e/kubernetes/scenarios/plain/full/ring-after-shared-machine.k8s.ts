// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { eventually } from '../../../../harness/wait.ts';
import { scenario } from '../../../world/scenario.ts';
import { condition } from '../../../world/tested-cluster.ts';
import type { TestedCluster } from '../../../world/tested-cluster.ts';

const stepMs = 300_000;
const scheduling = { zoneLabel: 'example.com/no-zone' };

scenario(
  'if a machine failure stops two of five pods, every shard keeps its quorum, both are reported as lost, and the ring is repaired',
  { limitMs: 1_500_000, needs: ['power', 'objectStore'], isExclusive: true },
  async (world) => {
    const { namespace, provider } = world;
    const { spec: objectStore } = await world.objectStoreSpec();
    const cluster = await world.cluster({ objectStore, shards: { initial: 4 }, scheduling });
    await using load = await world.load(cluster);
    await scaleToFive(cluster);
    await cluster.requestUpload();
    await cluster.untilUploaded(stepMs);

    // Choose a machine that does not run the operator, because the operator must keep updating the status.
    const operators = await provider.kubectl('get', 'pods', '-n', 'shortlink-system', '-o', 'jsonpath={..nodeName}');
    const [machine = '', pods = []] =
      [...Map.groupBy(await cluster.pods(), ({ spec }) => spec.nodeName ?? '')].find(
        ([name, its]) => its.length === 2 && !operators.split(' ').includes(name),
      ) ?? [];
    const lost = pods.map(({ metadata }) => metadata.name);
    expect(lost).toHaveLength(2);
    const [first = '', second = ''] = lost;
    const ring = async (...args: string[]) => provider.kubectl('shortlink', 'ring', ...args, '-n', namespace);
    const untilBoth = async (wanted: string) =>
      cluster.until(
        `both nodes to be ${wanted}`,
        ({ status }) => lost.every((name) => status?.nodes?.some(({ pod, state }) => pod === name && state === wanted)),
        stepMs,
      );

    await provider.machines.off(machine);
    try {
      await untilBoth('DOWN');
      await ring('hold', first, '--for', '1h');
      expect(await ring()).toMatch(new RegExp(`^${first} .* DOWN \\(held\\)`, 'm'));
      expect(await ring()).toMatch(/^brake +off$/m);
      expect(await cluster.condition('RingBalanced')).toMatchObject({ status: 'False', reason: 'CopiesUnreachable' });
      const degraded = await cluster.condition('Degraded');
      for (const name of lost) expect(degraded?.message).toContain(`Node ${name} (`);
      await cluster.until('three ready pods', ({ status }) => status?.readyReplicas === 3, stepMs);
      expect(await provider.kubectl('get', 'slc', '-n', namespace)).toMatch(
        /^links +True +3\/5 +Degraded: 2 nodes down/m,
      );
      await load.waitForProgress(stepMs);
      await ring('release', first);

      await untilBoth('OUT');
      await cluster.until(
        'two copies of every chunk on the remaining nodes',
        (seen) => {
          const { nodes = [], chunks } = seen.status ?? {};
          const copies = nodes.reduce(
            (sum, { state, chunksHeld = 0 }) => sum + (state === 'ALIVE' ? chunksHeld : 0),
            0,
          );
          return condition(seen, 'RingBalanced')?.status === 'True' && copies >= 2 * (chunks?.total ?? Infinity);
        },
        stepMs,
      );
      const hasNoReplicas = async (): Promise<boolean> => {
        const { nodes } = JSON.parse(await ring('-o', 'json')) as { nodes: { name: string; replicas: number }[] };
        return nodes.every(({ name, replicas }) => lost.includes(name) === (replicas === 0));
      };
      await eventually('all replicas to be on the remaining nodes', hasNoReplicas, stepMs);
      // `ring hasten` is idempotent, so it succeeds for a node that is already OUT.
      expect(await ring('hasten', second)).toContain(`${second} is OUT`);
      await load.waitForProgress(stepMs);
    } finally {
      await provider.machines.on(machine);
    }
    await cluster.untilConverged(stepMs);
    expect(await load.verdict()).toEqual([]);
    world.measure('load', load.summary);
  },
);

async function scaleToFive(cluster: TestedCluster): Promise<void> {
  await cluster.apply({ replicas: 5 });
  await cluster.untilConverged(stepMs);
  await cluster.until(
    'the new nodes to take over shards',
    ({ status }) =>
      status?.nodes?.every(({ shardsLed = 0 }) => shardsLed <= 1) === true &&
      status.shards?.every(({ voters, learners }) => voters === 3 && learners === 0) === true,
    stepMs,
  );
  // The PodsSpread condition reports whether any shard would lose its quorum if one machine failed.
  const spread = (await cluster.condition('PodsSpread'))?.message;
  expect(spread).toContain('every shard keeps quorum');
  expect(spread).not.toContain('quorum is lost');
}
