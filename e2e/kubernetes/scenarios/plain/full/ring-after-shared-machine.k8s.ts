// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { eventually } from '../../../../harness/wait.ts';
import { scenario } from '../../../world/scenario.ts';
import { condition } from '../../../world/tested-cluster.ts';

const stepMs = 300_000;

scenario(
  'if a machine failure stops two of five pods, both nodes are reported as lost and the ring is repaired',
  { limitMs: 1_500_000, needs: ['power', 'objectStore'] },
  async (world) => {
    const { namespace, provider } = world;
    const { spec: objectStore } = await world.objectStoreSpec();
    const cluster = await world.createWithoutWaiting({
      replicas: 5,
      objectStore,
      scheduling: { zoneLabel: 'example.com/no-zone' },
    });
    await cluster.untilConverged(stepMs);
    await using load = await world.load(cluster, { visitors: 1, pauseMs: 200 });
    await cluster.requestUpload();
    await cluster.untilUploaded(stepMs);
    await cluster.until(
      'every shard to have one voter on each machine',
      (seen) => condition(seen, 'PodsSpread')?.message.includes('quorum is lost') === false,
      stepMs,
    );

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
