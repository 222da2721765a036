// SPDX-License-Identifier: Apache-2.0
import { randomBytes } from 'node:crypto';
import { expect } from 'vitest';
import { connect } from '../../../../client/src/index.ts';
import { waitingForAnnotation } from '../../../../operator/src/desired/names.ts';
import { eventually } from '../../../harness/wait.ts';
import { asTarget } from '../../contract/provider.ts';
import { cordon, tryEvict } from '../../world/drains.ts';
import { Load } from '../../world/load.ts';
import { kinds } from '../../world/objects.ts';
import { scenario } from '../../world/scenario.ts';

scenario(
  'a drain waits until a replaced volume has been filled, but not for a pod that cannot start',
  { limitMs: 900_000, isExclusive: true },
  async (world) => {
    const { namespace, objects } = world;
    const cluster = await world.cluster({ limits: { snapshotBandwidth: '64Ki' } });
    const exposed = await world.expose(cluster);
    const token = await cluster.token();
    await storeMinuteOfSnapshot(exposed.api, token);
    await using load = await Load.start(asTarget(exposed, token), { pauseMs: 500 });
    const uids = await cluster.podUids();
    await objects.delete(kinds.claims, { namespace, name: 'data-links-1' });
    await cluster.deletePod(1, 0);
    await cluster.untilPodIsBack(1, uids.get('links-1'), 180_000);

    expect(await tryEvict(world, 'links-2')).toBe(false);
    const budget = await objects.get(kinds.budgets, { namespace, name: 'links' });
    expect(budget?.metadata.annotations).toHaveProperty([waitingForAnnotation]);

    const machines = (await objects.list(kinds.machines)).map(({ metadata }) => metadata.name);
    try {
      // Neither the fourth pod nor the evicted one can be scheduled, so writes succeed only if links-1 is a voter.
      for (const machine of machines) await cordon(world, machine, true);
      await cluster.apply({ replicas: 4 });
      await eventually('the fourth pod', async () => (await cluster.pod(3)) !== undefined, 180_000);
      await world.timed('wait for the eviction', async () =>
        eventually('the eviction', async () => tryEvict(world, 'links-2'), 300_000),
      );
      // Requests may have failed when links-1 was killed, but none may fail because of the eviction.
      const earlierFailures = load.failures;
      expect(await tryEvict(world, 'links-0')).toBe(false);
      const hasStopped = async () => (await cluster.pod(2))?.metadata.uid !== uids.get('links-2');
      await eventually('the evicted pod to stop', hasStopped, 120_000);
      await load.waitForProgress();
      expect(await tryEvict(world, 'links-0')).toBe(false);
      expect(await tryEvict(world, 'links-3')).toBe(true);
      expect(await load.verdict()).toEqual([]);
      world.measure('load', load.summary);
      expect(load.failures).toEqual(earlierFailures);
    } finally {
      for (const machine of machines) await cordon(world, machine, false);
    }
  },
);

/** Stores 4 MiB of incompressible values in one shard. */
async function storeMinuteOfSnapshot(address: string, token: string): Promise<void> {
  const { api } = connect({ nodes: [address], token, timeoutMs: 60_000 });
  for (let i = 0; i < 128; i++)
    await api.putKey({ key: `ballast/${i}`, body: { valueBase64: randomBytes(32 * 1024).toString('base64') } });
}
