// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import type { ConfChangeSingle } from '../../core/raft/model/conf-change.ts';
import type { ConfState } from '../../core/raft/model/types.ts';
import { encodeGroupCommand } from '../cluster/group-control.ts';
import { create, engineAt, formedCluster, write } from '../testing/engine-client.ts';

// A meta group leader observes a Raft group and then sends a command to that group. If the leader stalls between these
// steps, a new meta group leader may change the group's membership.

async function threeVoters() {
  const cluster = await formedCluster(3);
  await write(cluster, engineAt(cluster, 0), create('first', 'https://a.b/'));
  const replica = defined(engineAt(cluster, 0).replicas.byShard.get(1), 'replica');
  const follower = defined(
    replica.machine.confState.voters.find((id) => id !== replica.lead),
    'follower',
  );
  async function sendChange(change: ConfChangeSingle, observed: ConfState): Promise<string | undefined> {
    const responses: string[] = [];
    const payload = encodeGroupCommand({ type: 'confChange', changes: [change], observed });
    const request = { kind: 'control', shard: 1, payload, timeoutMs: 5_000, hops: 0 } as const;
    engineAt(cluster, 0).router.route(request, (status) => responses.push(status));
    await cluster.until('a response', () => responses.length > 0);
    return responses[0];
  }
  return { cluster, replica, follower, sendChange };
}

it.each(['addLearnerNode', 'removeNode'] as const)(
  'the %s command is rejected if it was planned for an earlier Raft configuration (P-I11)',
  async (type) => {
    const { cluster, replica, follower, sendChange } = await threeVoters();
    const now = replica.machine.confState;
    const earlier = { ...now, voters: [...now.voters, 99] };
    expect(await sendChange({ type, nodeId: follower }, earlier)).toBe('refused');
    await write(cluster, engineAt(cluster, 0), create('later', 'https://a.b/'));
    expect(replica.machine.confState).toEqual(now);
  },
);

it('if a command demotes a voter, that replica is promoted again', async () => {
  const { cluster, replica, follower, sendChange } = await threeVoters();
  expect(await sendChange({ type: 'addLearnerNode', nodeId: follower }, replica.machine.confState)).toBe('ok');
  await cluster.until('a learner', () => replica.machine.confState.learners.includes(follower));
  await cluster.until('a voter', () => replica.machine.confState.voters.includes(follower));
  expect(replica.machine.confState.voters).toHaveLength(3);
});

it('a partitioned leader rejects an `observe` command that requires confirmation from a quorum (P-I13)', async () => {
  const { cluster } = await threeVoters();
  const leader = defined(
    cluster.engines.find(({ replicas }) => replicas.leads(1)),
    'leader',
  );
  async function observe(needsQuorum: boolean): Promise<string | undefined> {
    const responses: string[] = [];
    const payload = encodeGroupCommand({ type: 'observe', needsQuorum });
    leader.router.route({ kind: 'control', shard: 1, payload, timeoutMs: 5_000, hops: 0 }, (status) =>
      responses.push(status),
    );
    await cluster.until('a response', () => responses.length > 0);
    return responses[0];
  }
  expect(await observe(true)).toBe('ok');
  cluster.network.cut(leader.nodeId);
  expect([await observe(false), await observe(true)]).toEqual(['ok', 'unavailable']);
});
