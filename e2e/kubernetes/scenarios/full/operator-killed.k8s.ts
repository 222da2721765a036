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
  { limitMs: 1_200_000, isExclusive: true },
  async (world) => {
    const cluster = await world.cluster();
    const ids = await cluster.nodeIds();
    await using load = await world.load(cluster);
    const killedAfter = new Set<string>();
    for (const change of [{ replicas: 4 }, { image: world.provider.images.next }, { replicas: 3 }])
      await killAfterEachStep(world, cluster, { change, killedAfter });
    await load.waitForProgress();
    world.measure('killed after', [...killedAfter].join(', '));
    // These steps always occur in a scale-down or an upgrade. Other steps may finish so quickly that the test does not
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
  /** The event reasons of the steps after which the operator has already been killed. */
  readonly killedAfter: Set<string>;
}

/**
 * Applies a change and waits until the cluster matches its spec. While waiting, it kills the operator after the first
 * step of each kind.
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
      // Do not read the events again after the kill. If another step completes during the kill, its event must still
      // count as new, so that it triggers the next kill.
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
