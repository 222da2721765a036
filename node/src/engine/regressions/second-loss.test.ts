// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { describe, expect, it } from 'vitest';
import { RingFleet, outTicks } from '../testing/ring-fleet.ts';

describe('a permanently lost node', () => {
  it.each([1, 2, 3, 4, 5, 6])(
    'stays OUT if the meta group leader fails too, and the next leader restores full replication (seed %i)',
    async (seed) => {
      const fleet = await RingFleet.of(5, { initialShards: 3 }, seed);
      const victim = fleet.other;
      await fleet.kill(victim);
      await fleet.cluster.until('the node is marked OUT', () => fleet.node(victim)?.isOut === true, outTicks);
      await fleet.cluster.until('the first repair', () => fleet.isFullyReplicated(3), 400);
      await fleet.kill(fleet.leader);
      await fleet.cluster.until('a second repair', () => fleet.isFullyReplicated(3), 400);
      expect(fleet.kinds()).not.toContain('nodeBack');
    },
  );
});
