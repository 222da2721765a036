// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { FakeGroups } from '../../core/cluster/testing/fake-groups.ts';
import { formed } from '../../core/cluster/testing/maps.ts';
import { TransferPauses } from './transfer-pauses.ts';

/**
 * Offers leadership to a replica repeatedly, each time as soon as the previous transfer pause ends. Returns the pause
 * lengths in seconds.
 */
function pausesOf(replica: number, count: number): number[] {
  const groups = new FakeGroups(formed({ nodes: 3, shards: 1 }));
  const pauses = new TransferPauses();
  let nowMs = 0;
  return Array.from({ length: count }, () => {
    const beginMs = nowMs;
    pauses.offered(replica, nowMs);
    while (pauses.pausedReplicas(groups.map, groups.observe(), nowMs).has(replica)) nowMs += 1_000;
    return (nowMs - beginMs) / 1_000;
  });
}

it('doubles the pause after each failed leadership transfer to a replica, up to ten minutes (P-I17)', () => {
  expect(pausesOf(2, 9)).toEqual([5, 10, 20, 40, 80, 160, 320, 600, 600]);
});

it.each([
  ['is the leader when the pause ends', 1],
  ['is not in the cluster map', 99],
])('resets the transfer pause of a replica that %s', (_name, replica) => {
  expect(pausesOf(replica, 3)).toEqual([5, 5, 5]);
});
