// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { isReady } from '../../../world/objects.ts';
import { scenario } from '../../../world/scenario.ts';
import { clusterName } from '../../../world/world.ts';

scenario(
  'kubectl wait returns only after a rolling restart has replaced the last pod, and no request fails',
  { limitMs: 420_000, isExclusive: true },
  async (world) => {
    const { namespace, provider } = world;
    const cluster = await world.cluster();
    const before = await cluster.podUids();
    await using load = await world.load(cluster);
    await world.timed('restart of three pods', async () => {
      await provider.kubectl('shortlink', 'restart', '-n', namespace);
      const condition = '--for=condition=Upgrading=false';
      await provider.kubectl('-n', namespace, 'wait', `slc/${clusterName}`, condition, '--timeout=5m');
    });
    const pods = await cluster.pods();
    expect(pods.map((pod) => [pod.metadata.name, isReady(pod)])).toEqual(
      [...before.keys()].map((name) => [name, true]),
    );
    for (const { metadata } of pods) expect(metadata.uid).not.toBe(before.get(metadata.name));
    await cluster.untilConverged(120_000);
    expect(await load.verdict()).toEqual([]);
    expect(load.failures).toEqual([]);
  },
);
