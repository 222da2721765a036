// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import type { Command } from '../core/statemachine/commands/table.ts';
import type { ReadOp, ReadResult } from '../core/statemachine/reads/base/reads.ts';
import { noColdTier } from '../ports/cold-tier.ts';
import type { KvReader } from '../ports/kv-engine.ts';
import type { Consistency } from '../ports/shards.ts';
import { ShardsClient } from './client/shards-client.ts';
import type { Engine } from './engine.ts';
import { LinkCache } from './links/cache/link-cache.ts';
import { create, engineAt, formedCluster, write } from './testing/engine-client.ts';
import type { TestCluster } from './testing/test-cluster.ts';

const shard = 1;
const old = 'https://a.example/old';
const next = 'https://a.example/next';
const dedup = (id: number) => ({ key: new Uint8Array(16).fill(id), fingerprint: new Uint8Array(8) });

function update(url: string): Command {
  const nothing = { ifRevision: undefined, expiresAtMs: undefined, disabled: undefined };
  return { type: 'updateLink', dedup: dedup(200), code: 'a', url, ...nothing };
}

/** Creates a client that reads in the same way as a node's APIs, and reports whether each read needed a barrier. */
function apiAt(cluster: TestCluster, engine: Engine, whileReading: () => void = () => {}) {
  const { kv, linkVersions, leaseBoard, clock, random } = engine.deps;
  const reader: KvReader = Object.assign(Object.create(kv) as KvReader, {
    get: (...where: Parameters<KvReader['get']>) => {
      whileReading();
      return kv.get(...where);
    },
  });
  let requestCount = 0;
  const barrier = engine.barrier.bind(engine);
  engine.barrier = (...args) => {
    requestCount++;
    barrier(...args);
  };
  const shards = new ShardsClient({
    engine,
    clock,
    timers: { after: () => () => {} },
    random,
    reader,
    coldTier: noColdTier,
    linkVersions,
    leaseBoard,
    linkCache: new LinkCache(linkVersions, 1_000_000),
  });
  const read = async (consistency: Consistency, operation: ReadOp = { type: 'link', code: 'a' }) => {
    let ageMs: number | undefined;
    let result: ReadResult | undefined;
    const before = requestCount;
    const options = { consistency, deadlineMs: Infinity, onAge: (oneMs: number) => void (ageMs = oneMs) };
    void shards.read(shard, [operation], options).then(([one]) => (result = one));
    await cluster.until('a response', () => result !== undefined);
    return { result, ageMs, usedBarrier: requestCount > before };
  };
  return { read, shards };
}

async function leasedCluster() {
  const cluster = await formedCluster(3);
  await write(cluster, engineAt(cluster, 0), create('a', old));
  await cluster.until('leases', () => cluster.engines.every(({ deps }) => deps.leaseBoard.read(shard) !== undefined));
  const follower = cluster.engines.find(({ replicas }) => !replicas.leads(shard));
  const leader = cluster.engines.find(({ replicas }) => replicas.leads(shard));
  if (follower === undefined || leader === undefined) throw new Error('expected a leader and a follower');
  return { cluster, leader, follower, api: apiAt(cluster, follower) };
}

it('lease: an existing link is read without a barrier, and a change is visible immediately', async () => {
  const { cluster, leader, api } = await leasedCluster();
  const before = await api.read('lease');
  expect(before).toMatchObject({ usedBarrier: false, result: { kind: 'link', link: { url: old, creatorId: 'me' } } });
  await write(cluster, leader, update(next));
  expect((await api.read('lease')).result).toMatchObject({ link: { url: next } });
  await cluster.run(1);
  expect(await api.read('lease')).toMatchObject({ usedBarrier: false, result: { link: { url: next } } });
});

it('lease: reads of missing links, deleted links and keys need a barrier', async () => {
  const { cluster, leader, follower, api } = await leasedCluster();
  expect(await api.read('lease', { type: 'link', code: 'b' })).toMatchObject({
    usedBarrier: true,
    result: { kind: 'notFound' },
  });
  await write(cluster, leader, create('b', old));
  expect((await api.read('lease', { type: 'link', code: 'b' })).result).toMatchObject({ kind: 'link' });
  await write(cluster, follower, { type: 'deleteLink', dedup: dedup(201), code: 'a', ifRevision: undefined });
  await cluster.run(1);
  expect(await api.read('lease')).toMatchObject({ usedBarrier: true, result: { kind: 'gone' } });
  expect(await api.read('lease', { type: 'kvGet', key: utf8('k') })).toMatchObject({ usedBarrier: true });
});

it('lease: a change is not visible before it is released, even on a replica that has applied it', async () => {
  const { cluster, leader, follower } = await leasedCluster();
  const other = cluster.engines.find((engine) => engine !== leader && engine !== follower);
  const api = apiAt(cluster, leader);
  cluster.network.cut(other?.nodeId ?? '');
  let isReleased = false;
  void write(cluster, leader, update(next)).then(() => (isReleased = true));
  await cluster.run(3);
  expect(isReleased).toBe(false);
  const seen = await api.read('lease');
  expect(seen).toMatchObject({ usedBarrier: true, result: { link: { url: next } } });
  expect(other?.deps.leaseBoard.read(shard) && other.replicas.byShard.get(shard)?.leases.isHeld).not.toBe(true);
});

it.for([
  ['read', 'closed'],
  ['resolve', 'closed'],
  ['read', 'replaced'],
  ['resolve', 'replaced'],
] as const)('L-I3: %s hides an unreleased change if its replica is %s during the read', async ([method, event]) => {
  const { cluster, leader, follower } = await leasedCluster();
  const holder = defined(
    cluster.engines.find((engine) => engine !== leader && engine !== follower),
    'a third node',
  );
  const replica = defined(follower.replicas.byShard.get(shard), 'a replica');
  cluster.network.cut(holder.nodeId);
  const options = { consistency: 'linearizable', deadlineMs: Infinity } as const;
  void apiAt(cluster, leader).shards.write(shard, [update(next)], options);
  await cluster.until('the change is applied', () => replica.leases.isWaiting);
  let hasHappened = false;
  const { shards } = apiAt(cluster, follower, () => {
    if (hasHappened) return;
    hasHappened = true;
    if (event === 'replaced') return replica.leases.replaced();
    follower.replicas.byShard.delete(shard);
    replica.close('removed');
  });
  let hasResponded = false;
  const reading =
    method === 'read'
      ? shards.read(shard, [{ type: 'link', code: 'a' }], options)
      : shards.resolve(shard, ['a'], options);
  void reading.then(async ([result]) => result).then(() => (hasResponded = true));
  const servesOldUrl = (): boolean => holder.replicas.byShard.get(shard)?.leases.isHeld === true;
  await cluster.until('a response, or the end of the lease', () => hasResponded || !servesOldUrl());
  expect({ hasHappened, servesOldUrl: servesOldUrl() }).toEqual({ hasHappened: true, servesOldUrl: false });
  // Without the closed replica, the shard has no quorum.
  if (event === 'replaced') await cluster.until('a response', () => hasResponded);
  // The engine asks this after it has read from a chunk on behalf of another node.
  expect(replica.leases.isChanging('a')).toBe(event === 'closed');
});

it('lease: a read uses a barrier if the link changes or the lease is withdrawn during the read', async () => {
  const { cluster, follower } = await leasedCluster();
  const { linkVersions } = follower.deps;
  const place = linkVersions.bucketOf(shard, 'a');
  let isChanging = false;
  const recording = apiAt(cluster, follower, () => {
    if (!isChanging) linkVersions.changing(place);
    isChanging = true;
  });
  expect(await recording.read('lease')).toMatchObject({ usedBarrier: true });
  linkVersions.changed(place);
  expect(await recording.read('lease')).toMatchObject({ usedBarrier: false });
  const ending = apiAt(cluster, follower, () => void follower.replicas.byShard.get(shard)?.leases.end());
  expect(await ending.read('lease')).toMatchObject({ usedBarrier: true });
});

it.each(['read', 'resolve'] as const)(
  '%s is forwarded if the local replica is removed while it waits for the release of a change',
  async (method) => {
    const { cluster, follower, api } = await leasedCluster();
    const { linkVersions } = follower.deps;
    linkVersions.changing(linkVersions.bucketOf(shard, 'a'));
    follower.released = (_shard, _timeoutMs, respond) => {
      follower.barrier = (_removed, _leftMs, onOutcome) => onOutcome({ kind: 'elsewhere' });
      respond(false);
    };
    const options = { consistency: 'linearizable', deadlineMs: Infinity } as const;
    const call = async (): Promise<unknown> =>
      method === 'read'
        ? (await api.shards.read(shard, [{ type: 'link', code: 'a' }], options))[0]
        : (await api.shards.resolve(shard, ['a'], options))[0];
    const outcomes: unknown[] = [];
    void Promise.allSettled([call()]).then((settled) => outcomes.push(...settled));
    await cluster.until('a response', () => outcomes.length > 0);
    expect(outcomes).toMatchObject([{ value: method === 'read' ? { link: { url: old } } : { url: old } }]);
  },
);

it('lease: a node without a lease uses a barrier', async () => {
  const cluster = await formedCluster(3, { hasLeases: false });
  await write(cluster, engineAt(cluster, 0), create('a', old));
  expect(await apiAt(cluster, engineAt(cluster, 1)).read('lease')).toMatchObject({ usedBarrier: true });
});

it('stale: a read reports the maximum staleness of its result', async () => {
  const { cluster, leader, follower, api } = await leasedCluster();
  expect((await api.read('stale')).ageMs).toBeLessThan(2000);
  cluster.network.cut(follower.nodeId);
  await write(cluster, leader, create('b', old));
  await cluster.run(100);
  const { ageMs, result } = await api.read('stale');
  expect(result).toMatchObject({ link: { url: old } });
  expect(ageMs).toBeGreaterThanOrEqual(10_000);
  expect((await api.read('stale', { type: 'link', code: 'b' })).result).toMatchObject({ kind: 'notFound' });
});

it('stale: without leases, staleness is the time since the replica last received a write', async () => {
  const cluster = await formedCluster(3, { hasLeases: false });
  await write(cluster, engineAt(cluster, 0), create('a', old));
  await cluster.run(100);
  const { ageMs } = await apiAt(cluster, engineAt(cluster, 1)).read('stale');
  expect(ageMs).toBeGreaterThan(2000);
  await write(cluster, engineAt(cluster, 0), update(next));
  await cluster.run(1);
  expect((await apiAt(cluster, engineAt(cluster, 1)).read('stale')).ageMs).toBeLessThan(1000);
});

it('stale: a node without the shard returns the staleness reported by a replica', async () => {
  const cluster = await formedCluster(4);
  const has = (engine: Engine): boolean => engine.replicas.byShard.has(shard);
  await cluster.until('three replicas', () => cluster.engines.filter(has).length === 3);
  const outsider = cluster.engines.find((engine) => !has(engine));
  if (outsider === undefined) throw new Error('expected a node without the shard');
  await write(cluster, outsider, create('a', old));
  expect((await apiAt(cluster, outsider).read('stale')).ageMs).toBeLessThan(2000);
});
