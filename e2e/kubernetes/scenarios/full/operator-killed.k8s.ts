// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import type { KubeObject } from '../../../../operator/src/ports/kube-api.ts';
import { eventually } from '../../../harness/wait.ts';
import { kinds } from '../../world/objects.ts';
import { scenario } from '../../world/scenario.ts';
import { isConverged } from '../../world/tested-cluster.ts';
import type { Fields, TestedCluster } from '../../world/tested-cluster.ts';
import type { World } from '../../world/world.ts';

const convergenceTimeoutMs = 420_000;

scenario(
  'scaling and upgrades complete even if the operator is killed between the steps of its plan',
  { limitMs: 1_200_000 },
  async (world) => {
    const cluster = await world.cluster();
    const ids = await cluster.nodeIds();
    await using load = await world.load(cluster);
    const killedAfter = new Set<string>();
    for (const change of [{ replicas: 4 }, { image: world.provider.images.next }, { replicas: 3 }])
      await killAfterEachStep(world, cluster, { change, killedAfter });
    await load.waitForProgress();
    world.measure('killed after', [...killedAfter].join(', '));
    // Scale-downs and upgrades always need these steps. Other steps may finish so quickly that the test does not
    // observe them.
    expect([...killedAfter]).toEqual(expect.arrayContaining(['SetReplicas', 'DeletePod', 'RemoveNode']));
    expect(await cluster.nodeIds()).toEqual(ids);
    expect(await load.verdict()).toEqual([]);
    expect(load.failures).toEqual([]);
    world.measure('load', load.summary);
  },
);

interface KillOptions {
  readonly change: Fields;
  /** The steps that have already triggered a kill of the operator, identified by their event reasons. */
  readonly killedAfter: Set<string>;
}

/**
 * Applies a change and waits until the cluster matches its spec. Meanwhile, whenever the operator completes a new kind
 * of step, this function kills the operator.
 */
async function killAfterEachStep(
  world: World,
  cluster: TestedCluster,
  { change, killedAfter }: KillOptions,
): Promise<void> {
  let known = new Set((await stepEvents(world)).map(({ name }) => name));
  await cluster.apply(change);
  await eventually(
    'the cluster to match its spec',
    async () => {
      const seen = await cluster.read();
      if (seen !== undefined && isConverged(seen)) return true;
      const events = await stepEvents(world);
      const step = events.find(({ name, reason }) => !known.has(name) && !killedAfter.has(reason));
      if (step === undefined) return false;
      killedAfter.add(step.reason);
      // Mark an event as known only if it was read before the kill. If another step completes during the kill, that
      // step then triggers its own kill.
      known = new Set(events.map(({ name }) => name));
      await world.provider.operator.kill();
      return false;
    },
    convergenceTimeoutMs,
  );
}

/** Returns the events that record completed operator steps. */
async function stepEvents({ objects, namespace }: World) {
  const events = (await objects.list(kinds.events, namespace)) as readonly (KubeObject & {
    readonly reason?: string;
    readonly type?: string;
    readonly reportingController?: string;
  })[];
  return events
    .filter(({ reportingController, type }) => reportingController === 'shortlink.dev/operator' && type === 'Normal')
    .map(({ metadata, reason = '' }) => ({ name: metadata.name, reason }));
}
