// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it, vi } from 'vitest';
import { leaseLengthMs } from '../core/lease/lease-times.ts';
import type { EngineConfig } from './contract/engine-config.ts';
import { LinkVersions } from './contract/link-versions.ts';
import type { Engine } from './engine.ts';
import { create, formedCluster, write } from './testing/engine-client.ts';
import { servingThread } from './testing/serving-thread.ts';

const shard = 1;
const old = 'https://a.example/old';
const next = 'https://a.example/next';
const tickMs = 100;

/** Starts four nodes, and follows the links `a`, `b` and `c` through the one without a replica. */
async function gatewayCluster(config: Partial<EngineConfig> = {}) {
  const cluster = await formedCluster(4, config);
  await cluster.run(leaseLengthMs / tickMs);
  const find = (test: (engine: Engine) => boolean): Engine => defined(cluster.engines.find(test), 'a node');
  const leader = (): Engine => find(({ replicas }) => replicas.leads(shard));
  const gateway = find(({ replicas }) => !replicas.byShard.has(shard));
  const replicas = cluster.engines.flatMap((engine) => engine.replicas.byShard.get(shard) ?? []);
  const thread = servingThread(cluster, gateway);
  for (const code of ['a', 'b', 'c']) await write(cluster, leader(), create(code, old));
  await thread.acquire();
  for (const code of ['a', 'c']) await thread.follow(code);
  /** Updates the link `a`, and returns the simulated time that this took. */
  const update = async (expiresAtMs?: number): Promise<number> => {
    const startMs = cluster.nowMs;
    const dedup = { key: new Uint8Array(16).fill(0xdd), fingerprint: new Uint8Array(8) };
    const fields = { code: 'a', url: next, expiresAtMs, ifRevision: undefined, disabled: undefined };
    await write(cluster, leader(), { type: 'updateLink', dedup, ...fields });
    return cluster.nowMs - startMs;
  };
  const transfer = async (): Promise<void> => {
    const successor = defined(
      replicas.find(({ isLeader }) => !isLeader),
      'a follower',
    );
    successor.raw.transferLeader(successor.replicaId);
    await cluster.until('the transfer', () => successor.isLeader);
  };
  return { cluster, gateway, replicas, update, transfer, ...thread };
}

it('a node without a replica needs a quorum round only for an unknown code', async () => {
  const { replicas, follow, cached } = await gatewayCluster();
  const spies = replicas.map(({ raw }) => vi.spyOn(raw, 'readIndex'));
  const rounds = (): number => spies.flatMap(({ mock }) => mock.calls).length;
  for (let i = 0; i < 10; i++) expect(await follow('a')).toBe(old);
  expect(rounds()).toBe(0);
  expect(await follow('unknown')).toBe('notFound');
  expect(rounds()).toBe(1);
  expect(cached('a')).toBe(old);
});

it('a node with leases disabled caches no links of other nodes', async () => {
  const { follow, cached } = await gatewayCluster({ hasLeases: false });
  expect([await follow('a'), cached('a')]).toEqual([old, undefined]);
});

it('an update invalidates only its link, which is then cached until it expires', async () => {
  const { cluster, update, follow, cached } = await gatewayCluster();
  expect(await update(cluster.nowMs + 1000)).toBe(tickMs);
  expect([cached('a'), cached('c')]).toEqual([undefined, old]);
  await cluster.run(1);
  expect([cached('a'), await follow('a'), cached('a')]).toEqual([undefined, next, next]);
  await cluster.run(10);
  expect([cached('a'), await follow('a')]).toEqual([undefined, 'gone']);
});

it.each([
  { rule: 'L-I11: the leader', isTransferred: false },
  { rule: 'L-I13: a new leader', isTransferred: true },
])('$rule waits for the lease of a partitioned gateway, which later catches up', async ({ isTransferred }) => {
  const { cluster, gateway, update, transfer, acquire, cached } = await gatewayCluster();
  cluster.network.cut(gateway.nodeId);
  if (isTransferred) await transfer();
  expect(cached('a')).toBe(old);
  expect(await update()).toBeLessThanOrEqual(leaseLengthMs + tickMs);
  expect(cached('a')).toBeUndefined();
  cluster.network.heal(gateway.nodeId);
  await acquire();
  expect([cached('a'), cached('c')]).toEqual([undefined, old]);
});

it('L-I12: a gateway discards its cache if the leader does not know which links it has missed', async () => {
  const { cluster, gateway, replicas, update, acquire, cached } = await gatewayCluster();
  cluster.network.cut(gateway.nodeId);
  await update();
  for (const { leases } of replicas) leases.replaced();
  cluster.network.heal(gateway.nodeId);
  await acquire();
  expect(['a', 'b', 'c'].map(cached)).toEqual([undefined, old, undefined]);
});

it('a leadership transfer neither delays updates nor discards the cache', async () => {
  const { update, transfer, acquire, cached } = await gatewayCluster();
  await transfer();
  expect(await update()).toBe(tickMs);
  expect(cached('a')).toBeUndefined();
  await acquire();
  expect([cached('a'), cached('c')]).toEqual([undefined, old]);
});

it('a gateway returns its lease during a graceful shutdown', async () => {
  const { cluster, gateway, update, cached } = await gatewayCluster();
  await gateway.drain(0);
  await cluster.pass(0);
  cluster.network.cut(gateway.nodeId);
  expect(cached('a')).toBeUndefined();
  expect(await update()).toBe(tickMs);
});

it(
  'a lease is renewed without gaps, and returned a minute after the last miss',
  { tags: ['integration'] },
  async () => {
    const { cluster, gateway, acquire, cached } = await gatewayCluster();
    const startMs = cluster.nowMs;
    expect(gateway.forwardsWaiting).toBe(0);
    await cluster.until('the return', () => cached('a') === undefined, 700);
    expect((cluster.nowMs - startMs) / 1000).toBeCloseTo(60, 0);
    await acquire();
    expect(cached('a')).toBe(old);
  },
);

it('the buckets that nodes exchange never change', () => {
  const versions = new LinkVersions();
  expect([versions.bucketOf(1, 'a'), versions.bucketOf(64, 'café')]).toEqual([172_042, 128_871]);
});
