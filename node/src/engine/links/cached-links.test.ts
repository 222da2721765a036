// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { chunkFormat } from '../../core/lifecycle/testing/chunk-format.ts';
import type { LinkResolution } from '../../core/links/reads/resolution.ts';
import type { Command } from '../../core/statemachine/commands/table.ts';
import type { ReadOp } from '../../core/statemachine/reads/base/reads.ts';
import { noColdTier } from '../../ports/cold-tier.ts';
import type { KvReader } from '../../ports/kv-engine.ts';
import { readLocally } from '../client/local-reads.ts';
import { ShardsClient } from '../client/shards-client.ts';
import { TieredReader } from '../client/tiered-reader.ts';
import type { ReadView } from '../contract/engine-api.ts';
import type { Engine } from '../engine.ts';
import { ShardMachine } from '../machines/shard-machine.ts';
import { create, engineAt, formedCluster, write } from '../testing/engine-client.ts';
import type { TestCluster } from '../testing/test-cluster.ts';
import { ConfirmedResolver } from './cache/confirmed-resolver.ts';
import { LinkCache } from './cache/link-cache.ts';

const shard = 1;
const timeoutMs = 20_000;
let updates = 0;

function update(code: string, url: string): Extract<Command, { readonly type: 'updateLink' }> {
  updates++;
  const key = Uint8Array.from({ length: 16 }, (_, i) => (i < 4 ? (updates >>> (8 * i)) & 0xff : 0xee));
  const dedup = { key, fingerprint: new Uint8Array(8) };
  return { type: 'updateLink', dedup, code, ifRevision: undefined, url, expiresAtMs: undefined, disabled: undefined };
}

/** Simulates a serving thread of a node, and counts its RocksDB reads. */
function servingThread(cluster: TestCluster, engine: Engine) {
  const { kv, linkVersions, clock, random } = engine.deps;
  let rowsRead = 0;
  const reader: KvReader = {
    get: (column, key) => {
      rowsRead++;
      return kv.get(column, key);
    },
    getMany: (column, keys) => kv.getMany(column, keys),
    scan: (column, range, options) => kv.scan(column, range, options),
    cursor: (column, range) => kv.cursor(column, range),
  };
  const linkCache = new LinkCache(linkVersions, 1_000_000);
  const timers = {
    after: (_delayMs: number, run: () => void) => {
      queueMicrotask(run);
      return () => {};
    },
  };
  const shards = new ShardsClient({ engine, clock, timers, random, reader, coldTier: noColdTier, linkCache });
  const resolve = async (...codes: string[]): Promise<readonly (LinkResolution | undefined)[]> => {
    let outcome: readonly (LinkResolution | undefined)[] | undefined;
    void shards
      .resolve(shard, codes, { consistency: 'linearizable', deadlineMs: Infinity })
      .then(async (resolutions) => Promise.all(resolutions.map(async (one) => one)))
      .then((resolutions) => (outcome = resolutions));
    await cluster.until('a resolution', () => outcome !== undefined);
    return outcome ?? [];
  };
  return { shards, resolve, rowsRead: () => rowsRead };
}

function found(url: string): LinkResolution {
  return {
    kind: 'found',
    url,
    expiresAtMs: undefined,
    createRevision: expect.any(Number),
    creatorId: expect.any(String),
  };
}

function viewOf(engine: Engine): ReadView {
  const machine = engine.host.replicasByShard.get(shard)?.machine;
  if (!(machine instanceof ShardMachine)) throw new Error('no shard here');
  return machine.view(0);
}

/** Resolves the code `a` through `view`, using `cache` in front of `reader`. `meanwhile` runs just before the read. */
async function resolveOne(
  reader: KvReader,
  cache: LinkCache,
  view: ReadView,
  meanwhile: () => Promise<unknown> = async () => {},
) {
  const tiers = new TieredReader(reader, noColdTier, { nowMs: () => 0, monotonicMs: () => 0 });
  const reads = {
    withView: async (through: ReadView, operations: readonly ReadOp[]) =>
      tiers.read(shard, through, operations, { deadlineMs: timeoutMs }),
    withNewView: async () => expect.fail('one view is enough'),
  };
  const resolver = new ConfirmedResolver(cache, reads, shard, ['a']);
  await meanwhile();
  const resolutions = await resolver.resolve(view);
  return resolutions?.[0];
}

describe('cached links (H-I12)', () => {
  it('are served without reading RocksDB, and are never stale after a change', async () => {
    const cluster = await formedCluster(3);
    const threads = cluster.engines.map((engine) => servingThread(cluster, engine));
    await write(cluster, engineAt(cluster, 0), create('a', 'https://a.example/0'));
    for (let i = 0; i < 6; i++) {
      for (const { resolve, rowsRead } of threads) {
        expect(await resolve('a', 'none', 'a')).toEqual([
          found(`https://a.example/${i}`),
          { kind: 'notFound' },
          found(`https://a.example/${i}`),
        ]);
        await resolve('a');
        const before = rowsRead();
        expect(await resolve('a')).toEqual([found(`https://a.example/${i}`)]);
        expect(rowsRead()).toBe(before);
      }
      await write(cluster, engineAt(cluster, i % 3), update('a', `https://a.example/${i + 1}`));
    }
  });

  it('do not make a stale read wait for a quorum', async () => {
    const cluster = await formedCluster(3);
    const { shards, resolve } = servingThread(cluster, engineAt(cluster, 0));
    await write(cluster, engineAt(cluster, 0), create('a', 'https://a.example/'));
    await resolve('a');
    // The cluster delivers no messages from here on.
    const resolutions = await shards.resolve(shard, ['a'], { consistency: 'stale', deadlineMs: Infinity });
    expect(resolutions).toEqual([found('https://a.example/')]);
  });

  it('report whether a removed link is blocked, from the moment of the block', async () => {
    const cluster = await formedCluster(1);
    const engine = engineAt(cluster, 0);
    const { resolve, rowsRead } = servingThread(cluster, engine);
    const nextDedup = () => update('a', '').dedup;
    await write(cluster, engine, create('a', 'https://a.example/'));
    await write(cluster, engine, { type: 'deleteLink', dedup: nextDedup(), code: 'a', ifRevision: undefined });
    expect(await resolve('a')).toEqual([{ kind: 'gone' }]);
    await write(cluster, engine, { type: 'blockLink', dedup: nextDedup(), code: 'a', blocked: true });
    await resolve('a');
    const before = rowsRead();
    expect(await resolve('a')).toEqual([{ kind: 'gone', isBlocked: true }]);
    expect(rowsRead()).toBe(before);
  });

  it('are invalidated after a change reaches RocksDB and before the client receives the response', async () => {
    const cluster = await formedCluster(1);
    const engine = engineAt(cluster, 0);
    await write(cluster, engine, create('a', 'https://a.example/0'));
    const { kv, linkVersions } = engine.deps;
    const place = linkVersions.bucketOf(shard, 'a');
    const first = linkVersions.at(place);
    const urlInStore = (): string => {
      const local = readLocally(kv, { shard, view: viewOf(engine), cold: undefined }, [{ type: 'link', code: 'a' }]);
      const result = local.kind === 'results' ? local.results[0] : undefined;
      return result?.kind === 'link' ? result.link.url : 'nothing';
    };
    const seen: string[] = [];
    const record = (when: string): void => void seen.push(`${when}: ${urlInStore()} ${linkVersions.at(place) - first}`);
    const storeWrite = kv.write.bind(kv);
    kv.write = (batch, options) => {
      storeWrite(batch, options);
      if (seen.length === 0 && urlInStore() !== 'https://a.example/0') record('in the store');
    };
    const acknowledged = write(cluster, engine, update('a', 'https://a.example/1')).then(() => record('answered'));
    engine.barrier(shard, timeoutMs, () => record('view'));
    await acknowledged;
    expect(seen[0]).toBe('in the store: https://a.example/1 0');
    expect(seen.slice(1).toSorted()).toEqual(['answered: https://a.example/1 1', 'view: https://a.example/1 1']);
  });

  it('do not include a link that changed while it was being read', async () => {
    const cluster = await formedCluster(1);
    const engine = engineAt(cluster, 0);
    await write(cluster, engine, create('a', 'https://a.example/0'));
    const { kv, linkVersions } = engine.deps;
    const cache = new LinkCache(linkVersions, 1_000_000);
    const view = viewOf(engine);
    // Simulates the engine thread incrementing the link's version between the read and the cache insert.
    const reader: KvReader = {
      ...{ getMany: kv.getMany.bind(kv), scan: kv.scan.bind(kv), cursor: kv.cursor.bind(kv) },
      get: (column, key) => {
        const value = kv.get(column, key);
        linkVersions.increment(shard, new TextEncoder().encode('a'));
        return value;
      },
    };
    expect(await resolveOne(reader, cache, view)).toEqual(found('https://a.example/0'));
    expect(cache.find('a', view)).toBeUndefined();
  });

  it('do not include a link that was read through a view from before a seal and an update', async () => {
    const cluster = await formedCluster(1);
    const engine = engineAt(cluster, 0);
    await write(cluster, engine, create('a', 'https://a.example/0'));
    const { kv, linkVersions } = engine.deps;
    const cache = new LinkCache(linkVersions, 1_000_000);
    const change = async (): Promise<void> => {
      await write(cluster, engine, { type: 'seal', generation: 1, format: chunkFormat });
      await write(cluster, engine, update('a', 'https://a.example/1'));
    };
    // This read began before the change, so it may return the old link. Later reads must not.
    expect(await resolveOne(kv, cache, viewOf(engine), change)).toEqual(found('https://a.example/0'));
    expect(cache.find('a', viewOf(engine))).toBeUndefined();
    expect(await resolveOne(kv, cache, viewOf(engine))).toEqual(found('https://a.example/1'));
  });

  it('do not include a link whose slot was replaced during the read', async () => {
    const cluster = await formedCluster(1);
    const engine = engineAt(cluster, 0);
    await write(cluster, engine, create('a', 'https://a.example/0'));
    const { kv, linkVersions } = engine.deps;
    const cache = new LinkCache(linkVersions, 1_000_000);
    const view = { ...viewOf(engine), slot: 4711 };
    expect(await resolveOne(kv, cache, view)).toBeUndefined();
    expect(cache.takeStats().bytes).toBe(0);
  });

  it('are invalidated when a snapshot replaces the slot', async () => {
    const cluster = await formedCluster(3);
    await write(cluster, engineAt(cluster, 0), create('a', 'https://a.example/0'));
    const offline = cluster.engines.findIndex((engine) => engine.host.replicasByShard.get(shard)?.isLeader !== true);
    const thread = servingThread(cluster, engineAt(cluster, offline));
    expect(await thread.resolve('a')).toEqual([found('https://a.example/0')]);
    const slotBefore = viewOf(engineAt(cluster, offline)).slot;
    cluster.network.cut(engineAt(cluster, offline).nodeId);
    const other = engineAt(cluster, (offline + 1) % 3);
    await write(cluster, other, update('a', 'https://a.example/1'));
    for (let i = 0; i < 300; i++) await write(cluster, other, create(`s${i}`, 'https://s.example/'));
    cluster.network.heal(engineAt(cluster, offline).nodeId);
    expect(await thread.resolve('a')).toEqual([found('https://a.example/1')]);
    expect(viewOf(engineAt(cluster, offline)).slot).not.toBe(slotBefore);
  });
});
