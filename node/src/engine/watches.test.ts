// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { describe, expect, it } from 'vitest';
import { sha256 } from '../adapters/system/sha256.ts';
import type { Dedup } from '../core/statemachine/commands/base/dedup.ts';
import { shardStateKey } from '../core/statemachine/rows/keys.ts';
import { noColdTier } from '../ports/cold-tier.ts';
import { WatchingClient } from '../services/data/watch/testing/watching-client.ts';
import { newWatchService } from '../services/data/watch/watches.ts';
import { ShardsClient } from './client/shards-client.ts';
import type { Engine } from './engine.ts';
import { localSlot } from './storage/replica-changes.ts';
import { create, engineAt, formedCluster, write } from './testing/engine-client.ts';
import { TestCluster } from './testing/test-cluster.ts';

const interest = { codes: ['old', 'new0', 'new159'], keys: [], ranges: [{ gte: utf8('k'), lt: undefined }] };

/** Creates the watch service that a node's serving thread uses. */
function watchedNode(engine: Engine) {
  const { kv: reader, linkVersions, pulse, clock, timers, random } = engine.deps;
  const tools = { clock, timers, random };
  const shards = new ShardsClient({ ...tools, engine, reader, linkVersions, pulse, coldTier: noColdTier });
  return newWatchService({ ...tools, shards, sha256 });
}

async function put(cluster: TestCluster, engine: Engine, key: string, value: string): Promise<void> {
  const { dedup } = create('unused', 'https://a.example/') as { dedup: Dedup };
  await write(cluster, engine, { type: 'kvPut', dedup, key: utf8(key), value: utf8(value), ifRevision: undefined });
}

describe('a watch', () => {
  it('reports the initial state and later changes, whether or not its node has a replica', async () => {
    const cluster = await formedCluster(5);
    await write(cluster, engineAt(cluster, 0), create('old', 'https://a.example/old'));
    const clients = cluster.engines.map((engine) => {
      const client = new WatchingClient();
      client.connect(watchedNode(engine), interest);
      return client;
    });
    const allKnow = (...expected: string[]): boolean =>
      clients.every(
        ({ known, events }) => [...known.keys()].join() === expected.join() && events.at(-1)?.type === 'mark',
      );
    await cluster.until('the initial state', () => allKnow('/old'));
    await put(cluster, engineAt(cluster, 1), 'k1', 'one');
    await cluster.until('a new key', () => allKnow('/old', 'k1'));
    expect(clients.map(({ events }) => events.filter(({ type }) => type === 'reset').length)).toEqual([0, 0, 0, 0, 0]);
    for (const client of clients) client.close();
  });

  it('resumes from a token, or resets if the log has since been compacted', async () => {
    const cluster = await formedCluster(3);
    const engine = engineAt(cluster, 0);
    const watches = watchedNode(engine);
    const client = new WatchingClient();
    await write(cluster, engine, create('old', 'https://a.example/old'));
    await put(cluster, engine, 'k1', 'one');
    client.connect(watches, interest);
    await cluster.until('the initial state', () => client.events.at(-1)?.type === 'mark');
    client.close();
    await put(cluster, engine, 'k2', 'two');
    client.connect(watches, interest);
    await cluster.until('the missed changes', () => client.known.size === 3 && client.events.at(-1)?.type === 'mark');
    client.close();
    expect(client.events.some(({ type }) => type === 'reset')).toBe(false);
    const { dedup } = create('unused', 'https://a.example/') as { dedup: Dedup };
    await write(cluster, engine, { type: 'kvDelete', dedup, key: utf8('k1'), ifRevision: undefined });
    for (let i = 0; i < 160; i++) await write(cluster, engine, create(`new${i}`, `https://a.example/${i}`));
    client.connect(watches, interest);
    await cluster.until('the new links', () => client.known.has('/new159') && client.events.at(-1)?.type === 'mark');
    expect(client.events.filter(({ type }) => type === 'reset')).toHaveLength(1);
    expect([...client.known.keys()].sort()).toEqual(['/new0', '/new159', '/old', 'k2']);
    expect(client.error).toBeUndefined();
    client.close();
  });

  it('fails if its node is partitioned, and resumes on another node without missing a change', async () => {
    const cluster = await formedCluster(3);
    const engine = engineAt(cluster, 2);
    const client = new WatchingClient();
    client.connect(watchedNode(engine), interest);
    await cluster.until('the initial state', () => client.events.at(-1)?.type === 'mark');
    cluster.network.cut(engine.nodeId);
    const marks = client.events.length;
    await cluster.until('the watch fails', () => client.error !== undefined, 400);
    expect(client.error).toMatchObject({ kind: 'unavailable' });
    expect(client.events.length - marks).toBeLessThanOrEqual(1);
    await put(cluster, engineAt(cluster, 0), 'k1', 'meanwhile');
    client.connect(watchedNode(engineAt(cluster, 0)), interest);
    await cluster.until('the missed changes', () => client.known.has('k1') && client.events.at(-1)?.type === 'mark');
    expect(client.events.some(({ type }) => type === 'reset')).toBe(false);
    client.close();
  });

  it('still delivers changes promptly after the local replica has moved to another node', async () => {
    const cluster = await formedCluster(4, { removalNoticeMs: 60_000 });
    const [writer, leaving] = [engineAt(cluster, 1), engineAt(cluster, 0)];
    const client = new WatchingClient();
    client.connect(watchedNode(leaving), interest);
    await cluster.until('the initial state', () => client.events.at(-1)?.type === 'mark');
    expect(localSlot(leaving.deps.kv, 1)).toBeDefined();
    writer.admin({ type: 'removeNode', nodeId: leaving.nodeId }, () => {});
    await cluster.until('the replica is removed', () => localSlot(leaving.deps.kv, 1) === undefined, 1000);
    for (const key of ['k1', 'k2', 'k3']) {
      await put(cluster, writer, key, 'new');
      const writtenMs = cluster.nowMs;
      await cluster.until(key, () => client.known.has(key));
      expect(cluster.nowMs - writtenMs).toBeLessThan(2000);
    }
    client.close();
  });

  it('never sees the state of a destroyed replica', async () => {
    let orphanedStateRows = 0;
    let slot: number | undefined = undefined;
    const onStep = (node: number, { engines }: TestCluster): void => {
      const kv = engines[node]?.deps.kv;
      if (node !== 0 || kv === undefined || slot === undefined || localSlot(kv, 1) !== undefined) return;
      if (kv.get('state', shardStateKey({ shard: 1, slot })) !== undefined) orphanedStateRows++;
    };
    const cluster = new TestCluster(4, {}, { onStep });
    await cluster.until('cluster formation', () => cluster.engines.every((engine) => engine.health().ready));
    const leaving = engineAt(cluster, 0);
    slot = defined(localSlot(leaving.deps.kv, 1), 'replica').slot;
    engineAt(cluster, 1).admin({ type: 'removeNode', nodeId: leaving.nodeId }, () => {});
    await cluster.until('the replica is removed', () => localSlot(leaving.deps.kv, 1) === undefined, 1000);
    expect(orphanedStateRows).toBe(0);
  });

  it("reports the correct state after a snapshot replaces the local replica's rows", async () => {
    const cluster = await formedCluster(3);
    const [writer, behind] = [engineAt(cluster, 0), engineAt(cluster, 2)];
    for (const key of ['k1', 'k2']) await put(cluster, writer, key, 'old');
    const client = new WatchingClient();
    client.connect(watchedNode(behind), interest);
    await cluster.until('the initial state', () => client.events.at(-1)?.type === 'mark');
    const slot = localSlot(behind.deps.kv, 1)?.slot;
    cluster.network.cut(behind.nodeId);
    // Writes enough data for the other nodes to compact their logs, and does so before the watch times out.
    const { dedup } = create('unused', 'https://a.example/') as { dedup: Dedup };
    await write(cluster, writer, { type: 'kvDelete', dedup, key: utf8('k1'), ifRevision: undefined });
    for (let i = 0; i < 8; i++) await put(cluster, writer, 'k2', `${i}`.repeat(1_000_000));
    await put(cluster, writer, 'k3', 'new');
    cluster.network.heal(behind.nodeId);
    await cluster.until(
      'a bookmark after the snapshot',
      () => client.known.has('k3') && client.events.at(-1)?.type === 'mark',
    );
    expect(localSlot(behind.deps.kv, 1)?.slot).not.toBe(slot);
    expect(client.error).toBeUndefined();
    expect([...client.known].map(([key, value]) => [key, value.slice(0, 3)])).toEqual([
      ['k2', '777'],
      ['k3', 'new'],
    ]);
    client.close();
  });
});
