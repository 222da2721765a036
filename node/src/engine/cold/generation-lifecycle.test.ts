// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { describe, expect, it } from 'vitest';
import type { EngineConfig } from '../contract/engine-config.ts';
import type { ChunkNode } from './testing/chunk-cluster.ts';
import { LifecycleCluster, stages } from './testing/lifecycle-stages.ts';
import type { Stage } from './testing/lifecycle-stages.ts';

/**
 * Checks that the node has exactly the same rows as its leader, and that it can read every link from RocksDB or from
 * chunks.
 */
async function expectConverged(lifecycle: LifecycleCluster, node: ChunkNode): Promise<void> {
  await lifecycle.caughtUp(node);
  expect(lifecycle.rows(node)).toEqual(lifecycle.rows(lifecycle.leader));
  expect(lifecycle.strays(node)).toEqual([]);
  const [mine, leaders] = [node, lifecycle.leader].map((one) => lifecycle.replica(one)?.machine.status());
  expect(mine).toEqual(leaders);
  for (const one of lifecycle.chunks.nodes) one.tiers.length = 0;
  expect(await lifecycle.misread(node)).toEqual([]);
  const readers = lifecycle.chunks.nodes.filter(({ tiers }) => tiers.length > 0);
  expect(readers, 'cold rows are read by the node itself').toEqual([node]);
  expect(lifecycle.chunks.cluster.fatal).toEqual([]);
}

/**
 * Checks that the node takes part in the generation lifecycle. The check waits for the sealed generations to retire,
 * and then seals a new generation that cannot retire without this node's vote.
 */
async function expectTakesPartInLifecycle(lifecycle: LifecycleCluster, node: ChunkNode): Promise<void> {
  const replica = lifecycle.replica(node)?.key.replicaId;
  await lifecycle.chunks.until('the node to vote on every generation', () =>
    lifecycle.records().generations.every(({ votes }) => votes.some((vote) => vote.replica === replica)),
  );
  lifecycle.release();
  await lifecycle.settle();
  const silent = lifecycle.replica(lifecycle.other(node))?.key.replicaId;
  lifecycle.chunks.isHeld = (command) => command.type === 'digest' && command.replica === silent;
  await lifecycle.load();
  await lifecycle.seal();
  await lifecycle.settle();
  lifecycle.release();
  const { chunks } = lifecycle.records();
  const held = chunks.filter(({ holders }) => holders.includes(node.engine.nodeId)).map(({ object }) => object.name);
  expect([...node.files.files.keys()].toSorted()).toEqual(held.toSorted());
  await expectConverged(lifecycle, node);
}

interface Absence {
  readonly across: string;
  readonly from: Stage;
  readonly to: Stage;
  readonly leads?: boolean;
  /** Whether the node's drivers keep running while it is partitioned. */
  readonly works?: boolean;
  readonly config?: Partial<EngineConfig>;
}

/**
 * With these settings, a partitioned node becomes OUT after a few seconds, so that the cluster continues without it.
 */
const config = { ring: { suspectAfterMs: 1_000, downAfterMs: 2_000, outAfterMs: 3_000, brakePercent: 34 } };

const absences: readonly Absence[] = [
  { across: 'only writes', from: 'active', to: 'active' },
  { across: 'SEAL', from: 'active', to: 'sealed' },
  { across: 'EXPORTED', from: 'sealed', to: 'exported' },
  { across: 'PLACE', from: 'exported', to: 'placed' },
  { across: 'RETIRE', from: 'placed', to: 'retired' },
  { across: 'MERGE', from: 'retired', to: 'merging' },
  { across: 'MERGED', from: 'merging', to: 'merged' },
  { across: 'REPLACE', from: 'merged', to: 'replaced' },
  { across: 'all steps', from: 'active', to: 'replaced', config },
  { across: 'all steps; it was the leader', from: 'active', to: 'replaced', leads: true, config },
  { across: 'all steps; its drivers kept running', from: 'sealed', to: 'replaced', works: true, config },
  {
    across: 'all steps; it was the leader and its drivers kept running',
    from: 'sealed',
    to: 'replaced',
    leads: true,
    works: true,
    config,
  },
];

describe('C9 and CL-I15: a replica that was partitioned', () => {
  it.each(absences)('catches up by snapshot and resumes its work (missed: $across)', async (absence) => {
    const lifecycle = await LifecycleCluster.start(absence.config);
    await lifecycle.advance(absence.from);
    const node = absence.leads === true ? lifecycle.leader : lifecycle.follower;
    const { cluster } = lifecycle.chunks;
    const before = lifecycle.replica(node)?.machine.slot;
    lifecycle.leave(node, absence.works === true);
    await cluster.until('a leader', () => lifecycle.hasLeader);
    await lifecycle.advance(absence.to);
    await lifecycle.compact();
    lifecycle.rejoin(node);
    await expectConverged(lifecycle, node);
    expect(lifecycle.replica(node)?.machine.slot, 'a snapshot has replaced the slot').not.toBe(before);
    node.isUnavailable = false;
    await lifecycle.rounds(1);
    expect(lifecycle.stage()).toBe(absence.to);
    await expectTakesPartInLifecycle(lifecycle, node);
  });
});

describe('C9 and CL-I15: a new learner', () => {
  it.each(stages.map((stage) => ({ stage })))(
    'replaces a voter while the newest generation is at the stage "$stage"',
    async ({ stage }) => {
      const lifecycle = await LifecycleCluster.start();
      await lifecycle.advance(stage);
      await lifecycle.compact();
      const { cluster } = lifecycle.chunks;
      const leaving = lifecycle.follower;
      const node = lifecycle.chunks.join();
      const { nodeId } = leaving.engine;
      await cluster.until('the new node to become a member', () => node.engine.volume.map !== undefined);
      const ordered = lifecycle.leader.engine.member.driver.propose({
        type: 'setNodeState',
        nodeId,
        state: 'draining',
      });
      await cluster.until('the new node to have a replica', () => lifecycle.replica(node) !== undefined);
      expect(await ordered).toMatchObject({ ok: true });
      expect(lifecycle.replica(node)?.machine.appliedIndex).toBe(0);
      await expectConverged(lifecycle, node);
      await cluster.until('the new replica to become a voter', () => {
        const { key, machine } = defined(lifecycle.replica(node), 'replica');
        const { voters, votersOutgoing } = machine.confState;
        return voters.includes(key.replicaId) && voters.length === 3 && votersOutgoing.length === 0;
      });
      await cluster.until('the old replica to be removed', () => lifecycle.replica(leaving) === undefined);
      lifecycle.leave(leaving, false);
      await lifecycle.rounds(1);
      expect(lifecycle.stage()).toBe(stage);
      await expectTakesPartInLifecycle(lifecycle, node);
    },
  );
});
