// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { utf8 } from '@shortlink/common/bytes.ts';
import { describe, expect, it } from 'vitest';
import { leaseLengthMs } from '../core/lease/lease-times.ts';
import { chunkFormat } from '../core/lifecycle/testing/chunk-format.ts';
import type { LinkResolution } from '../core/links/reads/resolution.ts';
import { confChangeV2 } from '../core/raft/model/conf-change.ts';
import { encodeCommand } from '../core/statemachine/command-codec.ts';
import type { Command } from '../core/statemachine/commands/table.ts';
import { noColdTier } from '../ports/cold-tier.ts';
import { ShardsClient } from './client/shards-client.ts';
import type { Engine } from './engine.ts';
import { LeasedResolver } from './links/cache/leased-resolver.ts';
import { LinkCache } from './links/cache/link-cache.ts';
import { create, engineAt, formedCluster, readOne, write } from './testing/engine-client.ts';
import type { TestCluster } from './testing/test-cluster.ts';
import { encodeList } from './wire/shard-payload.ts';

const shard = 1;
const old = 'https://a.example/old';
const next = 'https://a.example/next';
let updates = 0;

function update(code: string, url: string): Command & { readonly type: 'updateLink' } {
  updates++;
  const key = Uint8Array.from({ length: 16 }, (_, i) => (i < 4 ? (updates >>> (8 * i)) & 0xff : 0xdd));
  const dedup = { key, fingerprint: new Uint8Array(8) };
  return { type: 'updateLink', dedup, code, ifRevision: undefined, url, expiresAtMs: undefined, disabled: undefined };
}

/** Creates a serving thread on a node and warms its cache with the link `a`. */
async function visitorsAt(cluster: TestCluster, engine: Engine) {
  const { kv: reader, linkVersions: versions, leaseBoard: leases, pulse, clock, random } = engine.deps;
  const cache = new LinkCache(versions, 1_000_000);
  const timers = { after: () => () => {} };
  const tools = {
    engine,
    clock,
    timers,
    random,
    reader,
    coldTier: noColdTier,
    linkVersions: versions,
    linkCache: cache,
  };
  const shards = new ShardsClient(tools);
  const follow = async (): Promise<string | undefined> => {
    let url: string | undefined | null = null;
    void shards
      .resolve(shard, ['a'], { consistency: 'linearizable', deadlineMs: Infinity })
      .then(async ([resolution]) => resolution)
      .then((resolution) => (url = resolution?.kind === 'found' ? resolution.url : undefined));
    await cluster.until('a redirect', () => url !== null);
    return url ?? undefined;
  };
  await follow();
  const links = new LeasedResolver({ leases, versions, pulse, cache, clock, reader });
  const urlOf = (resolution: LinkResolution | undefined): string | undefined =>
    resolution?.kind === 'found' ? resolution.url : undefined;
  const now = (code = 'a'): string | undefined => urlOf(links.find(shard, code));
  /** Like `now`, but with an empty cache. */
  const first = (code = 'a'): string | undefined => {
    const empty = new LinkCache(versions, 1_000_000);
    return urlOf(new LeasedResolver({ leases, versions, pulse, cache: empty, clock, reader }).find(shard, code));
  };
  return { now, first, follow };
}

/**
 * Starts three nodes that hold read leases. `visitors` contains one serving thread per node, and the shard leader's
 * thread is first.
 */
async function leasedCluster() {
  const cluster = await formedCluster(3);
  // A replica that has just started assumes that a former member still holds a lease.
  await cluster.run(leaseLengthMs / 100);
  await write(cluster, engineAt(cluster, 0), create('a', old));
  const isLeased = (engine: Engine): boolean => engine.deps.leaseBoard.read(shard) !== undefined;
  await cluster.until('leases', () => cluster.engines.every(isLeased));
  const engines = cluster.engines.toSorted((a, b) => Number(b.replicas.leads(shard)) - Number(a.replicas.leads(shard)));
  const [leader, follower, other] = engines;
  if (leader === undefined || follower === undefined || other === undefined) throw new Error('expected three nodes');
  const visitors = await Promise.all(engines.map(async (engine) => visitorsAt(cluster, engine)));
  return { cluster, leader, follower, other, visitors };
}

async function tookMs(cluster: TestCluster, work: () => Promise<unknown>): Promise<number> {
  const startMs = cluster.nowMs;
  await work();
  return cluster.nowMs - startMs;
}

it('a follower keeps its lease even if it is always one entry behind the quorum', async () => {
  const { cluster, leader, visitors } = await leasedCluster();
  const createNow = async (code: string): Promise<void> => {
    const payload = encodeList([create(code, old)], encodeCommand);
    leader.submit({ kind: 'write', shard, payload, timeoutMs: 1000 }, () => {});
    await cluster.pass(0);
  };
  for (let tick = 0; tick < (2 * leaseLengthMs) / 100; tick++) {
    await cluster.pass(100);
    leader.tick();
    // At first, the leader sends the second entry to only one follower (ADR 0040).
    await createNow(`first${tick}`);
    await createNow(`second${tick}`);
    for (const engine of cluster.engines) if (engine !== leader) engine.tick();
    await cluster.pass(0);
  }
  expect(visitors.map(({ now }) => now())).toEqual([old, old, old]);
});

/** Transfers leadership with an admin command. */
async function transferTo(cluster: TestCluster, from: Engine, to: Engine): Promise<void> {
  const responses: string[] = [];
  from.admin({ type: 'transferLeadership', shard, toNodeId: to.nodeId }, ({ type }) => responses.push(type));
  await cluster.until('a new leader', () => responses.length > 0 && to.replicas.leads(shard));
}

describe('read leases', () => {
  it('let every replica serve from memory without returning stale links', async () => {
    const { cluster, follower, visitors } = await leasedCluster();
    expect(visitors.map(({ now }) => now())).toEqual([old, old, old]);
    await write(cluster, follower, update('a', next));
    for (const { now, follow } of visitors) {
      expect(now()).not.toBe(old);
      expect(await follow()).toBe(next);
    }
    await cluster.run(1);
    expect(visitors.map(({ now }) => now())).toEqual([next, next, next]);
  });

  it('let every replica serve uncached links from its rows', async () => {
    const { cluster, leader, follower, other, visitors } = await leasedCluster();
    const [, visitor] = visitors;
    expect(visitor?.first()).toBe(old);
    expect(visitor?.first('missing')).toBeUndefined();
    await write(cluster, leader, { type: 'seal', generation: 1, format: chunkFormat });
    await write(cluster, leader, create('b', next));
    await cluster.run(2);
    expect([visitor?.first(), visitor?.first('b'), visitor?.now('b')]).toEqual([old, next, next]);
    // The other replicas serve neither version of the link under their leases until the partitioned replica
    // acknowledges the change or loses its lease.
    cluster.network.cut(other.nodeId);
    const response = write(cluster, leader, update('a', next));
    await cluster.run(2);
    expect(visitor?.first()).toBeUndefined();
    await response;
    await cluster.until(
      'a lease',
      () => follower.deps.leaseBoard.read(shard) !== undefined && visitor?.first() === next,
    );
    expect(visitor?.first()).toBe(next);
  });

  it("delay an update until a partitioned replica's lease expires, but do not delay a create", async () => {
    const { cluster, leader, other, visitors } = await leasedCluster();
    cluster.network.cut(other.nodeId);
    expect(await tookMs(cluster, async () => write(cluster, leader, create('b', old)))).toBeLessThan(500);
    let isSettled = false;
    const response = write(cluster, leader, update('a', next)).then(() => (isSettled = true));
    const startMs = cluster.nowMs;
    while (visitors[2]?.now() === old) {
      expect(isSettled).toBe(false);
      expect(visitors.slice(0, 2).map(({ now }) => now())).not.toContain(next);
      await cluster.run(1);
    }
    await response;
    expect(cluster.nowMs - startMs).toBeLessThanOrEqual(leaseLengthMs + 300);
    expect(await visitors[0]?.follow()).toBe(next);
    expect(await tookMs(cluster, async () => write(cluster, leader, update('a', old)))).toBeLessThan(500);
  });

  it("hide a transaction's keys until no node serves the old version of the link that it updated (L-I3)", async () => {
    const { cluster, leader, follower, other, visitors } = await leasedCluster();
    cluster.network.cut(other.nodeId);
    const dedup = { key: new Uint8Array(16).fill(1), fingerprint: new Uint8Array(8) };
    const [key, value] = [utf8('a'), utf8('moved')];
    const parts = [update('a', next), { type: 'kvPut', dedup, key, value, ifRevision: undefined }] as const;
    void write(cluster, leader, { type: 'atomicChange', dedup, parts });
    await cluster.run(2);
    const responses = [leader, follower].map(async (engine) => {
      const result = await readOne(cluster, engine, { type: 'kvGet', key });
      expect(visitors[2]?.now()).not.toBe(old);
      return result;
    });
    expect(await Promise.all(responses)).toMatchObject([{ row: { version: 1 } }, { row: { version: 1 } }]);
  });

  it('delay an error response only if it would reveal an unreleased change (L-I3)', async () => {
    const { cluster, leader, other, visitors } = await leasedCluster();
    await write(cluster, leader, create('b', old));
    cluster.network.cut(other.nodeId);
    const dedup = (id: number) => ({ key: new Uint8Array(16).fill(id), fingerprint: new Uint8Array(8) });
    const put = (id: number, key: string) =>
      ({ type: 'kvPut', dedup: dedup(id), key: utf8(key), value: utf8('moved'), ifRevision: 0 }) as const;
    const change = write(cluster, leader, {
      type: 'atomicChange',
      dedup: dedup(1),
      parts: [update('a', next), put(1, 'a')],
    });
    await cluster.run(2);
    expect(await write(cluster, leader, create('b', next))).toMatchObject({ kind: 'taken' });
    await write(cluster, leader, put(2, 'b'));
    expect(visitors[2]?.now()).toBe(old);
    expect(await write(cluster, leader, put(3, 'a'))).toMatchObject({ kind: 'revisionMismatch' });
    expect(visitors[2]?.now()).not.toBe(old);
    await change;
  });

  it('delay the "taken" response for a deleted code until no node serves the deleted link (L-I3)', async () => {
    const { cluster, leader, other, visitors } = await leasedCluster();
    cluster.network.cut(other.nodeId);
    const { dedup } = update('a', next);
    const deletion = write(cluster, leader, { type: 'deleteLink', dedup, code: 'a', ifRevision: undefined });
    await cluster.run(2);
    expect(await write(cluster, leader, create('a', next))).toMatchObject({ kind: 'taken', dead: true });
    expect(visitors[2]?.now()).toBeUndefined();
    await deletion;
  });

  it('do not delay a forwarded read while a change to a different link is unreleased', async () => {
    const { cluster, leader, other, visitors } = await leasedCluster();
    await write(cluster, leader, create('b', old));
    cluster.network.cut(other.nodeId);
    const change = write(cluster, leader, update('a', next));
    await cluster.run(2);
    expect(await readOne(cluster, leader, { type: 'link', code: 'b' })).toMatchObject({ kind: 'link' });
    expect(visitors[2]?.now()).toBe(old);
    await change;
  });

  it('from the old leader expire before the new leader acknowledges a change', async () => {
    const { cluster, leader, follower, other, visitors } = await leasedCluster();
    cluster.network.cut(leader.nodeId);
    await cluster.until('a new leader', () => [follower, other].some(({ replicas }) => replicas.leads(shard)));
    expect(await tookMs(cluster, async () => write(cluster, follower, create('b', old)))).toBeLessThan(500);
    // The old leader still serves the old link after the new leader is elected.
    expect(visitors[0]?.now()).toBe(old);
    await write(cluster, follower, update('a', next));
    expect(visitors[0]?.now()).toBeUndefined();
    cluster.network.heal(leader.nodeId);
    await cluster.run(20);
    expect(await visitors[0]?.follow()).toBe(next);
    expect(visitors[0]?.now()).toBe(next);
  });

  it('do not delay changes after a leader change, once every replica follows the new leader', async () => {
    const { cluster, leader, follower, other, visitors } = await leasedCluster();
    await transferTo(cluster, leader, follower);
    expect(visitors.map(({ now }) => now())).toEqual([old, old, old]);
    expect(await tookMs(cluster, async () => write(cluster, follower, update('a', next)))).toBeLessThan(500);
    for (const { now, follow } of visitors) {
      expect(now()).not.toBe(old);
      expect(await follow()).toBe(next);
    }
    // If a replica has not acknowledged a change, it may still hold a lease from the old leader.
    await transferTo(cluster, follower, leader);
    cluster.network.cut(other.nodeId);
    const response = write(cluster, leader, update('a', old));
    await cluster.run(5);
    expect(visitors[2]?.now()).toBe(next);
    expect(visitors[0]?.now()).toBeUndefined();
    await response;
    expect(visitors[2]?.now()).toBeUndefined();
  });

  it('do not delay changes under the next leader if the old leader shuts down gracefully', async () => {
    const { cluster, leader, follower } = await leasedCluster();
    const drained = leader.drain(20);
    await cluster.until('a new leader', () => !leader.replicas.leads(shard));
    await cluster.run(2);
    await drained;
    cluster.network.cut(leader.nodeId);
    expect(await tookMs(cluster, async () => write(cluster, follower, update('a', next)))).toBeLessThan(500);
  });

  it('of a removed replica expire before a new leader acknowledges a change', async () => {
    const { cluster, leader, follower, other, visitors } = await leasedCluster();
    // The replica does not learn that it was removed.
    cluster.network.cut(other.nodeId);
    const id = other.replicas.byShard.get(shard)?.replicaId ?? 0;
    const replica = leader.replicas.byShard.get(shard);
    expect(replica?.raw.proposeConfChange(confChangeV2([{ type: 'removeNode', nodeId: id }]))).toBe('ok');
    if (replica !== undefined) leader.replicas.activate(replica);
    const memberCounts = (): number[] =>
      [leader, follower].map(({ replicas }) => [...(replicas.byShard.get(shard)?.raw.members() ?? [])].length);
    await cluster.until('two members', () => memberCounts().every((count) => count === 2));
    await transferTo(cluster, leader, follower);
    expect(visitors[2]?.now()).toBe(old);
    await write(cluster, follower, update('a', next));
    expect(visitors[2]?.now()).toBeUndefined();
  });

  it('are not renewed while a configuration change is pending, because the change may remove lease holders', async () => {
    const { cluster, leader } = await leasedCluster();
    const raw = leader.replicas.byShard.get(shard)?.raw;
    if (raw === undefined) throw new Error('the node has no replica of the shard');
    Object.defineProperty(raw, 'isReconfiguring', { value: true });
    const areHeld = (): boolean[] =>
      cluster.engines.map(({ replicas }) => replicas.byShard.get(shard)?.leases.isHeld === true);
    await cluster.until('all leases expire', () => !areHeld().includes(true));
    await cluster.run(20);
    expect(areHeld()).toEqual([false, false, false]);
  });

  it('are given up when a node shuts down, so that changes need not wait for lease expiry', async () => {
    const { cluster, leader, other } = await leasedCluster();
    const drained = other.drain(5);
    await cluster.run(2);
    await drained;
    expect(other.deps.leaseBoard.read(shard)).toBeUndefined();
    cluster.network.cut(other.nodeId);
    expect(await tookMs(cluster, async () => write(cluster, leader, update('a', next)))).toBeLessThan(500);
  });

  it('are not acquired and do not delay changes if the feature is disabled', async () => {
    const cluster = await formedCluster(3, { hasLeases: false });
    await write(cluster, engineAt(cluster, 0), create('a', old));
    await cluster.run(60);
    for (const engine of cluster.engines) expect(engine.deps.leaseBoard.read(shard)).toBeUndefined();
    expect(await tookMs(cluster, async () => write(cluster, engineAt(cluster, 0), update('a', next)))).toBeLessThan(
      500,
    );
  });

  it('are not renewed for a lagging replica, so that the replica delays only the first change', async () => {
    const { cluster, leader, other } = await leasedCluster();
    const raw = other.replicas.byShard.get(shard)?.raw;
    if (raw === undefined) throw new Error('the node has no replica of the shard');
    const step = raw.step.bind(raw);
    raw.step = (message) => (message.type === 'MsgApp' ? 'ok' : step(message));
    const change = async (url: string): Promise<number> =>
      tookMs(cluster, async () => write(cluster, leader, update('a', url)));
    expect(await change(next)).toBeLessThanOrEqual(leaseLengthMs + 300);
    for (const url of [old, next, old]) expect(await change(url)).toBeLessThan(500);
    raw.step = step;
    await cluster.until('a lease', () => other.replicas.byShard.get(shard)?.leases.isHeld === true);
  });

  it('stay expired when the low 32 bits of the clock wrap around', async () => {
    const { cluster, other, visitors } = await leasedCluster();
    cluster.network.cut(other.nodeId);
    const day = 86_400_000;
    for (let days = 0; days < 30; days++) {
      cluster.nowMs += day;
      await cluster.run(1);
      expect(visitors[2]?.now()).toBeUndefined();
    }
  });

  it('delay reads only briefly if the leader\'s "released" message is lost, even on a node without leases', async () => {
    const cluster = await formedCluster(3, { hasLeases: false });
    await write(cluster, engineAt(cluster, 0), create('a', old));
    await cluster.run(60);
    const follower = cluster.engines.find(({ replicas }) => !replicas.leads(shard));
    const leases = follower?.replicas.byShard.get(shard)?.leases;
    if (follower === undefined || leases === undefined)
      throw new Error('expected a follower with a replica of the shard');
    const visitors = await visitorsAt(cluster, follower);
    const receive = leases.receive.bind(leases);
    leases.receive = (message) => (message.kind === 'released' ? undefined : receive(message));
    await write(cluster, engineAt(cluster, 0), update('a', next));
    expect(await tookMs(cluster, async () => expect(await visitors.follow()).toBe(next))).toBeLessThan(500);
  });

  it('do not delay reads after a single-node cluster restarts, if no link changed recently', async () => {
    const cluster = await formedCluster(1);
    await write(cluster, engineAt(cluster, 0), create('a', old));
    await cluster.run(80);
    await cluster.stop(0);
    const engine = cluster.start(0);
    await cluster.until('a leader', () => engine.replicas.leads(shard));
    let visitors: Awaited<ReturnType<typeof visitorsAt>> | undefined;
    expect(await tookMs(cluster, async () => (visitors = await visitorsAt(cluster, engine)))).toBeLessThan(500);
    expect(await visitors?.follow()).toBe(old);
  });
});
