// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { kinds } from '../../world/objects.ts';
import { scenario } from '../../world/scenario.ts';
import { condition } from '../../world/tested-cluster.ts';

const limitMs = 300_000;

scenario(
  'a rejected pod exceeds the progress deadline, and a mistyped object store stops at one pod',
  { limitMs: 900_000 },
  async (world) => {
    const cluster = await world.cluster({ progressDeadline: '1m' });
    const { spec } = await world.objectStoreSpec();
    const before = await cluster.podUids();
    const untilStalled = async (reason: string) =>
      cluster.until(reason, (seen) => condition(seen, 'Stalled')?.reason === reason, limitMs);
    await using load = await world.load(cluster);

    await cluster.apply({ serviceAccount: { name: 'missing' } });
    await untilStalled('ProgressDeadlineExceeded');
    expect((await cluster.read())?.status?.summary).toMatch(/^Stalled: pod links-\d rejected$/);
    expect((await cluster.condition('Blocked'))?.message).toContain('serviceaccount "missing" not found');

    const objectStore = { ...spec, url: 's3://typo/links' };
    await cluster.apply({ serviceAccount: undefined, progressDeadline: undefined, objectStore });
    await untilStalled('ObjectStoreFailed');
    const unchanged = [...(await cluster.podUids())].filter(([name, uid]) => before.get(name) === uid);
    expect(unchanged).toHaveLength(2);

    await cluster.apply({ objectStore: spec });
    await cluster.until('the store to be used', ({ status }) => status?.objectStore?.used === true, limitMs);
    await cluster.untilConverged(limitMs);
    expect(await load.verdict()).toEqual([]);
    world.measure('load', load.summary);

    const events = await world.objects.list(kinds.events, world.namespace);
    const reasons = ['RolloutBlocked', 'RolloutStalled', 'TransferLeadership', 'DeletePod', 'ReleaseNode'];
    for (const reason of reasons) expect(events).toContainEqual(expect.objectContaining({ reason }));
  },
);
