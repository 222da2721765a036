// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { newestLevel } from '@shortlink/common/levels.ts';
import { describe, expect, it, vi } from 'vitest';
import { maxEvents } from '../../core/cluster/cluster-event.ts';
import { encodeJson } from '../../core/cluster/map-codec.ts';
import type { MetaCommand } from '../../core/cluster/meta-commands.ts';
import { nodeInfo } from '../../core/cluster/testing/maps.ts';
import type { ForwardStatus } from '../../ports/peers.ts';
import type { Engine } from '../engine.ts';
import { RingFleet } from '../testing/ring-fleet.ts';

// Applying these commands cannot check them, because stored entries keep their effects. The leader therefore has to
// reject outdated commands before they enter the log (P-I14).

const timings = ['already applied', 'logged but uncommitted', 'queued in the same bundle'] as const;
type Timing = (typeof timings)[number];

/**
 * Sends two commands to the leader, and returns the response to the second command. `timing` sets the stage that the
 * first command has reached when the second command arrives.
 */
async function race(
  fleet: RingFleet,
  timing: Timing,
  first: MetaCommand,
  second: MetaCommand,
): Promise<ForwardStatus | undefined> {
  const { cluster, leader } = fleet;
  const responses = new Map<MetaCommand, ForwardStatus>();
  const submit = (command: MetaCommand): void =>
    leader.submit(
      { kind: 'write', shard: metaShardId, payload: encodeJson([command]), timeoutMs: 20_000 },
      (status) => void responses.set(command, status),
    );
  if (timing === 'logged but uncommitted') cluster.network.cut(leader.nodeId);
  submit(first);
  if (timing !== 'queued in the same bundle') await cluster.pass(10);
  expect(responses.has(first)).toBe(timing === 'already applied');
  submit(second);
  await cluster.pass(10);
  cluster.network.heal(leader.nodeId);
  await cluster.until('both responses', () => responses.size === 2);
  expect(responses.get(first)).toBe('ok');
  return responses.get(second);
}

function rejectionAt(timing: Timing): ForwardStatus {
  return timing === 'logged but uncommitted' ? 'unavailable' : 'refused';
}

function stateOf({ map }: RingFleet, nodeId: string): string | undefined {
  return map.nodes.find(({ id }) => id === nodeId)?.state;
}

/** Starts a cluster. Returns the cluster and a node that has no replicas. */
async function withIdleNode(): Promise<{ fleet: RingFleet; idle: Engine }> {
  const fleet = await RingFleet.of(4);
  const idle = fleet.living.find(({ replicas }) => replicas.byShard.size === 0);
  return { fleet, idle: defined(idle, 'node without replicas') };
}

describe('a node whose name was taken over by a replacement', () => {
  const successorOf = ({ self }: Engine): MetaCommand => ({
    type: 'putNode',
    node: { ...nodeInfo('new'), name: self.current.name },
    supportedLevel: newestLevel,
  });

  it('can come back with a different address without causing the replacement to be drained', async () => {
    const fleet = await RingFleet.of(3);
    const old = fleet.other;
    await fleet.kill(old);
    await fleet.propose(successorOf(old));
    fleet.cluster.start(fleet.index(old), { addresses: nodeInfo('elsewhere').addresses });
    await fleet.cluster.run(30);
    expect([stateOf(fleet, old.nodeId), stateOf(fleet, 'new')]).toEqual(['draining', 'active']);
  });

  it.each(timings)(
    "cannot update its entry in the cluster map if the replacement's join command is %s",
    async (timing) => {
      const fleet = await RingFleet.of(3);
      const old = fleet.other;
      const update: MetaCommand = { type: 'putNode', node: { ...old.self.current, weight: 50 } };
      expect(await race(fleet, timing, successorOf(old), update)).toBe(rejectionAt(timing));
      expect(stateOf(fleet, 'new')).toBe('active');
    },
  );

  it("does not block updates to the replacement's entry in the cluster map", async () => {
    const fleet = await RingFleet.of(3);
    const old = fleet.other;
    const update: MetaCommand = { type: 'putNode', node: { ...nodeInfo('new', 'b'), name: old.self.current.name } };
    expect(await race(fleet, 'already applied', successorOf(old), update)).toBe('ok');
  });
});

describe('a node that was removed', () => {
  async function remove(fleet: RingFleet, { nodeId }: Engine): Promise<void> {
    await fleet.propose({ type: 'setNodeState', nodeId, state: 'draining' });
    await fleet.cluster.until('the removal', () => stateOf(fleet, nodeId) === undefined);
  }

  const other: MetaCommand = { type: 'takeOperatorEpoch' };

  it('is not re-added by its own delayed update, even if the removal event has been discarded', async () => {
    const { fleet, idle } = await withIdleNode();
    const propose = vi.spyOn(idle.member.driver, 'propose').mockResolvedValue(undefined);
    idle.self.useZone('b');
    await fleet.cluster.until('an update', () => propose.mock.calls.length > 0);
    const update = defined<MetaCommand>(propose.mock.calls[0]?.[0], 'update');
    await remove(fleet, idle);
    for (let i = 0; i < maxEvents; i++) void fleet.leader.member.driver.propose(other);
    await fleet.cluster.until('the removal event is discarded', () => !fleet.kinds().includes('nodeRemoved'));
    expect(await race(fleet, 'already applied', other, update)).toBe('refused');
    expect(stateOf(fleet, idle.nodeId)).toBeUndefined();
  });

  it.each(timings)('is not re-added by an update if the removal command is %s', async (timing) => {
    const { fleet, idle } = await withIdleNode();
    const { nodeId } = idle;
    await fleet.propose({ type: 'setNodeState', nodeId, state: 'draining' });
    const update: MetaCommand = { type: 'putNode', node: { ...idle.self.current, weight: 50 }, isUpdate: true };
    expect(await race(fleet, timing, { type: 'removeNode', nodeId }, update)).toBe(rejectionAt(timing));
    expect(stateOf(fleet, nodeId)).toBeUndefined();
  });

  it('can be admitted again', async () => {
    const { fleet, idle } = await withIdleNode();
    await remove(fleet, idle);
    const admitted: MetaCommand = { type: 'putNode', node: idle.self.current, supportedLevel: newestLevel };
    expect(await race(fleet, 'already applied', other, admitted)).toBe('ok');
    expect(stateOf(fleet, idle.nodeId)).toBe('active');
  });
});

describe.each(['an administrator', 'an operator'])('a node whose drain is canceled by %s', (who) => {
  const keep = (nodeId: string): MetaCommand =>
    who === 'an operator'
      ? { type: 'order', operatorEpoch: 0, order: { type: 'keep', nodeId } }
      : { type: 'setNodeState', nodeId, state: 'active' };

  it.each(timings)('is not removed by an outdated removal command when the cancellation is %s', async (timing) => {
    const { fleet, idle } = await withIdleNode();
    const { nodeId } = idle;
    await fleet.propose({ type: 'setNodeState', nodeId, state: 'draining' });
    expect(await race(fleet, timing, keep(nodeId), { type: 'removeNode', nodeId })).toBe(rejectionAt(timing));
    expect(stateOf(fleet, nodeId)).toBe('active');
  });
});
