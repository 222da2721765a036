// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { describe, expect, it, vi } from 'vitest';
import type { Command } from '../core/statemachine/commands/table.ts';
import { kvPut } from '../core/statemachine/testing/commands.ts';
import { noColdTier } from '../ports/cold-tier.ts';
import { ShardsClient } from './client/shards-client.ts';
import type { Engine } from './engine.ts';
import { create, formedCluster } from './testing/engine-client.ts';

const shard = 1;
const call = { deadlineMs: Infinity };
const link = (code: string): Command => create(code, `https://example.com/${code}`);

/** Returns a cluster whose clock advances without ticks, unless the test runs one. */
async function start() {
  const cluster = await formedCluster(3, { eventsKeepMs: 3_600_000 });
  await cluster.until('leases', () => cluster.engines.every(({ deps }) => deps.leaseBoard.read(shard) !== undefined));
  await cluster.run(2);
  const engineThat = (leads: boolean): Engine =>
    defined(
      cluster.engines.find(({ replicas }) => replicas.leads(shard) === leads),
      'engine',
    );
  const clientOf = (engine: Engine): ShardsClient =>
    new ShardsClient({ ...engine.deps, engine, reader: engine.deps.kv, coldTier: noColdTier });
  const replicaOf = ({ replicas }: Engine) => defined(replicas.byShard.get(shard), 'replica');
  const [leader, follower] = [replicaOf(engineThat(true)), replicaOf(engineThat(false))];
  const writer = clientOf(engineThat(true));
  const settled = async <T>(work: Promise<T>): Promise<T> => {
    // The longest time for which the leader holds back messages.
    for (const ms of [0, 5, 25]) await cluster.pass(ms);
    return work;
  };
  return {
    cluster,
    leader,
    follower,
    settled,
    shards: clientOf(engineThat(false)),
    write: async (command: Command) => settled(writer.write(shard, [command], call)),
    /** Returns the number of entries that the follower knows to be committed, and has not applied. */
    deferred: (): number => {
      expect(follower.status().hardState.commit).toBe(leader.machine.appliedIndex);
      return leader.machine.appliedIndex - follower.machine.appliedIndex;
    },
  };
}

it('a follower applies the creates of one tick together', async () => {
  const { cluster, follower, write, deferred } = await start();
  const apply = vi.spyOn(follower.machine, 'apply');
  for (const code of ['a', 'b', 'c']) await write(link(code));
  expect(deferred()).toBe(3);
  await cluster.run(1);
  expect(apply.mock.calls.map(([entries]) => entries.length)).toEqual([3]);
});

describe('a follower applies deferred entries before the next tick', () => {
  it.each(['linearizable', 'lease', 'stale'] as const)('for a %s read', async (consistency) => {
    const { shards, settled, write, deferred } = await start();
    await write(link('a'));
    expect(deferred()).toBe(1);
    const read = async () => shards.read(shard, [{ type: 'link', code: 'a' }], { ...call, consistency });
    expect(await settled(Promise.all([read(), read()]))).toMatchObject([[{ kind: 'link' }], [{ kind: 'link' }]]);
  });

  it('for the empty read that confirms an acknowledgement level', async () => {
    const { cluster, follower, shards, settled, write, deferred } = await start();
    await write(link('a'));
    const node = cluster.engines.find(({ replicas }) => replicas.has(follower))?.nodeId;
    await settled(shards.read(shard, [], { ...call, consistency: 'linearizable', node }));
    expect(deferred()).toBe(0);
  });

  it.each([
    ['a key', kvPut('key', 'value')],
    ['a create that may reuse a code', { ...link('b'), reuseDeadCodes: true }],
  ])('for an entry with %s', async (_, command) => {
    const { write, deferred } = await start();
    await write(link('a'));
    await write(command);
    expect(deferred()).toBe(0);
  });

  it('once they have 64 KiB', async () => {
    const { write, deferred } = await start();
    const counts: number[] = [];
    for (let i = 0; i < 10; i++) {
      await write(create(`c${i}`, `https://example.com/${'x'.repeat(8000)}`));
      counts.push(deferred());
    }
    expect(counts).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 0, 1]);
  });

  it('for a lease that begins after them', async () => {
    const { cluster, follower, write } = await start();
    follower.leases.end();
    for (let i = 0; i < 10 && !follower.leases.isHeld; i++) {
      // The tick requests the lease, and this entry is committed after that tick but precedes the grant.
      for (const engine of cluster.engines) engine.tick();
      await write(link(`c${i}`));
      expect(follower.leases.hasPendingGrant).toBe(false);
      cluster.nowMs += 70;
    }
    expect(follower.leases.isHeld).toBe(true);
  });

  it('when it becomes the leader', async () => {
    const { cluster, leader, follower, settled, write } = await start();
    await write(link('a'));
    const { appliedIndex } = leader.machine;
    leader.raw.transferLeader(follower.replicaId);
    for (const { replicas } of cluster.engines) if (replicas.has(leader)) replicas.activate(leader);
    await settled(Promise.resolve());
    expect(follower.isLeader).toBe(true);
    expect(follower.machine.appliedIndex).toBeGreaterThan(appliedIndex);
  });
});

it('a follower defers nothing while a watch polls it', async () => {
  const { cluster, follower, shards, write, deferred } = await start();
  shards.localChanges(shard, Number.MAX_SAFE_INTEGER, false);
  await write(link('a'));
  expect(deferred(), 'asking for the applied index is not a watch').toBe(1);
  shards.localChanges(shard, follower.machine.appliedIndex, false);
  await cluster.run(1);
  await write(link('b'));
  expect(deferred()).toBe(0);
  await cluster.run(1);
  await write(link('c'));
  expect(deferred()).toBe(1);
});
