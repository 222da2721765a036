// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { equalBytes } from '@shortlink/common/bytes.ts';
import { expect, it, vi } from 'vitest';
import { changedEngine } from '../../../sim/mutants/changed-engine.ts';
import { zlibChunkCodec as codec } from '../../adapters/system/zlib-chunk-codec.ts';
import type { Command } from '../../core/statemachine/commands/table.ts';
import { shardPrefixRanges, shardStateKey } from '../../core/statemachine/rows/keys.ts';
import { dedup } from '../../core/statemachine/testing/commands.ts';
import { newRedirectService } from '../../services/links/visit/redirect.ts';
import type { Resolution } from '../../services/links/visit/redirect.ts';
import { ShardsClient } from '../client/shards-client.ts';
import type { ChunkCluster, ChunkNode } from '../cold/testing/chunk-cluster.ts';
import { LifecycleCluster, stages } from '../cold/testing/lifecycle-stages.ts';
import { ReshardingCluster, splitAt } from '../resharding/testing/resharding-cluster.ts';
import { create, write } from '../testing/engine-client.ts';
import { LeasedResolver } from './cache/leased-resolver.ts';
import { LinkCache } from './cache/link-cache.ts';
import { LocalChunkReader } from './cache/local-chunk-reader.ts';

const next = 'https://example.com/next';

function update(code: string, url = next): Command {
  const unchanged = { ifRevision: undefined, expiresAtMs: undefined, disabled: undefined };
  return { type: 'updateLink', dedup: dedup(), code, url, ...unchanged };
}

function outcomeOf(resolution: Resolution | undefined): string | undefined {
  return resolution?.kind === 'found' ? resolution.url : resolution?.kind;
}

/** Creates a redirect thread. By default its cache holds nothing, so every redirect reads the link. */
function redirectThread(chunks: ChunkCluster, { engine, files, cold }: ChunkNode, cacheBytes = 1) {
  const { kv: reader, linkVersions: versions, leaseBoard: leases, pulse, clock, random } = engine.deps;
  const cache = new LinkCache(versions, cacheBytes);
  const disk = { readMs: 0, nowMs: 0 };
  const local = new LocalChunkReader({
    reader,
    tails: cold,
    codec,
    files: {
      read: (...range) => {
        disk.nowMs += disk.readMs;
        return files.blocking.read(...range);
      },
      closeFiles: () => {},
    },
    clock: { monotonicMs: () => disk.nowMs, cpuWaitMs: () => 0 },
    onRead: () => {},
    onSlowRead: () => {},
  });
  const known = new LeasedResolver({ leases, versions, pulse, cache, clock, reader, chunks: local });
  const barrier = vi.fn<typeof engine.barrier>((...call) => engine.barrier(...call));
  const shards = new ShardsClient({
    engine: changedEngine(engine, { barrier }),
    timers: { after: () => () => {} },
    clock,
    random,
    reader,
    coldTier: cold,
    linkVersions: versions,
    leaseBoard: leases,
    linkCache: cache,
    knownLinks: known,
  });
  const service = newRedirectService(shards, { consistency: 'linearizable', clock, timeoutMs: 10_000 }, known);
  const resolve = async (...codes: string[]) =>
    chunks.atRest(
      service.resolve(codes).then(async (all) => Promise.all(all.map(async (one) => outcomeOf(await one)))),
    );
  /** Returns the outcome of a redirect, and how it was served. */
  const follow = async (code: string) => {
    const now = service.now?.(code);
    if (now !== undefined) return [outcomeOf(now), 'synchronously'];
    barrier.mockClear();
    const [outcome] = await resolve(code);
    return [outcome, barrier.mock.calls.length === 0 ? 'under the lease' : 'after a barrier'];
  };
  /** Follows a link until the thread has borrowed all tails that the link needs. */
  const warm = async (code: string): Promise<void> => {
    for (let i = 0; i < 4; i++) {
      local.sweep();
      await follow(code);
      await chunks.cluster.run(1);
    }
  };
  return { follow, resolve, warm, disk, barrier, cache, known };
}

/** Starts three nodes whose link `c0` has its previous destination in one chunk, and `next` in a newer one. */
async function updatedInChunks() {
  const lifecycle = await LifecycleCluster.start();
  const { chunks } = lifecycle;
  await write(chunks.cluster, lifecycle.leader.engine, update('c0'));
  await lifecycle.advance('retired');
  const [newest] = lifecycle.records().chunks.toSorted((a, b) => b.lastGeneration - a.lastGeneration);
  const { name } = defined(newest, 'a chunk').object;
  const holder = defined(
    chunks.nodes.find(({ files }) => files.files.has(name)),
    'a holder',
  );
  // The holder gets every chunk, so that the previous destination is always within reach.
  for (const { files } of chunks.nodes) for (const [one, bytes] of files.files) holder.files.files.set(one, bytes);
  return { lifecycle, chunks, name, holder };
}

it('serves a cold link under the lease, and synchronously if the node has a copy', async () => {
  const { chunks, name, holder } = await updatedInChunks();
  const near = redirectThread(chunks, holder);
  expect(await near.follow('c0')).toEqual([next, 'under the lease']);
  await near.warm('c1');
  expect(await near.follow('c0')).toEqual([next, 'synchronously']);
  expect(await near.follow('c1')).toEqual(['https://example.com/1', 'synchronously']);

  const other = defined(
    chunks.nodes.find(({ files }) => !files.files.has(name)),
    'a node without a copy',
  );
  const far = redirectThread(chunks, other);
  await far.warm('c1');
  expect(await far.follow('c0')).toEqual([next, 'under the lease']);
  expect(other.tiers).toContain('holder');
});

it('serves a link from the object store under the lease, and then from the cache', async () => {
  const { chunks, holder } = await updatedInChunks();
  for (const { files } of chunks.nodes) files.files.clear();
  const thread = redirectThread(chunks, holder, 100_000);
  expect(await thread.follow('c0')).toEqual([next, 'under the lease']);
  expect(holder.tiers.at(-1)).toBe('store');
  expect(await thread.follow('c0')).toEqual([next, 'synchronously']);
  expect(thread.cache.takeStats()).toMatchObject({ hits: 1, misses: 1 });
});

it.each<[string, (node: ChunkNode, name: string) => unknown]>([
  ['deleted', ({ files }, name) => files.files.delete(name)],
  ['truncated', ({ files }, name) => files.files.set(name, Uint8Array.of(2))],
  ['corrupt', ({ files }, name) => files.corrupt(name, 40)],
])('does not fall back to an older chunk if the local copy is %s (L-I10)', async (_how, damage) => {
  const { chunks, name, holder } = await updatedInChunks();
  const thread = redirectThread(chunks, holder);
  await thread.warm('c1');
  damage(holder, name);
  expect(await thread.follow('c0')).toEqual([next, 'under the lease']);
});

it('reads asynchronously while the disk is slow, and synchronously again afterwards', async () => {
  const { chunks, holder } = await updatedInChunks();
  const { follow, warm, disk } = redirectThread(chunks, holder);
  await warm('c1');
  disk.readMs = 6;
  expect(await follow('c0')).toEqual([next, 'synchronously']);
  expect(await follow('c0')).toEqual([next, 'under the lease']);
  disk.readMs = 0;
  disk.nowMs += 1000;
  expect(await follow('c0')).toEqual([next, 'synchronously']);
});

it('confirms all unknown codes of a batch with one barrier, and cold links only without a lease', async () => {
  const { chunks, holder } = await updatedInChunks();
  const { resolve, follow, warm, barrier } = redirectThread(chunks, holder);
  for (const code of ['c1-x', 'c2-x', 'c3-x']) await warm(code);
  barrier.mockClear();
  expect(await resolve('c1-x', 'c0', 'c2-x', 'c3-x')).toEqual(['notFound', next, 'notFound', 'notFound']);
  expect(barrier).toHaveBeenCalledOnce();
  holder.engine.replicas.byShard.get(1)?.leases.end();
  expect(await follow('c0')).toEqual([next, 'after a barrier']);
});

it('serves no previous state at any stage of a generation (L-I10)', async () => {
  const lifecycle = await LifecycleCluster.start();
  const { chunks } = lifecycle;
  const threads = chunks.nodes.flatMap((node) => [redirectThread(chunks, node), redirectThread(chunks, node, 100_000)]);
  const codes = ['c0', 'c1', 'c2'];
  for (const thread of threads) for (const code of codes) await thread.warm(code);
  const changes: Command[] = [
    update('c0'),
    { type: 'deleteLink', dedup: dedup(), code: 'c1', ifRevision: undefined },
    { type: 'purgeLink', dedup: dedup(), code: 'c2' },
  ];
  for (const change of changes) await write(chunks.cluster, lifecycle.leader.engine, change);
  for (const stage of stages) {
    await lifecycle.advance(stage);
    for (const { follow } of [...threads, ...threads]) {
      const outcomes = [];
      for (const code of codes) outcomes.push((await follow(code))[0]);
      expect(outcomes, stage).toEqual([next, 'gone', 'gone']);
    }
  }
});

it('reads the shard state again only if entries were applied before or during a lookup (L-I14)', async () => {
  const { chunks, holder } = await updatedInChunks();
  const { follow, warm } = redirectThread(chunks, holder);
  await warm('c0');
  await follow('c0');
  const { kv, pulse } = holder.engine.deps;
  const stateKey = shardStateKey({
    shard: 1,
    slot: defined(holder.engine.replicas.byShard.get(1), 'a replica').machine.slot,
  });
  const read = kv.getMany.bind(kv);
  const getMany = vi.spyOn(kv, 'getMany');
  const readsState = async (): Promise<boolean> => {
    getMany.mockClear();
    expect(await follow('c0')).toEqual([next, 'synchronously']);
    return getMany.mock.calls.some(([, keys]) => keys.some((key) => equalBytes(key, stateKey)));
  };
  expect(await readsState()).toBe(false);
  pulse.notify(1);
  expect(await readsState()).toBe(true);
  expect(await readsState()).toBe(false);
  getMany.mockImplementationOnce((...call) => {
    pulse.notify(1);
    return read(...call);
  });
  expect(await readsState()).toBe(true);
});

it('caches no previous destination if the replica is removed during a lookup (L-I14)', async () => {
  const { lifecycle, chunks, holder } = await updatedInChunks();
  const { warm, cache, known } = redirectThread(chunks, holder, 100_000);
  await warm('c0');
  await write(chunks.cluster, lifecycle.leader.engine, update('c0', 'https://example.com/newest'));
  await chunks.cluster.run(2);
  // This lookup reads the shard state, so that the next one skips it.
  known.find(1, 'unknown');
  const { kv } = holder.engine.deps;
  const replica = defined(holder.engine.replicas.byShard.get(1), 'a replica');
  const { slot } = replica.machine;
  const read = kv.getMany.bind(kv);
  vi.spyOn(kv, 'getMany').mockImplementationOnce((...call) => {
    replica.close('this replica was removed from the shard');
    for (const range of shardPrefixRanges(1, slot)) kv.deleteRange('state', range);
    return read(...call);
  });
  expect(known.find(1, 'c0')).toBeUndefined();
  expect(replica.isClosed).toBe(true);
  // A read that was confirmed just before the removal still looks for entries of that slot.
  expect(cache.findLink('c0', { slot, timeMs: 0 })).toBeUndefined();
});

it("does not serve a link from its previous shard's chunks after a split", async () => {
  const cluster = await ReshardingCluster.start({ nodes: 3, sealAfterBytes: 1 });
  const { chunks } = cluster;
  await cluster.write(create('z1', 'https://example.com/old'));
  await cluster.makeCold();
  const holder = defined(
    chunks.nodes.find(({ files }) => files.files.size > 0),
    'a holder',
  );
  const { follow, warm } = redirectThread(chunks, holder);
  await warm('z1');
  expect(await follow('z1')).toEqual(['https://example.com/old', 'synchronously']);
  await cluster.complete(splitAt(1, 'm'));
  await cluster.write(update('z1'));
  expect((await follow('z1'))[0]).toBe(next);
});
