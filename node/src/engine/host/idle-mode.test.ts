// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import type { Engine } from '../engine.ts';
import { create, engineAt, formedCluster, write } from '../testing/engine-client.ts';
import { testConfig } from '../testing/test-cluster.ts';
import type { TestCluster } from '../testing/test-cluster.ts';
import { IdleMode } from './idle-mode.ts';

const shard = 1;
const times = { ...testConfig.raft, tickMs: testConfig.tickMs };
const { electionTicks } = times;

/** Ticks the engines as each node's ticker does: an idle engine gets two ticks per wakeup. */
class IdleNodes {
  readonly #cluster: TestCluster;
  readonly #due = new Map<Engine, { owed: number; next: number; readonly rest: IdleMode }>();
  /** The number of `tick` calls, summed over all engines. */
  calls = 0;

  constructor(cluster: TestCluster) {
    this.#cluster = cluster;
  }

  async run(ticks: number, engines: readonly Engine[] = this.#cluster.engines): Promise<void> {
    for (let tick = 0; tick < ticks; tick++) {
      await this.#cluster.pass(testConfig.tickMs);
      for (const engine of engines) this.#tick(engine);
      await this.#cluster.pass(0);
    }
  }

  #tick(engine: Engine): void {
    const due = this.#due.get(engine) ?? { owed: 0, next: 1, rest: new IdleMode(engine, times) };
    this.#due.set(engine, due);
    if (++due.owed < due.next) return;
    engine.tick(due.owed);
    this.calls++;
    due.owed = 0;
    due.next = due.rest.checkIdle() ? 2 : 1;
  }
}

function termsOf(cluster: TestCluster): number[] {
  return cluster.engines.flatMap((engine) =>
    [...engine.host.replicasByShard.values()].map((replica) => replica.status().hardState.term),
  );
}

test('idle nodes wake up half as often, and keep their leaders and read leases', async () => {
  const cluster = await formedCluster(3);
  await write(cluster, engineAt(cluster, 0), create('a', 'https://a.example/'));
  await cluster.run(50);
  const terms = termsOf(cluster);
  const nodes = new IdleNodes(cluster);
  await nodes.run(10);
  nodes.calls = 0;
  for (let i = 0; i < 100; i++) {
    await nodes.run(1);
    expect(cluster.engines.map((engine) => engine.host.replicasByShard.get(shard)?.leases.isHeld)).not.toContain(false);
  }
  expect(nodes.calls).toBeLessThanOrEqual(3 * 60);
  expect(termsOf(cluster)).toEqual(terms);
});

test('idle nodes replace an unresponsive leader within the normal election timeout', async () => {
  const cluster = await formedCluster(3);
  await cluster.run(50);
  const nodes = new IdleNodes(cluster);
  await nodes.run(20);
  const leader = cluster.engines.find(({ replicas }) => replicas.leads(shard));
  const others = cluster.engines.filter((engine) => engine !== leader);
  // The leader's machine freezes: its connections stay open, but it sends no messages.
  await nodes.run(2 * electionTicks + 2, others);
  expect(others.filter(({ replicas }) => replicas.leads(shard))).toHaveLength(1);
});

test('a node is not idle if its log is growing or a read is waiting for an unreachable leader', async () => {
  const cluster = await formedCluster(3);
  await cluster.run(50);
  const rests = cluster.engines.map((engine) => new IdleMode(engine, times));
  const polls = (): boolean[] => rests.map((rest) => rest.checkIdle());
  polls();
  expect(polls()).toEqual([true, true, true]);
  await write(cluster, engineAt(cluster, 0), create('a', 'https://a.example/'));
  expect(polls()).toEqual([false, false, false]);
  expect(polls()).toEqual([true, true, true]);
  const leader = cluster.engines.findIndex(({ replicas }) => replicas.leads(shard));
  const other = (leader + 1) % 3;
  const follower = engineAt(cluster, other);
  cluster.network.cut(follower.nodeId);
  follower.barrier(shard, 1000, () => {});
  expect(polls()[other]).toBe(false);
});
