// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { metaShardId } from '@shortlink/common/ids.ts';
import { describe, expect, it, vi } from 'vitest';
import type { MetaCommand } from '../core/cluster/meta-commands.ts';
import type { AdminRequest, AdminResponse } from '../ports/admin.ts';
import type { Engine } from './engine.ts';
import { create, read, write } from './testing/engine-client.ts';
import { RingFleet, outTicks } from './testing/ring-fleet.ts';
import { encodeChunkCopyRange } from './wire/chunk-copy-range-codec.ts';

describe('when a node is lost', () => {
  it('a five-node cluster repairs itself without an operator, and does so again after a second loss', async () => {
    const fleet = await RingFleet.of(5, { initialShards: 3 });
    const { cluster } = fleet;
    for (let round = 0; round < 2; round++) {
      await write(cluster, fleet.leader, create(`0kept${round}`, `https://kept.example/${round}`));
      const victim = round === 0 ? fleet.leader : fleet.other;
      await fleet.kill(victim);
      await cluster.until(
        'the node is marked OUT',
        () => fleet.view !== undefined && fleet.node(victim)?.isOut === true,
        outTicks,
      );
      await cluster.until('repair', () => fleet.isFullyReplicated(3), 400);
      expect(fleet.map.nodes).toHaveLength(5);
      for (const engine of fleet.living)
        for (let i = 0; i <= round; i++) expect((await read(cluster, engine, `0kept${i}`)).kind).toBe('link');
    }
    expect(fleet.map.ringEpoch).toBe(3);
  });

  it('nothing changes if the node returns before it is marked OUT', async () => {
    const fleet = await RingFleet.of(3);
    const { cluster } = fleet;
    for (const until of ['SUSPECT', 'DOWN']) {
      const victim = fleet.other;
      cluster.network.cut(victim.nodeId);
      await cluster.until(until, () => fleet.stateOf(victim) === until, outTicks);
      cluster.network.heal(victim.nodeId);
      await cluster.until('the node is marked ALIVE', () => fleet.stateOf(victim) === 'ALIVE', outTicks);
    }
    await cluster.run(100);
    expect(fleet.map.ringEpoch).toBe(1);
    expect(fleet.kinds().filter((kind) => /node|replica/.test(kind))).toEqual([]);
  });

  it('its replicas are recreated elsewhere; if the node returns, it keeps its ID but destroys its old replicas', async () => {
    const fleet = await RingFleet.of(4);
    const { cluster } = fleet;
    const victim = fleet.living.find((e) => e !== fleet.leader && e.host.replicasByShard.has(1)) ?? fleet.other;
    const before = victim.host.replicasByShard.get(1)?.key.replicaId ?? 0;
    const index = fleet.index(victim);
    await fleet.kill(victim);
    await cluster.until('repair', () => fleet.node(victim)?.isOut === true && fleet.isFullyReplicated(3), 600);
    await write(cluster, fleet.leader, create('meanwhile', 'https://a.example/'));
    const again = cluster.start(index);
    expect(again.nodeId).toBe(victim.nodeId);
    await cluster.until('the node rejoins', () => fleet.node(again)?.isOut === false, outTicks);
    await cluster.until(
      'the old replica is removed',
      () => again.host.replicasByShard.get(1)?.key.replicaId !== before,
    );
    expect((await read(cluster, again, 'meanwhile')).kind).toBe('link');
    await cluster.run(50);
    expect(again.host.replicasByShard.get(1)?.key.replicaId ?? before + 1).toBeGreaterThan(before);
    expect(fleet.kinds()).toEqual(expect.arrayContaining(['nodeOut', 'nodeBack']));
  });

  it('a three-node cluster keeps all of its voters, and the node catches up after it returns', async () => {
    const fleet = await RingFleet.of(3);
    const { cluster } = fleet;
    const victim = fleet.other;
    const index = fleet.index(victim);
    await fleet.kill(victim);
    await cluster.until('the node is marked OUT', () => fleet.node(victim)?.isOut === true, outTicks);
    await cluster.run(50);
    expect(fleet.map.shards[0]?.replicas).toHaveLength(3);
    await write(cluster, fleet.leader, create('two', 'https://two.example/'));
    const again = cluster.start(index);
    await cluster.until('the node rejoins', () => fleet.node(again)?.isOut === false, outTicks);
    const applied = (e: Engine): number => e.host.replicasByShard.get(1)?.machine.appliedIndex ?? 0;
    await cluster.until('the node catches up', () => applied(again) > 1 && applied(again) === applied(fleet.leader));
    expect(fleet.kinds()).not.toContain('replicaAdded');
  });

  it('a three-node cluster repairs itself once a new node joins', async () => {
    const fleet = await RingFleet.of(3);
    const { cluster } = fleet;
    const victim = fleet.other;
    await fleet.kill(victim);
    await cluster.until('the node is marked OUT', () => fleet.node(victim)?.isOut === true, outTicks);
    const fresh = cluster.start(3);
    await cluster.until('repair', () => fresh.volume.map !== undefined && fleet.isFullyReplicated(3), 600);
    expect(fresh.host.replicasByShard.has(metaShardId)).toBe(true);
  });
});

describe('the limit on automatic repair (the brake)', () => {
  it('suspends repair while too many nodes are DOWN, until an admin command marks one of them OUT', async () => {
    const fleet = await RingFleet.of(5);
    const { cluster } = fleet;
    // Picks nodes without replicas, so that no group loses its quorum.
    const idle = fleet.living.filter((engine) => engine.host.replicasByShard.size === 0);
    expect(idle).toHaveLength(2);
    const [first, second] = idle;
    if (first === undefined || second === undefined) return;
    await fleet.kill(first);
    await fleet.kill(second);
    await cluster.until(
      'a transition to DOWN',
      () => fleet.stateOf(first) === 'DOWN' && fleet.stateOf(second) === 'DOWN',
    );
    await cluster.run(200);
    expect(fleet.view?.liveness.brake).toContain('2 of 5 nodes are DOWN');
    expect(fleet.map.ringEpoch).toBe(1);
    const markOut: MetaCommand = { type: 'order', operatorEpoch: 0, order: { type: 'hasten', nodeId: first.nodeId } };
    expect((await fleet.propose(markOut)).ok).toBe(true);
    await cluster.until('the second node is marked OUT', () => fleet.node(second)?.isOut === true, outTicks);
    expect(fleet.view?.liveness.brake).toBeUndefined();
  });

  it.each(['a', 'b'])(
    'permits repair if two of the five nodes fail because they both run on machine %s',
    async (lost) => {
      const fleet = await RingFleet.of(5, { initialShards: 3 });
      const { cluster } = fleet;
      await write(cluster, fleet.leader, create('0kept', 'https://kept.example/'));
      for (const [i, machine] of ['a', 'a', 'b', 'b', 'c'].entries()) {
        await cluster.stop(i);
        const restarted = cluster.start(i, { machine });
        await cluster.until(
          'the cluster map shows the machine name',
          () => fleet.node(restarted)?.machine === machine,
          outTicks,
        );
      }
      const machineOf = (nodeId: string) => fleet.map.nodes.find(({ id }) => id === nodeId)?.machine;
      const isSpread = (): boolean =>
        [fleet.map.meta, ...fleet.map.shards.map(({ replicas }) => replicas)].every(
          (replicas) => new Set(replicas.map(({ nodeId }) => machineOf(nodeId))).size === 3,
        );
      await cluster.until('one voter on each machine', () => isSpread() && fleet.isFullyReplicated(3), 2000);

      for (const engine of fleet.living.filter(({ nodeId }) => machineOf(nodeId) === lost)) await fleet.kill(engine);
      await cluster.until('repair', () => fleet.isFullyReplicated(3), 1000);
      for (const engine of fleet.living) expect((await read(cluster, engine, '0kept')).kind).toBe('link');
    },
  );

  it('keeps a partitioned leader from marking the other nodes OUT', async () => {
    const fleet = await RingFleet.of(3);
    const { cluster } = fleet;
    const alone = fleet.leader;
    cluster.network.cut(alone.nodeId);
    await cluster.until('another leader', () => fleet.living.some((e) => e !== alone && e.ring.view() !== undefined));
    await cluster.until('the node is marked OUT', () => fleet.node(alone)?.isOut === true, outTicks);
    cluster.network.heal(alone.nodeId);
    await cluster.until('the node rejoins', () => fleet.node(alone)?.isOut === false, outTicks);
    expect(fleet.kinds().filter((kind) => kind === 'nodeOut')).toHaveLength(1);
  });
});

describe('a new leader of the meta group', () => {
  it('restarts the timeout after which a node is marked OUT', async () => {
    const fleet = await RingFleet.of(5);
    const { cluster } = fleet;
    const victim =
      fleet.living.find((engine) => engine.host.replicasByShard.size === 0) ?? expect.fail('every node has a replica');
    await fleet.kill(victim);
    await cluster.run(45);
    expect(fleet.stateOf(victim)).toBe('DOWN');
    const before = fleet.leader;
    const successor = fleet.map.meta.find(({ nodeId }) => nodeId !== before.nodeId);
    before.host.replicasByShard.get(metaShardId)?.raw.transferLeader(successor?.id ?? 0);
    await cluster.until('the transfer', () => before.ring.view() === undefined && fleet.view !== undefined, 20);
    expect(fleet.stateOf(victim)).toBe('ALIVE');
    // Only decisions start afresh. The report includes the silence before the transfer.
    const reported = fleet.leader.ring.report()?.nodes.filter(({ state }) => state !== 'ALIVE');
    expect(reported).toMatchObject([{ id: victim.nodeId, state: 'DOWN' }]);
    await cluster.run(40);
    expect(fleet.node(victim)?.isOut).toBe(false);
    await cluster.until('the node is marked OUT', () => fleet.node(victim)?.isOut === true, outTicks);
  });
});

describe('an operator', () => {
  it('can place a hold on a restarting node, which prevents it from being marked OUT until the hold expires', async () => {
    const fleet = await RingFleet.of(4);
    const { cluster } = fleet;
    const victim = fleet.other;
    const command = { type: 'hold', nodeId: victim.nodeId, durationMs: 30_000 } as const;
    const taken = await fleet.propose({ type: 'takeOperatorEpoch' });
    expect(taken).toMatchObject({ ok: true, operatorEpoch: 1 });
    expect((await fleet.propose({ type: 'order', operatorEpoch: 0, order: command })).ok).toBe(false);
    expect((await fleet.propose({ type: 'order', operatorEpoch: 1, order: command })).ok).toBe(true);
    await fleet.kill(victim);
    await cluster.run(200);
    expect(fleet.stateOf(victim)).toBe('DOWN');
    await cluster.until('the end of the hold', () => fleet.node(victim)?.isOut === true, outTicks);
  });
});

describe('a node that restarts with a different weight or zone', () => {
  it('reports the new values to the cluster, which updates the ring', async () => {
    const fleet = await RingFleet.of(3);
    const { cluster } = fleet;
    const node = fleet.other;
    const index = fleet.index(node);
    await fleet.kill(node);
    const again = cluster.start(index, { weight: 300, zone: 'b' });
    await cluster.until('the ring update', () => fleet.map.ringEpoch === 2, outTicks);
    expect(fleet.node(again)).toMatchObject({ weight: 300, zone: 'b', isOut: false });
    expect(fleet.kinds()).toEqual(['formed', 'levelRaised', 'nodeChanged']);
  });
});

describe('any node', () => {
  async function sendAdmin(fleet: RingFleet, through: Engine, request: AdminRequest): Promise<AdminResponse> {
    let response: AdminResponse | undefined;
    through.admin(request, (result) => (response = result));
    await fleet.cluster.until('a response', () => response !== undefined);
    return response ?? expect.fail('no response');
  }

  it('forwards admin commands and requests for the ring report to the meta group leader', async () => {
    const fleet = await RingFleet.of(4);
    const { cluster } = fleet;
    const through = fleet.other;
    const victim = fleet.living.find((e) => e !== fleet.leader && e !== through) ?? fleet.other;
    fleet.leader.ring.setChunkCounts({ total: 9, underReplicated: 1, moving: 2 });
    victim.member.heartbeats.setStorageStatus({
      chunksHeld: 6,
      chunkBytes: 600,
      diskFreeBytes: 1,
      chunkProblem: 'the disk is full',
      objectStoreProblem: 'the store is unavailable',
    });
    await cluster.run(20);
    const response = await sendAdmin(fleet, through, { type: 'ring' });
    if (response.type !== 'ring') expect.fail(response.type);
    expect(response.report).toMatchObject({
      epoch: 1,
      operatorEpoch: 0,
      chunks: { total: 9 },
      leaderNodeId: fleet.leader.nodeId,
    });
    expect(response.report.brake).toBeUndefined();
    expect(response.report.nodes.map(({ state }) => state)).toEqual(['ALIVE', 'ALIVE', 'ALIVE', 'ALIVE']);
    const reported = response.report.nodes.find(({ id }) => id === victim.nodeId);
    expect(reported).toMatchObject({
      chunksHeld: 6,
      chunkBytes: 600,
      diskFreeBytes: 1,
      chunkProblem: 'the disk is full',
      storeProblem: 'the store is unavailable',
    });

    expect(await sendAdmin(fleet, through, { type: 'takeOperatorEpoch' })).toEqual({
      type: 'operatorEpoch',
      operatorEpoch: 1,
    });
    const markOut: AdminRequest = { type: 'order', operatorEpoch: 1, order: { type: 'hasten', nodeId: victim.nodeId } };
    expect(await sendAdmin(fleet, through, markOut)).toEqual({
      type: 'refused',
      message: `node ${victim.nodeId} is ALIVE; stop it first, or remove it`,
    });
    const hold = { type: 'hold', nodeId: victim.nodeId, durationMs: 60_000 } as const;
    expect(await sendAdmin(fleet, through, { type: 'order', operatorEpoch: 0, order: hold })).toMatchObject({
      type: 'refused',
    });
    expect(await sendAdmin(fleet, through, { type: 'order', operatorEpoch: 1, order: hold })).toEqual({
      type: 'accepted',
    });
    await fleet.kill(victim);
    await cluster.until('the node is marked SUSPECT', () => fleet.stateOf(victim) === 'SUSPECT');
    expect(await sendAdmin(fleet, through, markOut)).toEqual({ type: 'accepted' });
    const after = await sendAdmin(fleet, through, { type: 'ring' });
    if (after.type !== 'ring') expect.fail(after.type);
    expect(after.report.nodes.find(({ id }) => id === victim.nodeId)?.state).toBe('OUT');
    expect(after.report.events.map(({ kind }) => kind)).toEqual([
      'formed',
      'levelRaised',
      'operatorEpoch',
      'held',
      'nodeOut',
    ]);
    expect(after.report.lastChange?.movedShare).toBeGreaterThan(0.15);
    expect(after.report.lastChange?.movedShare).toBeLessThan(after.report.lastChange?.bound ?? 0);
  });
});

describe('an unhealthy node', () => {
  it('is marked DOWN even though it is connected and its messages arrive', async () => {
    const fleet = await RingFleet.of(3);
    const { cluster } = fleet;
    const unhealthy = fleet.other;
    const disk = vi.spyOn(unhealthy.host.disk, 'isFresh').mockReturnValue(false);
    await cluster.until('a transition to DOWN', () => fleet.stateOf(unhealthy) === 'DOWN', outTicks);
    expect(fleet.leader.deps.peers.isConnected(unhealthy.nodeId)).toBe(true);
    expect(unhealthy.member.heartbeats.problem).toBe('waiting for the disk');
    await cluster.until('the node is marked OUT', () => fleet.node(unhealthy)?.isOut === true, outTicks);
    disk.mockRestore();
    await cluster.until('the node rejoins', () => fleet.node(unhealthy)?.isOut === false, outTicks);
  });

  it('receives no forwarded reads from nodes that have no replica of the shard', async () => {
    const fleet = await RingFleet.of(5);
    const { cluster } = fleet;
    const idle = fleet.living.find((engine) => !engine.host.replicasByShard.has(1)) ?? fleet.other;
    const follows = (e: Engine): boolean => e.host.replicasByShard.get(1)?.isLeader === false;
    const unhealthy = fleet.living.find((e) => e !== fleet.leader && follows(e)) ?? fleet.other;
    await write(cluster, idle, create('seen', 'https://seen.example/'));
    const disk = vi.spyOn(unhealthy.host.disk, 'isFresh').mockReturnValue(false);
    await cluster.until('the liveness update', () => idle.ring.isSilent(unhealthy.nodeId), outTicks);
    const response = vi.spyOn(unhealthy.router, 'route');
    for (let i = 0; i < 20; i++) {
      // Simulates a disconnection, which forces the sender to choose a replica again. Otherwise, requests keep going to
      // the node that responded last.
      const disconnected = vi.spyOn(idle.deps.peers, 'isConnected').mockReturnValue(false);
      await expect(read(cluster, idle, 'seen')).rejects.toThrow('unavailable');
      disconnected.mockRestore();
      expect((await read(cluster, idle, 'seen')).kind).toBe('link');
    }
    const reads = response.mock.calls.filter(([{ kind, from }]) => kind === 'read' && from === idle.nodeId);
    expect(reads).toEqual([]);
    disk.mockRestore();
    await cluster.until('the liveness update', () => !idle.ring.isSilent(unhealthy.nodeId), outTicks);
  });

  it('receives no requests for chunk copies, because the sender fails those requests immediately', async () => {
    const fleet = await RingFleet.of(3);
    const { leader, other: unhealthy } = fleet;
    vi.spyOn(unhealthy.host.disk, 'isFresh').mockReturnValue(false);
    await fleet.cluster.until('the liveness update', () => leader.ring.isSilent(unhealthy.nodeId), outTicks);
    const statuses: string[] = [];
    const payload = encodeChunkCopyRange({ name: 'one', offset: 0, length: 1 });
    leader.sendToNode(
      unhealthy.nodeId,
      { kind: 'copy', payload, timeoutMs: 1500 },
      (status) => void statuses.push(status),
    );
    expect(statuses).toEqual(['unavailable']);
  });

  it('stops leading its shards soon after it is marked DOWN', async () => {
    const fleet = await RingFleet.of(5, { initialShards: 5 });
    const { cluster } = fleet;
    const unhealthy = fleet.living.find((e) => e !== fleet.leader && e.host.replicasByShard.size > 0) ?? fleet.other;
    const shard = [...unhealthy.host.replicasByShard.values()].find((replica) => !replica.isMeta);
    const leaderOf = () => fleet.living.find((e) => e.host.replicasByShard.get(shard?.shard ?? 1)?.isLeader);
    leaderOf()
      ?.host.replicasByShard.get(shard?.shard ?? 1)
      ?.raw.transferLeader(shard?.key.replicaId ?? 0);
    vi.spyOn(unhealthy.host.disk, 'isFresh').mockReturnValue(false);
    await cluster.until('a transition to DOWN', () => fleet.stateOf(unhealthy) === 'DOWN', outTicks);
    const leads = (): boolean => [...unhealthy.host.replicasByShard.values()].some((replica) => replica.isLeader);
    await cluster.until('the node stops leading shards', () => !leads(), outTicks);
    expect(fleet.node(unhealthy)?.isOut).toBe(false);
  });
});
