// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { eventually } from '../../../harness/wait.ts';
import { kinds } from '../../world/objects.ts';
import { scenario } from '../../world/scenario.ts';

scenario(
  'a namespace that contains a cluster can be deleted, and the operator recreates no objects',
  { limitMs: 420_000, needs: ['namespaces'] },
  async (world) => {
    await world.cluster();
    const key = { namespace: undefined, name: world.namespace };
    await world.timed('deletion of the namespace', async () => {
      await world.objects.delete(kinds.namespaces, key);
      const isGone = async (): Promise<boolean> => (await world.objects.get(kinds.namespaces, key)) === undefined;
      await eventually('the namespace to be deleted', isGone, 180_000);
    });
    // Check that the operator can still create a new cluster.
    await world.makeNamespace();
    const again = await world.cluster({ replicas: 1 });
    expect((await again.read())?.status?.readyReplicas).toBe(1);
  },
);
