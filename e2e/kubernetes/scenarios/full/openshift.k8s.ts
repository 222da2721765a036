// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { firstId, openShiftRule } from '../../../../operator/testing/neighbours/openshift-rule.ts';
import { scenario } from '../../world/scenario.ts';
import { condition } from '../../world/tested-cluster.ts';
import type { World } from '../../world/world.ts';

const violation = 'must be in the ranges';

/** Returns the result of a dry run of a pod that satisfies every rule except OpenShift's. */
async function tryPod({ provider, namespace }: World): Promise<string> {
  const securityContext = {
    runAsUser: 1,
    runAsNonRoot: true,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ['ALL'] },
    seccompProfile: { type: 'RuntimeDefault' },
  };
  const overrides = JSON.stringify({ spec: { containers: [{ name: 'tried', image: 'none', securityContext }] } });
  const flags = ['-n', namespace, '--image=none', '--dry-run=server', `--overrides=${overrides}`];
  return provider.kubectl('run', 'tried', ...flags).catch(String);
}

scenario(
  'if OpenShift rejects the default user ID, the status reports it, and setting spec.userIDs lets the pods start',
  { limitMs: 600_000 },
  async (world) => {
    const rule = openShiftRule(world.namespace);
    for (const [resource, object] of rule) await world.objects.apply(resource, object);
    try {
      // A new policy takes a moment to become effective.
      await expect.poll(async () => tryPod(world), { timeout: 60_000, interval: 500 }).toContain(violation);
      const cluster = await world.createWithoutWaiting({ replicas: 1 });
      await cluster.until(
        'the status to report the user ID violation',
        (seen) => condition(seen, 'Degraded')?.message?.includes(violation) === true,
        120_000,
      );
      // If a pod specifies no IDs, OpenShift assigns these values. The process runs in the root group.
      const securityContext = { runAsUser: firstId, runAsGroup: 0, fsGroup: firstId };
      await cluster.apply({ userIDs: 'Namespace', podTemplate: { spec: { securityContext } } });
      await world.timed('startup after spec.userIDs is set', async () => cluster.untilConverged(300_000));
      await using load = await world.load(cluster);
      await load.waitForProgress();
      expect(await load.verdict()).toEqual([]);
      expect(load.failures).toEqual([]);
    } finally {
      for (const [resource, { metadata }] of rule)
        await world.objects.delete(resource, { namespace: undefined, name: metadata.name });
    }
  },
);
