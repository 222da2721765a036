// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { RingFleet } from '../../engine/testing/ring-fleet.ts';
import { PartitionDetector } from './partition-detector.ts';

async function followers() {
  const fleet = await RingFleet.of(3);
  const own = fleet.other;
  const peer = defined(
    fleet.living.find((one) => one !== own && one !== fleet.leader),
    'the second follower',
  );
  const detector = new PartitionDetector(own, { name: 'own', downAfterMs: 3000 });
  const sampleFor = async (durationMs: number) => {
    const endMs = own.deps.clock.monotonicMs() + durationMs;
    const messages = new Set<string>();
    while (own.deps.clock.monotonicMs() < endMs) {
      await fleet.cluster.run(5);
      for (const { message } of detector.sample()) messages.add(message);
    }
    return [...messages];
  };
  return { fleet, own, peer, sampleFor };
}

it('reports a lasting disconnection from a running node, until that node is DOWN', async () => {
  const { fleet, own, peer, sampleFor } = await followers();
  fleet.cluster.network.cutPair(own.nodeId, peer.nodeId);
  expect(await sampleFor(10_000)).toEqual([]);
  expect(await sampleFor(15_000)).toEqual([`node own cannot reach ${fleet.node(peer)?.name}`]);
  await fleet.kill(peer);
  await sampleFor(10_000);
  expect(await sampleFor(1000)).toEqual([]);
});

it.each([1, 2])('does not mistake %i stopped nodes for a partition', async (count) => {
  const { fleet, peer, sampleFor } = await followers();
  for (const node of [fleet.leader, peer].slice(0, count)) await fleet.kill(node);
  expect(await sampleFor(25_000)).toEqual([]);
});
