// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { padShard } from '../../core/lifecycle/chunk-names.ts';
import { chunkFormat } from '../../core/lifecycle/testing/chunk-format.ts';
import { waitingGenerationsMax } from '../../core/lifecycle/when-to-seal.ts';
import { decodeCommand } from '../../core/statemachine/command-codec.ts';
import type { Command } from '../../core/statemachine/commands/table.ts';
import { namespaces } from '../../core/statemachine/rows/keys.ts';
import { latin1 } from '../../core/statemachine/rows/point-id.ts';
import {
  createLink,
  dedup,
  deleteLink,
  kvDelete,
  kvPut,
  updateLink,
} from '../../core/statemachine/testing/commands.ts';
import { appendStream, changeStream } from '../../core/statemachine/testing/stream-commands.ts';
import { callWithin } from '../../ports/deadline.ts';
import { listAcrossShards } from '../../services/links/link-pages.ts';
import { MergedRows } from '../cold/merge/merged-rows.ts';
import { rowsOfChunk } from '../cold/read/rows-of-chunk.ts';
import type { ChunkClusterOptions } from '../cold/testing/chunk-cluster.ts';
import { decodeList } from '../wire/shard-payload.ts';
import { linearizable, ReshardingCluster, splitAt, timeout } from './testing/resharding-cluster.ts';

/** A slice reads about 800 bytes, and nothing is sealed or merged unless a test asks for it. */
async function start({ config, ...options }: Partial<ChunkClusterOptions> = {}): Promise<ReshardingCluster> {
  const merges = { maxCandidates: 100, targetBytes: 100 };
  return ReshardingCluster.start({
    sealAfterBytes: 1e9,
    merges,
    ...options,
    config: { maxHotBytes: 1 << 30, ...config },
  });
}

const keys = ['a', 'z'].flatMap((side) => Array.from({ length: 12 }, (_, i) => `${side}${i}`));

async function startWithColdKeys(options: Partial<ChunkClusterOptions> = {}): Promise<ReshardingCluster> {
  const cluster = await start(options);
  await cluster.write(...keys.map((key) => kvPut(key, key.repeat(100))));
  await cluster.upload();
  return cluster;
}

async function storedKeys(cluster: ReshardingCluster): Promise<string[]> {
  const found: string[] = [];
  for (const key of keys) {
    const result = await cluster.read({ type: 'kvGet', key: utf8(key) });
    if (result?.kind === 'kv' && result.row !== undefined) found.push(key);
  }
  return found;
}

/** Returns each row in the shard's chunks as its key followed by its value. */
async function chunkRows(cluster: ReshardingCluster, shard: ShardId): Promise<string[]> {
  const { records } = await cluster.lifecycle(shard);
  const read = async (): Promise<string[]> => {
    const found: string[] = [];
    for (const chunk of records.chunks)
      for await (const rows of rowsOfChunk(cluster.node.context, chunk))
        found.push(...rows.map(({ key, value }) => latin1(key) + latin1(value)));
    return found;
  };
  return cluster.chunks.atRest(read());
}

/** Collects the links and keys that pass through the logs of target shards. */
function watchInherited(cluster: ReshardingCluster): Set<string> {
  const inherited = new Set<string>();
  for (const { engine } of cluster.chunks.nodes) {
    const route = engine.router.route.bind(engine.router);
    engine.router.route = (request, response) => {
      const [command] = request.kind === 'write' && request.shard > 1 ? decodeList(request.payload, decodeCommand) : [];
      for (const { namespace, suffix } of command?.type === 'inherit' ? command.rows : [])
        if (namespace === namespaces.link || namespace === namespaces.kv) inherited.add(fromUtf8(suffix));
      route(request, response);
    };
  }
  return inherited;
}

/** Begins a split of shard 1, and lets it run until the lower target has adopted one slice. */
async function beginAndPause(cluster: ReshardingCluster): Promise<void> {
  const adopted = new Set<number>();
  cluster.chunks.isHeld = (command) => {
    if (command.type === 'replace') adopted.add(command.merge);
    return command.type === 'merge' && command.chunkSetVersion > 1;
  };
  await cluster.begin(splitAt(1, 'm'));
  await cluster.until('the first slice', () => adopted.size > 0);
  for (let i = 0; i < 10; i++) await cluster.chunks.round();
}

async function resume(cluster: ReshardingCluster): Promise<void> {
  cluster.chunks.isHeld = () => false;
  await cluster.untilEnded();
  expect(cluster.ids).toEqual([2, 3]);
}

async function mergeAll(cluster: ReshardingCluster, shard: ShardId): Promise<void> {
  const { records, chunkSetVersion } = await cluster.lifecycle(shard);
  const inputs = records.chunks.map(({ object }) => object.name);
  const merge: Command = { type: 'merge', node: cluster.node.context.self, inputs, chunkSetVersion };
  expect(await cluster.chunks.atRest(cluster.shards.write(shard, [merge], timeout))).toMatchObject([
    { verdict: 'done' },
  ]);
  while ((await cluster.lifecycle(shard)).chunkSetVersion === chunkSetVersion) await cluster.chunks.round();
}

describe('a split that divides chunks', () => {
  it('verifies slices on a node that writes none', async () => {
    const cluster = await startWithColdKeys({ nodes: 3 });
    await beginAndPause(cluster);
    await resume(cluster);
    const writers = cluster.chunks.nodes.filter(({ events }) => events.includes('merged'));
    expect(writers.map(({ events }) => events.includes('mergeVerified'))).toEqual([false, false]);
  });

  it('copies only hot rows through the logs, even if the source retires generations meanwhile', async () => {
    const cluster = await startWithColdKeys({ nodes: 3 });
    const inherited = watchInherited(cluster);
    await cluster.write(kvDelete('a1'));
    await beginAndPause(cluster);
    await cluster.write(kvDelete('z1'));
    await cluster.upload();
    await cluster.write(kvDelete('a2'), kvPut('z2', 'new'));
    await resume(cluster);
    expect([...inherited].sort()).toEqual(['a2', 'z2']);
    expect(await storedKeys(cluster)).toEqual(keys.filter((key) => !['a1', 'z1', 'a2'].includes(key)));
    const count = (event: string): number =>
      cluster.chunks.nodes.flatMap(({ events }) => events).filter((one) => one === event).length;
    expect(count('mergeVerified')).toBe(count('merged'));
    for (const shard of [2, 3])
      for (const { object, holders } of (await cluster.lifecycle(shard)).records.chunks) {
        expect(object.name).toContain(`/${padShard(shard)}/`);
        expect(holders.length).toBeGreaterThanOrEqual(2);
      }
  });

  it('is not used by a split that was planned without it', async () => {
    const cluster = await startWithColdKeys();
    const inherited = watchInherited(cluster);
    const plan = { type: 'planSuccession', plan: splitAt(1, 'm'), isAutomatic: false, reason: 'a test' } as const;
    await cluster.chunks.atRest(cluster.node.engine.member.driver.propose(plan));
    await cluster.untilEnded();
    expect(cluster.ids).toHaveLength(2);
    expect([...inherited].sort()).toEqual(keys.toSorted());
  });

  it('gives every index row to the target of the link or stream that it names', async () => {
    const cluster = await start({ config: { eventsKeepMs: 86_400_000 } });
    const expiresAtMs = cluster.chunks.cluster.nowMs + 86_400_000;
    const create = { contentType: 'text/plain', ttlSeconds: undefined, expiresAtMs, startsClosed: false };
    for (const name of ['lower', 'upper']) {
      await cluster.write(createLink(`${name}-1`, { expiresAtMs }), createLink(`${name}-2`));
      await cluster.write(deleteLink(`${name}-2`), appendStream(`{${name}}`, ['one'], { create }));
    }
    await cluster.upload();
    const before = await chunkRows(cluster, 1);
    const { linkByCreator, linkByExpiry, trash, eventByTime, streamByName } = namespaces;
    expect(before.map((row) => row.charCodeAt(0))).toEqual(
      expect.arrayContaining([linkByCreator, linkByExpiry, trash, eventByTime, streamByName]),
    );
    await cluster.complete(splitAt(1, 'm'));
    expect((await chunkRows(cluster, 2)).sort()).toEqual(before.filter((row) => row.includes('lower')));
    expect((await chunkRows(cluster, 3)).sort()).toEqual(before.filter((row) => row.includes('upper')));
  });

  it('erases links that are purged during the split, including their index rows', async () => {
    const cluster = await start({ erasures: { rewriteAfterMs: 4000, searchEveryMs: 1000 } });
    const secret = { creatorId: 'secret', url: 'https://example.com/secret' };
    await cluster.write(createLink('a-live', secret), createLink('z-dead', secret), createLink('z-kept'));
    await cluster.write(deleteLink('z-dead'));
    await cluster.upload();
    await beginAndPause(cluster);
    await cluster.write(...['a-live', 'z-dead'].map((code): Command => ({ type: 'purgeLink', dedup: dedup(), code })));
    await resume(cluster);
    const secrets = async (): Promise<string[]> =>
      [...(await chunkRows(cluster, 2)), ...(await chunkRows(cluster, 3))].filter((row) => row.includes('secret'));
    expect(await secrets()).not.toEqual([]);
    await cluster.upload();
    const dueMs = cluster.chunks.cluster.nowMs + 10_000;
    await cluster.chunks.until('the deadline', () => cluster.chunks.cluster.nowMs > dueMs, 1000);
    // The tombstone in the creator index stays in the newer run. It has the creator ID, but names no link.
    expect(await secrets()).toEqual([expect.stringMatching(/^\W+secret\W+$/)]);
    expect(await cluster.write(createLink('a-live'))).toEqual([{ kind: 'taken', dead: true }]);
  });

  it('drops trimmed messages from a stream that spans several slices', async () => {
    const cluster = await start();
    for (let i = 1; i <= 12; i++) await cluster.write(appendStream('{z}', [(i <= 10 ? 'gone' : 'kept').repeat(100)]));
    await cluster.write(changeStream('{z}', 'trim', { number: 11 }));
    await cluster.upload();
    await cluster.complete(splitAt(1, 'm'));
    const rows = await chunkRows(cluster, 3);
    expect(['gone', 'kept'].map((text) => rows.filter((row) => row.includes(text)).length)).toEqual([0, 2]);
  });

  it('keeps the adopted messages of a stream whose TTL was refreshed in the hot tier', async () => {
    const cluster = await start();
    const create = { contentType: 'text/plain', ttlSeconds: 1000, expiresAtMs: undefined, startsClosed: false };
    await cluster.write(appendStream('{z}', ['first'], { create }));
    await cluster.upload();
    for (const command of [appendStream('{z}', ['second'], { create }), kvPut('z', 'later')]) {
      cluster.chunks.cluster.nowMs += 600_000;
      await cluster.write(command);
    }
    await cluster.complete(splitAt(1, 'm'));
    await mergeAll(cluster, 3);
    expect((await chunkRows(cluster, 3)).filter((row) => row.includes('first'))).toHaveLength(1);
  });

  it('leaves a link with its history in the chunks if a rejected write names it during the copy', async () => {
    const cluster = await start();
    await cluster.write(createLink('a-link'));
    await cluster.write(updateLink('a-link', { url: 'https://example.com/changed' }));
    await cluster.upload();
    const before = await cluster.read({ type: 'linkHistory', code: 'a-link' });
    const { router } = cluster.node.engine;
    const route = router.route.bind(router);
    router.route = (request, response) => {
      const [command] =
        request.kind === 'write' && request.shard === 2 ? decodeList(request.payload, decodeCommand) : [];
      if (command?.type !== 'inherit' || cluster.node.engine.replicas.byShard.get(1)?.machine.isOpen === false)
        return route(request, response);
      const write = cluster.shards.write(1, [createLink('a-link')], callWithin(cluster.node.context.clock, 500));
      void Promise.allSettled([write]).then(() => route(request, response));
    };
    const inherited = watchInherited(cluster);
    await cluster.complete(splitAt(1, 'm'));
    expect([...inherited]).toEqual([]);
    expect(await cluster.read({ type: 'linkHistory', code: 'a-link' })).toEqual(before);
  });

  it('continues a listing across several splits and a merge', async () => {
    const cluster = await start();
    const codes = ['z1', 'a1', 'n1', 'z2', 'a2', 'n2', 'z3', 'a3'];
    for (const code of codes) await cluster.write(createLink(code));
    await cluster.upload();
    const listed: string[] = [];
    let cursor: string | undefined;
    const readPage = async (limit: number): Promise<void> => {
      const query = { creatorId: 'ada', limit, cursor };
      const page = await cluster.chunks.atRest(listAcrossShards(cluster.dependencies, query, linearizable));
      listed.push(...page.links.map(({ code }) => code));
      cursor = page.cursor;
    };
    await readPage(3);
    await cluster.complete(splitAt(1, 'm'));
    await cluster.complete(splitAt(3, 'x'));
    await cluster.write(createLink('z4'));
    await readPage(2);
    await cluster.complete({ kind: 'merge', shards: [4, 5] });
    await cluster.upload();
    await cluster.complete(splitAt(6, 'x'));
    await readPage(100);
    expect(listed).toEqual([...codes, 'z4']);
  });

  it('keeps the adopted slices across a crash, and reports its progress', async () => {
    const cluster = await startWithColdKeys();
    await beginAndPause(cluster);
    const response = await cluster.admin({ type: 'successionProgress' });
    const { share = 0, remainingMs } = (response.type === 'successionProgress' && response.progress) || {};
    expect([share > 0.1, share < 1, remainingMs]).toEqual([true, true, expect.any(Number)]);
    const adopted = (await cluster.lifecycle(2)).records.chunks;
    expect(adopted).not.toEqual([]);
    cluster.chunks.cluster.crash(0, 0);
    cluster.chunks.cluster.start(0);
    cluster.chunks.restarted(0);
    await resume(cluster);
    expect((await cluster.lifecycle(2)).records.chunks).toEqual(expect.arrayContaining([...adopted]));
    expect(await storedKeys(cluster)).toEqual(keys);
  });

  it("deletes the targets' objects when it is cancelled, and lets the source merge its chunks again", async () => {
    const cluster = await startWithColdKeys({ collector: { minAgeMs: 2000 } });
    const { chunks } = cluster;
    const objectsOf = (shard: ShardId): string[] => chunks.objects(`/chunks/${padShard(shard)}/`);
    const before = objectsOf(1);
    await beginAndPause(cluster);
    expect(objectsOf(2)).not.toEqual([]);
    await cluster.admin({ type: 'cancelSuccession' });
    chunks.isHeld = () => false;
    await chunks.until('the cleanup', () => cluster.map.retired?.length === 0);
    expect([1, 2, 3].map(objectsOf)).toEqual([before, [], []]);
    expect(await cluster.node.files.list()).toEqual(before);
    await mergeAll(cluster, 1);
    expect(await storedKeys(cluster)).toEqual(keys);
  });

  it('is abandoned if the merging and the verifying node both lose a row', async () => {
    const cluster = await startWithColdKeys();
    const read = MergedRows.prototype.read;
    const lossy = vi.spyOn(MergedRows.prototype, 'read').mockImplementation(async function* (this: MergedRows) {
      for await (const rows of read.call(this)) yield rows.filter(({ key }) => !latin1(key).endsWith('z3'));
    });
    onTestFinished(() => lossy.mockRestore());
    await cluster.begin(splitAt(1, 'm'));
    await cluster.untilEnded();
    expect([cluster.ids, await storedKeys(cluster)]).toEqual([[1], keys]);
  });

  it('uploads a large hot tier instead of copying it', { tags: ['slow'] }, async () => {
    const cluster = await start({ merges: undefined });
    for (const key of keys) await cluster.write(kvPut(key, 'x'.repeat(800_000)));
    const inherited = watchInherited(cluster);
    await cluster.complete(splitAt(1, 'm'));
    expect([[...inherited], await storedKeys(cluster)]).toEqual([[], keys]);
  });

  it('stops waiting for that upload in time, even if the leader restarts', { tags: ['slow'] }, async () => {
    const cluster = await start({ merges: undefined, config: { tickMs: 1000 } });
    const { chunks } = cluster;
    for (const key of keys) await cluster.write(kvPut(key, 'x'.repeat(800_000)));
    await cluster.begin(splitAt(1, 'm'));
    const startMs = chunks.cluster.nowMs;
    await chunks.untilAtRest('most of the wait', () => chunks.cluster.nowMs > startMs + 150_000, 5000);
    await chunks.cluster.stop(0);
    chunks.cluster.start(0);
    chunks.restarted(0);
    await chunks.untilAtRest('the time limit', () => chunks.cluster.nowMs > startMs + 360_000, 5000);
    await resume(cluster);
  });

  it('lets a backlog of generations retire first, because a source that holds too many rejects writes', async () => {
    const cluster = await start();
    cluster.chunks.isHeld = ({ type }) => type === 'retire';
    const backlog = keys.slice(0, waitingGenerationsMax);
    for (const [i, key] of backlog.entries()) {
      await cluster.write(kvPut(key, key));
      const seal: Command = { type: 'seal', generation: i + 1, format: chunkFormat };
      await cluster.chunks.atRest(cluster.shards.write(1, [seal], timeout));
    }
    const inherited = watchInherited(cluster);
    await cluster.begin(splitAt(1, 'm'));
    for (let i = 0; i < 20; i++) await cluster.chunks.round();
    await resume(cluster);
    expect(inherited.size).toBeLessThanOrEqual(waitingGenerationsMax / 2);
    expect(await storedKeys(cluster)).toEqual(backlog);
  });

  it('is abandoned if writes refill the backlog of generations as fast as it retires', async () => {
    const cluster = await start();
    let sealed = 0;
    cluster.chunks.isHeld = (command) => command.type === 'retire' && command.generation > sealed - 10;
    const sealNext = async (): Promise<void> => {
      await cluster.write(kvPut('a0', `${sealed}`));
      const seal: Command = { type: 'seal', generation: sealed + 1, format: chunkFormat };
      expect(await cluster.chunks.atRest(cluster.shards.write(1, [seal], timeout))).toMatchObject([
        { verdict: 'done' },
      ]);
      sealed++;
    };
    while (sealed < 10) await sealNext();
    await cluster.begin(splitAt(1, 'm'));
    while (cluster.map.succession !== undefined && sealed < 60) {
      await sealNext();
      while ((await cluster.lifecycle(1)).generations.length > 11) await cluster.chunks.round();
    }
    expect([cluster.map.succession, cluster.ids, await storedKeys(cluster)]).toEqual([undefined, [1], ['a0']]);
    expect(sealed).toBeGreaterThan(2 * waitingGenerationsMax);
  });

  it('is abandoned after five minutes without progress, even if the leader restarts in between', async () => {
    const cluster = await startWithColdKeys({ config: { tickMs: 1000 } });
    const { chunks } = cluster;
    await cluster.begin(splitAt(1, 'm'));
    const startMs = chunks.cluster.nowMs;
    await chunks.untilAtRest('four minutes', () => chunks.cluster.nowMs > startMs + 240_000, 5000);
    expect(defined(cluster.map.succession, 'split').id).toBe(2);
    await chunks.cluster.stop(0);
    chunks.cluster.start(0);
    chunks.restarted(0);
    await chunks.untilAtRest('two more minutes', () => chunks.cluster.nowMs > startMs + 360_000, 5000);
    expect([cluster.map.succession, cluster.ids]).toEqual([undefined, [1]]);
  });
});
