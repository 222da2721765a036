// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { expect, it, vi } from 'vitest';
import { encodeJson } from '../../core/cluster/map-codec.ts';
import type { MetaCommand } from '../../core/cluster/meta-commands.ts';
import type { Engine } from '../engine.ts';
import { RingFleet } from '../testing/ring-fleet.ts';

// Nodes forward meta group commands to the current leader, so Raft does not reject commands from a deposed leader.

interface Pause {
  isReached: boolean;
  readonly end: () => void;
}

/** Stalls the engine's membership round after the round has sent its first command of this type. */
function pauseAfter({ router }: Engine, type: MetaCommand['type']): Pause {
  const { promise, resolve } = Promise.withResolvers<undefined>();
  const pause: Pause = { isReached: false, end: () => resolve(undefined) };
  const submit = router.submit.bind(router);
  vi.spyOn(router, 'submit').mockImplementation(async (request) => {
    const response = await submit(request);
    if (request.kind === 'write' && fromUtf8(request.payload).includes(`"${type}"`)) {
      pause.isReached = true;
      await promise;
    }
    return response;
  });
  return pause;
}

/** Proposes the commands in one log entry, so that the leader sees all of them in the same membership round. */
function proposeAll({ leader }: RingFleet, commands: readonly MetaCommand[]): void {
  void leader.router.call({ kind: 'write', shard: metaShardId, payload: encodeJson(commands) });
}

async function replaceLeader(fleet: RingFleet): Promise<void> {
  const old = fleet.leader;
  const successor = defined(
    fleet.map.meta.find(({ nodeId }) => nodeId !== old.nodeId),
    'successor',
  );
  old.replicas.byShard.get(metaShardId)?.raw.transferLeader(successor.id);
  await fleet.cluster.until('a new leader', () => fleet.view !== undefined && fleet.leader !== old);
}

it("a deposed leader does not remove a node after the node's drain has been canceled (P-I12)", async () => {
  const fleet = await RingFleet.of(5);
  const idle = fleet.living.filter(({ replicas }) => replicas.byShard.size === 0).map(({ nodeId }) => nodeId);
  const kept = defined(idle.toSorted()[1], 'second node without replicas');
  const pause = pauseAfter(fleet.leader, 'removeNode');
  proposeAll(
    fleet,
    idle.map((nodeId) => ({ type: 'setNodeState', nodeId, state: 'draining' })),
  );
  await fleet.cluster.until('the first removal', () => pause.isReached);
  expect((await fleet.propose({ type: 'setNodeState', nodeId: kept, state: 'active' })).ok).toBe(true);
  await replaceLeader(fleet);
  pause.end();
  await fleet.cluster.run(20);
  expect(fleet.map.nodes.map(({ id }) => id)).toContain(kept);
});

it('a deposed leader does not destroy a replica that was promoted to voter in the meantime (P-I12)', async () => {
  const fleet = await RingFleet.of(6, { initialShards: 2, shardReplicas: 2 });
  const { cluster } = fleet;
  const idle = defined(
    fleet.living.find(({ replicas }) => replicas.byShard.size === 0),
    'node without replicas',
  );
  cluster.network.cut(idle.nodeId);
  await cluster.until('the node is marked DOWN', () => fleet.stateOf(idle) === 'DOWN');
  const pause = pauseAfter(fleet.leader, 'removeReplica');
  proposeAll(
    fleet,
    fleet.map.shards.map(({ id }) => ({ type: 'addReplica', shard: id, nodeId: idle.nodeId })),
  );
  await cluster.until('the first removal', () => pause.isReached);
  cluster.network.heal(idle.nodeId);
  await replaceLeader(fleet);
  const isVoter = (): boolean =>
    fleet.map.shards[1]?.replicas.some(({ nodeId, role }) => nodeId === idle.nodeId && role === 'voter') === true;
  await cluster.until('the promotion', () => isVoter() && fleet.isFullyReplicated(2));
  const replica = defined(idle.replicas.byShard.get(2), 'replica');
  pause.end();
  await cluster.run(20);
  expect(idle.replicas.byShard.get(2) === replica).toBe(true);
  expect(fleet.isFullyReplicated(2)).toBe(true);
});
