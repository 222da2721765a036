// SPDX-License-Identifier: Apache-2.0
import { isDeepStrictEqual } from 'node:util';
import { expect } from 'vitest';
import { staysTrueFor } from '../../../harness/wait.ts';
import { scenario } from '../../world/scenario.ts';
import type { TestedCluster } from '../../world/tested-cluster.ts';
import type { World } from '../../world/world.ts';

const minuteMs = 60_000;
const soakMs = Number(process.env['E2E_SOAK_MINUTES'] ?? 120) * minuteMs;
const convergenceTimeoutMs = 10 * minuteMs;
const outageMs = 30_000;

type Event = (world: World, cluster: TestedCluster) => Promise<void>;

/** The lifecycle events. The test applies them to the cluster one at a time, in random order. */
const events: Readonly<Record<string, Event>> = {
  'a pod is killed': async (_world, cluster) => cluster.deletePod(Math.floor(Math.random() * 3), 0),
  'a pod shuts down gracefully': async (_world, cluster) => cluster.deletePod(Math.floor(Math.random() * 3)),
  'the nodes are updated to the next image': async (world, cluster) =>
    cluster.apply({ image: world.provider.images.next }),
  'the nodes are rolled back to the first image': async (world, cluster) =>
    cluster.apply({ image: world.provider.images.node }),
  'the cluster is scaled to five nodes': async (_world, cluster) => cluster.apply({ replicas: 5 }),
  'the cluster is scaled to three nodes': async (_world, cluster) => cluster.apply({ replicas: 3 }),
  'an upload is requested': async (_world, cluster) => cluster.requestUpload(),
  'the operator is killed': async (world) => world.provider.operator.kill(),
  'the operator is temporarily down': async ({ provider: { operator } }, cluster) => {
    const uids = await cluster.podUids();
    await operator.stop();
    await staysTrueFor(outageMs, 'no pod is replaced', async () => isDeepStrictEqual(await cluster.podUids(), uids));
    await operator.start();
  },
};

scenario(
  'a cluster survives hours of random lifecycle events, and requests fail only when a pod is killed',
  { limitMs: soakMs + 2 * convergenceTimeoutMs, needs: ['objectStore'], isExclusive: true },
  async (world) => {
    const { spec } = await world.objectStoreSpec();
    const cluster = await world.cluster({ objectStore: spec });
    await using load = await world.load(cluster, { pauseMs: 40 });
    const untilMs = performance.now() + soakMs;
    let happened = 0;
    while (performance.now() < untilMs) {
      const [name, event] = Object.entries(events)[Math.floor(Math.random() * Object.keys(events).length)] ?? [];
      const failures = load.failures.length;
      await event?.(world, cluster);
      await cluster.untilConverged(convergenceTimeoutMs);
      await load.waitForProgress();
      // In-flight requests may fail only when a pod is killed.
      if (name !== 'a pod is killed')
        expect({ name, failures: load.failures.slice(failures) }).toEqual({ name, failures: [] });
      happened++;
    }
    world.measure('events', happened);
    world.measure('load', load.summary);
    expect(await load.verdict()).toEqual([]);
  },
);
