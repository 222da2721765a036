// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { eventually } from '../../../../harness/wait.ts';
import { kinds } from '../../../world/objects.ts';
import { scenario } from '../../../world/scenario.ts';
import { clusterName } from '../../../world/world.ts';
import type { World } from '../../../world/world.ts';

const silenceMs = 180_000;
const returnMs = 300_000;
const convergenceTimeoutMs = 300_000;

scenario(
  'if the machine of the operator is power-cycled, links are served, the status shows a warning, and its node rejoins',
  { limitMs: 1_200_000, needs: ['power'], isExclusive: true },
  async (world) => {
    const { namespace, provider } = world;
    const cluster = await world.cluster({ ring: { outAfter: '30m' } });
    const ids = await cluster.nodeIds();
    const epoch = (await cluster.read())?.status?.ring?.epoch;
    await using load = await world.load(cluster);
    const status = async (): Promise<string> => provider.kubectl('shortlink', 'status', clusterName, '-n', namespace);
    const machine = await machineOfOperator(world);
    const victim = (await cluster.pods()).find(({ spec }) => spec.nodeName === machine)?.metadata.name;
    expect(victim).toBeDefined();
    await provider.machines.off(machine);
    try {
      await load.waitForProgress(silenceMs);
      await world.timed('detection of the operator failure', async () =>
        eventually(
          'a warning that the operator has stopped reporting',
          async () => /has not reported since \d{4}-/.test(await status()),
          silenceMs,
        ),
      );
      await world.timed('first status update by the new operator', async () =>
        cluster.until('two ready pods', ({ status: seen }) => seen?.readyReplicas === 2, returnMs),
      );
      await cluster.until(
        'the node to be DOWN',
        (seen) => seen.status?.nodes?.some(({ pod, state }) => pod === victim && state === 'DOWN') === true,
        silenceMs,
      );
      expect(await machineOfOperator(world)).not.toBe(machine);
      expect(await status()).not.toContain('has not reported');
      await load.waitForProgress();
    } finally {
      await provider.machines.on(machine);
    }
    await cluster.untilConverged(convergenceTimeoutMs);
    await load.waitForProgress();
    expect(await cluster.nodeIds()).toEqual(ids);
    // The node returned before it was marked OUT, so the ring did not change.
    expect((await cluster.read())?.status?.ring?.epoch).toBe(epoch);
    expect(await load.verdict()).toEqual([]);
    world.measure('load', load.summary);
  },
);

/** Returns the machine that runs the newest operator pod. */
async function machineOfOperator({ objects }: World): Promise<string> {
  const pods = await objects.list(kinds.pods, 'shortlink-system', 'app.kubernetes.io/instance=shortlink-operator');
  const [newest] = pods.toSorted((a, b) => createdAt(b.metadata) - createdAt(a.metadata));
  return newest?.spec.nodeName ?? '';
}

function createdAt({ creationTimestamp = '' }: { readonly creationTimestamp?: string | undefined }): number {
  return Date.parse(creationTimestamp);
}
