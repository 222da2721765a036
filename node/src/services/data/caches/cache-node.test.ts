// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { cacheLimits } from '@shortlink/common/data/cache-limits.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { describe, expect, it, vi } from 'vitest';
import { cacheNamed } from '../../../core/cluster/caches.ts';
import type { CacheInfo } from '../../../core/cluster/cluster-map.ts';
import type { MetaCommand } from '../../../core/cluster/meta-commands.ts';
import type { AdminRequest, AdminResponse } from '../../../ports/admin.ts';
import type { CacheRequest, CacheResponse } from '../../../ports/cache-peers.ts';
import type { Clock } from '../../../ports/clock.ts';
import { callWithin } from '../../../ports/deadline.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { CacheDirectory } from './cache-directory.ts';
import { takeoverMs } from './cache-host.ts';
import { CacheNode } from './cache-node.ts';
import { FakeMeta } from './testing/fake-meta.ts';

type Deliver = () => Promise<CacheResponse>;

/** A three-node cluster in which n0 owns the cache `c`. Each node's monotonic clock has a different origin. */
class Cluster {
  readonly time = new ManualClock();
  readonly meta = new FakeMeta();
  readonly isolated = new Set<string>();
  readonly outcomes: string[] = [];
  intercept = async (_request: CacheRequest, deliver: Deliver): Promise<CacheResponse> => deliver();
  readonly #nodes = new Map<string, CacheNode>();
  readonly #clocks = new Map<string, Clock>();
  #draws = 0;

  static async start(capacityBytes = Infinity): Promise<Cluster> {
    const cluster = new Cluster();
    for (const id of ['n0', 'n1', 'n2']) cluster.restart(id, capacityBytes);
    cluster.apply({ type: 'putCache', cache: { name: 'c', sizeBytes: cacheLimits.defaultBytes } });
    await cluster.time.advance(takeoverMs);
    return cluster;
  }

  get cache(): CacheInfo {
    return defined(cacheNamed(this.meta.map(), 'c'), 'the cache');
  }

  node(id: string): CacheNode {
    return defined(this.#nodes.get(id), id);
  }

  options(id: string): CallOptions {
    return callWithin(defined(this.#clocks.get(id), id), 5000);
  }

  restart(nodeId: string, capacityBytes = Infinity): void {
    const admin = async (request: AdminRequest): Promise<AdminResponse> => {
      await this.sleep(0);
      if (this.isolated.has(nodeId)) return { type: 'unavailable', message: '' };
      return this.meta.admin(request).finally(() => this.#publish());
    };
    const originMs = 1e6 * ++this.#draws;
    const clock = { nowMs: () => this.time.nowMs(), monotonicMs: () => originMs + this.time.monotonicMs() };
    this.#clocks.set(nodeId, clock);
    const node = new CacheNode({
      nodeId,
      capacityBytes,
      directory: new CacheDirectory({ admin }, clock),
      clock,
      timers: this.time,
      random: { int: () => ++this.#draws, bytes: () => Uint8Array.of(++this.#draws) },
      peers: { call: async (to, request) => this.intercept(request, async () => this.node(to).handle(request)) },
      onHandover: (_, outcome) => this.outcomes.push(outcome),
    });
    this.#nodes.set(nodeId, node);
    this.#publish();
  }

  apply(command: MetaCommand): AdminResponse {
    const response = this.meta.apply(command);
    this.#publish();
    return response;
  }

  async sleep(ms: number): Promise<void> {
    await new Promise<void>((resolve) => void this.time.after(ms, resolve));
  }

  /** Advances the fake clock until `work` has finished. */
  async finish<T>(work: Promise<T>): Promise<T> {
    const state = { isDone: false };
    void work.finally(() => (state.isDone = true));
    for (await this.time.advance(0); !state.isDone;) await this.time.advance(50);
    return work;
  }

  /** Runs a command on the cache `c` through the node `id`, and returns the reply or the error. */
  async call(id: string, ...args: readonly string[]): Promise<unknown> {
    const replies = this.node(id).execute({ cache: 'c', commands: [args], isAtomic: true }, this.options(id));
    return this.finish(
      replies.then(
        ([reply]) => reply,
        (error: unknown) => error,
      ),
    );
  }

  #publish(): void {
    for (const [id, node] of this.#nodes) if (!this.isolated.has(id)) node.directory.learn(this.meta.map());
  }
}

describe('the owner of a cache', () => {
  it('while partitioned, does not serve a value that a new owner has deleted', async () => {
    const cluster = await Cluster.start();
    await cluster.call('n0', 'set', 'session', 'secret');
    cluster.isolated.add('n0');
    cluster.apply({ type: 'assignCache', name: 'c', replaces: cluster.cache.claim, nodeId: 'n1' });
    expect(await cluster.call('n0', 'get', 'session')).toBe('secret');
    expect(await cluster.call('n2', 'del', 'session')).toBe(0);
    expect(await cluster.call('n0', 'get', 'session')).toMatchObject({ kind: 'unavailable' });
    cluster.isolated.clear();
    expect(await cluster.call('n0', 'get', 'session')).toBeNull();
  });

  it('starts a new epoch after a crash', async () => {
    const cluster = await Cluster.start();
    await cluster.call('n1', 'set', 'a', '1');
    const { epoch } = cluster.cache;
    cluster.restart('n0');
    expect(await cluster.call('n1', 'get', 'a')).toBeNull();
    expect(cluster.cache.epoch).toBeGreaterThan(epoch);
  });

  it('evicts entries early if the node has less memory than the configured cache size', async () => {
    const cluster = await Cluster.start(2 ** 20);
    for (const key of ['a', 'b', 'c']) await cluster.call('n1', 'set', key, 'x'.repeat(400_000));
    expect(await cluster.call('n1', 'keys', '*')).toEqual(['b', 'c']);
  });
});

describe('a node that forwards commands to the cache owner', () => {
  it('does not repeat a command whose response was lost', async () => {
    const cluster = await Cluster.start();
    cluster.intercept = async (_, deliver) => deliver().then(() => ({ type: 'unknown' }));
    expect(await cluster.call('n1', 'incr', 'n')).toMatchObject({ kind: 'timeout' });
    expect(await cluster.call('n0', 'get', 'n')).toBe('1');
  });
});

describe('a handover', () => {
  it('keeps values, TTLs and the epoch, and loses no concurrent increment', async () => {
    const cluster = await Cluster.start();
    await cluster.call('n0', 'set', 'a', '1', 'px', '60000');
    const [{ epoch }, endMs] = [cluster.cache, cluster.time.nowMs() + 60_000];
    cluster.intercept = async ({ type }, deliver) => cluster.sleep(type === 'execute' ? 0 : 100).then(deliver);
    const leaving = cluster.node('n0').handovers.leave(5000);
    for (let n = 1; n <= 10; n++) {
      expect(await cluster.call('n2', 'incr', 'a')).toBe(1 + n);
      await cluster.time.advance(30);
    }
    await cluster.finish(leaving);
    expect(cluster.cache).toMatchObject({ owner: 'n1', epoch });
    expect(await cluster.call('n0', 'pttl', 'a')).toBe(endMs - cluster.time.nowMs());
  });

  it('transfers only the most recently used entries if it runs out of time', async () => {
    const cluster = await Cluster.start();
    for (const key of ['a', 'b', 'c', 'd']) await cluster.call('n0', 'set', key, 'x'.repeat(300_000));
    await cluster.call('n0', 'get', 'a');
    cluster.intercept = async ({ type }, deliver) => cluster.sleep(type === 'entries' ? 600 : 0).then(deliver);
    await cluster.finish(cluster.node('n0').handovers.leave(1000));
    expect([await cluster.call('n2', 'keys', '*'), cluster.outcomes]).toEqual([['a', 'd'], ['partial']]);
  });

  it('lets a large cache use the time that small caches do not need', async () => {
    const cluster = await Cluster.start();
    for (const name of 'defghijk')
      cluster.apply({ type: 'putCache', cache: { name, sizeBytes: cacheLimits.minBytes } });
    for (const { name, claim } of cluster.meta.map().caches?.filter(({ owner }) => owner !== 'n0') ?? [])
      cluster.apply({ type: 'assignCache', name, replaces: claim, nodeId: 'n0' });
    await cluster.time.advance(takeoverMs);
    for (const key of ['a', 'b', 'c', 'd']) await cluster.call('n0', 'set', key, 'x'.repeat(300_000));
    cluster.intercept = async ({ type }, deliver) => cluster.sleep(type === 'entries' ? 200 : 0).then(deliver);
    await cluster.finish(cluster.node('n0').handovers.leave(1000));
    expect(cluster.outcomes).toEqual(Array.from({ length: 9 }, () => 'complete'));
  });

  it("does not let the receiving node's caches exceed that node's memory limit", async () => {
    const capacityBytes = 2 ** 20;
    const cluster = await Cluster.start(capacityBytes);
    for (const name of 'de') cluster.apply({ type: 'putCache', cache: { name, sizeBytes: cacheLimits.defaultBytes } });
    await cluster.time.advance(takeoverMs);
    const commands = Array.from({ length: 9 }, (_, i) => ['set', `k${i}`, 'x'.repeat(100_000)]);
    for (const cache of 'cde')
      await cluster.finish(cluster.node('n0').execute({ cache, commands, isAtomic: true }, cluster.options('n0')));
    const { host } = cluster.node('n1');
    const claim = host.claim.bind(host);
    let heldBytes = 0;
    vi.spyOn(host, 'claim').mockImplementation(async (cache, contents) => {
      heldBytes = [...host.holdings.values()].reduce((sum, { store }) => sum + store.bytes, contents?.bytes ?? 0);
      return claim(cache, contents);
    });
    await cluster.finish(cluster.node('n0').handovers.leave(5000));
    expect(heldBytes).toBeGreaterThan(capacityBytes / 2);
    expect(heldBytes).toBeLessThanOrEqual(capacityBytes);
    expect(await cluster.call('n2', 'exists', 'k0', 'k8')).toBe(1);
  });

  it('succeeds even if the `begin` message of an abandoned attempt is processed late', async () => {
    const cluster = await Cluster.start();
    await cluster.call('n0', 'set', 'a', '1');
    const { directory, handovers } = cluster.node('n1');
    vi.spyOn(directory, 'refresh').mockImplementationOnce(async () => cluster.sleep(50).then(() => true));
    void handovers.receive({ type: 'begin', cache: 'c', claim: cluster.cache.claim });
    cluster.intercept = async ({ type }, deliver) => cluster.sleep(type === 'commit' ? 100 : 0).then(deliver);
    await cluster.finish(cluster.node('n0').handovers.leave(5000));
    expect([cluster.cache.owner, await cluster.call('n2', 'get', 'a')]).toEqual(['n1', '1']);
  });

  it('does not choose a target node that is also shutting down', async () => {
    const cluster = await Cluster.start();
    await cluster.call('n0', 'set', 'a', '1');
    await cluster.finish(Promise.all(['n1', 'n0'].map(async (id) => cluster.node(id).handovers.leave(5000))));
    expect([cluster.cache.owner, await cluster.call('n2', 'get', 'a')]).toEqual(['n2', '1']);
  });

  it('is retried if it fails on a draining node, and that node serves the cache in the meantime', async () => {
    const cluster = await Cluster.start();
    await cluster.call('n0', 'set', 'a', '1');
    cluster.apply({ type: 'setNodeState', nodeId: 'n0', state: 'draining' });
    for (const [lost, owner] of [
      ['commit', 'n0'],
      ['nothing', 'n1'],
    ]) {
      cluster.intercept = async ({ type }, deliver) => (type === lost ? { type: 'unknown' } : deliver());
      cluster.node('n0').tick();
      await cluster.time.advance(100);
      expect([await cluster.call('n2', 'get', 'a'), cluster.cache.owner]).toEqual(['1', owner]);
    }
  });
});
