// SPDX-License-Identifier: Apache-2.0
import { concatBytes, fromUtf8 } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { runsOf } from '../core/lifecycle/chunk-set.ts';
import type { ChunkRun } from '../core/lifecycle/chunk-set.ts';
import { chunkFormat as format } from '../core/lifecycle/testing/chunk-format.ts';
import type { Command } from '../core/statemachine/commands/table.ts';
import type { ReadResult } from '../core/statemachine/reads/base/reads.ts';
import { readChunks } from '../core/statemachine/reads/read-lifecycle.ts';
import { generationNamespaces, generationRange, keySuffix } from '../core/statemachine/rows/keys.ts';
import { scanAll } from '../core/statemachine/state/scan-all.ts';
import { createdCodes, createLinks, kvPut, kvWrites, operation } from '../core/statemachine/testing/commands.ts';
import { exportSteps, objectOfRows } from '../core/statemachine/testing/lifecycle.ts';
import { MemoryChunks } from '../core/statemachine/testing/memory-chunks.ts';
import type { ColdResponse, ColdQuery } from '../ports/cold-tier.ts';
import { ShardsClient } from './client/shards-client.ts';
import { ShardMachine } from './machines/shard-machine.ts';
import { stateReader } from './storage/state-reader.ts';
import { create, engineAt, formedCluster, read, write } from './testing/engine-client.ts';
import type { TestCluster } from './testing/test-cluster.ts';

/**
 * An in-memory cold tier for one shard, which stores the rows of retired generations. A test can queue the responses
 * that it returns next.
 */
class TestChunks {
  readonly #chunks = new MemoryChunks();
  #runs: readonly ChunkRun[] = [];
  readonly queries: ColdQuery[] = [];
  readonly responses: ColdResponse[] = [];

  async query(query: ColdQuery): Promise<ColdResponse> {
    this.queries.push(query);
    const next = this.responses.shift();
    return next ?? { kind: 'found', found: query.needs.map((need) => this.#chunks.response(this.#runs, need)) };
  }

  /** Seals the active generation and moves it to the cold tier, as nodes with an object store do. */
  async retire(cluster: TestCluster, generation: number): Promise<void> {
    const engine = engineAt(cluster, 0);
    await write(cluster, engine, { type: 'seal', generation, format });
    const replica = engine.host.replicasByShard.get(1);
    if (!(replica?.machine instanceof ShardMachine)) throw new Error('no replica of shard 1');
    const scope = { shard: 1, slot: replica.machine.slot };
    const reader = stateReader(engine.deps.kv);
    const rows = generationNamespaces.flatMap((namespace) =>
      scanAll(reader, generationRange(namespace, scope, generation)).map(({ key, value }) => {
        return { key: concatBytes(Uint8Array.of(namespace), keySuffix(key)), value };
      }),
    );
    const object = objectOfRows(`chunk-${generation}`, rows);
    this.#chunks.put(object.name, rows);
    const chunkSetVersion = generation - 1;
    const retire: Command = { type: 'retire', generation, object: object.name, chunkSetVersion };
    const steps = exportSteps(generation, object, replica.machine.confState.voters);
    for (const step of steps) await write(cluster, engine, step);
    const retired = await write(cluster, engine, retire);
    if (retired.kind !== 'lifecycle' || retired.verdict !== 'done') throw new Error(JSON.stringify(retired));
    this.#runs = runsOf(readChunks(reader, scope));
  }
}

async function coldCluster(nodes = 3): Promise<{ cluster: TestCluster; chunks: TestChunks }> {
  const cluster = await formedCluster(nodes);
  const chunks = new TestChunks();
  cluster.coldTier = chunks;
  return { cluster, chunks };
}

it("every node can read a cold link, and the link's code stays reserved even after deletion", async () => {
  const { cluster, chunks } = await coldCluster();
  for (const code of ['a', 'b', 'c']) await write(cluster, engineAt(cluster, 0), create(code, `https://${code}/`));
  await chunks.retire(cluster, 1);
  for (const engine of cluster.engines) {
    expect(await read(cluster, engine, 'a')).toMatchObject({ kind: 'link', link: { url: 'https://a/' } });
    expect(await read(cluster, engine, 'none')).toEqual({ kind: 'notFound' });
    expect(await write(cluster, engine, create('a', 'https://other/'))).toEqual({ kind: 'taken', dead: false });
  }
  const remove: Command = {
    type: 'deleteLink',
    dedup: { key: new Uint8Array(16).fill(7), fingerprint: new Uint8Array(8) },
    code: 'b',
    ifRevision: undefined,
  };
  expect(await write(cluster, engineAt(cluster, 1), remove)).toMatchObject({ kind: 'deleted' });
  await chunks.retire(cluster, 2);
  expect(await write(cluster, engineAt(cluster, 2), create('b', 'https://b2/'))).toEqual({ kind: 'taken', dead: true });
  expect(await write(cluster, engineAt(cluster, 2), create('d', 'https://d/'))).toMatchObject({ kind: 'link' });
});

it('a node without an object store is not ready once its shard has chunks, but an unreachable store is no obstacle', async () => {
  const cluster = await formedCluster(3, { staleMaxMs: 60_000 });
  const chunks = new TestChunks();
  cluster.coldTier = chunks;
  await write(cluster, engineAt(cluster, 0), create('a', 'https://a/'));
  await cluster.stop(2);
  const lacking = cluster.start(2, { lacksObjectStore: true });
  await cluster.until('the node to be ready without chunks', () => lacking.health().ready);
  await chunks.retire(cluster, 1);
  await cluster.until('the node to notice the chunk', () => !lacking.health().ready);
  expect(lacking.health()).toEqual({
    ready: false,
    waitingFor: expect.stringContaining('set objectStore.url'),
    obstacle: { reason: 'noObjectStore', message: expect.stringContaining('shard 1') },
  });
  chunks.responses.push({ kind: 'unavailable', message: 'the object store is unavailable' });
  await expect(read(cluster, engineAt(cluster, 0), 'a')).rejects.toThrow('unavailable');
  expect(engineAt(cluster, 0).health().ready).toBe(true);
});

it('returns unavailable instead of notFound while chunks are unreachable', async () => {
  const { cluster, chunks } = await coldCluster();
  await write(cluster, engineAt(cluster, 0), create('a', 'https://a/'));
  await chunks.retire(cluster, 1);
  chunks.responses.push({ kind: 'unavailable', message: 'the object store is unavailable' });
  await expect(read(cluster, engineAt(cluster, 0), 'a')).rejects.toThrow(
    'unavailable: the object store is unavailable',
  );
  chunks.responses.push({ kind: 'unavailable', message: 'the object store is unavailable' });
  await expect(write(cluster, engineAt(cluster, 0), create('x', 'https://x/'))).rejects.toThrow('unavailable');
  expect(await read(cluster, engineAt(cluster, 0), 'a')).toMatchObject({ kind: 'link' });
});

it('in a batch create, regenerates a code only if a chunk may contain it', async () => {
  const { cluster, chunks } = await coldCluster();
  await write(cluster, engineAt(cluster, 0), create('a', 'https://a/'));
  await chunks.retire(cluster, 1);
  const requestCount = chunks.queries.length;
  const free = (isFree: boolean) => ({ kind: 'free', isFree }) as const;
  chunks.responses.push({ kind: 'found', found: [free(false), free(true), free(false)] });
  const command = createLinks([undefined, undefined, undefined], { codes: undefined });
  const made = await write(cluster, engineAt(cluster, 1), command);
  const [first, second] = chunks.queries
    .slice(requestCount)
    .map(({ needs }) => needs.map((need) => (need.kind === 'free' ? fromUtf8(need.suffix) : '')));
  expect(chunks.queries).toHaveLength(requestCount + 2);
  expect(createdCodes(made)).toEqual(second);
  expect(second?.[1]).toBe(first?.[1]);
  expect([second?.[0], second?.[2]]).not.toContain(first?.[0]);
  expect(await read(cluster, engineAt(cluster, 2), second?.[2] ?? '')).toMatchObject({ kind: 'link' });
});

it('while chunks are unavailable, a key write in a batch succeeds unless its condition depends on a cold row', async () => {
  const { cluster, chunks } = await coldCluster();
  await write(cluster, engineAt(cluster, 0), kvPut('cold', 'x'.repeat(100_000)));
  await chunks.retire(cluster, 1);
  await write(cluster, engineAt(cluster, 0), kvPut('hot', '1'));
  const shared = (): Command => kvWrites(operation('hot', '2'), operation('cold', '2', 1));
  chunks.responses.push({ kind: 'unavailable', message: 'the object store is unavailable' });
  const apart = await write(cluster, engineAt(cluster, 1), shared());
  expect(apart).toMatchObject({ outcomes: [{ verdict: 'done' }, { verdict: 'lookAgain' }] });
  expect(await write(cluster, engineAt(cluster, 1), shared())).toMatchObject({
    outcomes: [
      { verdict: 'done', existed: true },
      { verdict: 'done', existed: true },
    ],
  });
  // The old value is not copied into the entry, because entries with many such values would be too large to replicate.
  const [replica] = [...cluster.engines.values()].map((engine) => engine.host.replicasByShard.get(1));
  expect(replica?.log.sizeBytes).toBeLessThan(105_000);
});

it('a hot-only read returns "cold" for a link in a chunk, on nodes with and without a replica', async () => {
  const { cluster, chunks } = await coldCluster(4);
  await write(cluster, engineAt(cluster, 0), create('cold', 'https://cold/'));
  await chunks.retire(cluster, 1);
  await write(cluster, engineAt(cluster, 0), create('hot', 'https://hot/'));
  const requestCount = chunks.queries.length;
  for (const engine of cluster.engines) {
    const { kv: reader, clock, timers, random } = engine.deps;
    const shards = new ShardsClient({ engine, clock, timers, random, reader, coldTier: chunks });
    const operations = ['cold', 'hot'].map((code) => ({ type: 'link', code }) as const);
    let results: readonly ReadResult[] | undefined;
    void shards
      .read(1, operations, { consistency: 'linearizable', deadlineMs: Infinity, isHot: true })
      .then((found) => (results = found));
    await cluster.until('the response', () => results !== undefined);
    expect(results).toMatchObject([{ kind: 'cold' }, { kind: 'link', link: { url: 'https://hot/' } }]);
  }
  expect(chunks.queries).toHaveLength(requestCount);
});

it('retries a read when the chunk set has changed', async () => {
  const { cluster, chunks } = await coldCluster();
  await write(cluster, engineAt(cluster, 0), create('a', 'https://a/'));
  await chunks.retire(cluster, 1);
  const requestCount = chunks.queries.length;
  chunks.responses.push({ kind: 'stale' }, { kind: 'stale' });
  expect(await read(cluster, engineAt(cluster, 0), 'a')).toMatchObject({ kind: 'link' });
  expect(chunks.queries.length).toBe(requestCount + 3);
});

it('keeps the generated code of an alias, under which the gateway has recorded it', async () => {
  const { cluster, chunks } = await coldCluster();
  await write(cluster, engineAt(cluster, 0), create('a', 'https://a/'));
  await chunks.retire(cluster, 1);
  const writeAlias = async (code: string, byte: number) => {
    const dedup = { key: new Uint8Array(16).fill(byte), fingerprint: new Uint8Array(8) };
    return write(cluster, engineAt(cluster, 0), { ...create(code, 'alias-of:a'), generated: true, dedup } as Command);
  };
  expect(await writeAlias('b', 8)).toMatchObject({ link: { code: 'b' } });
  expect(chunks.queries.at(-1)?.needs).toMatchObject([{ kind: 'row' }]);
  expect(await writeAlias('a', 9)).toEqual({ kind: 'redraw' });
});

it("regenerates a code that matches a chunk filter, and reads the chunk's rows only after eight such attempts", async () => {
  const { cluster, chunks } = await coldCluster();
  await write(cluster, engineAt(cluster, 0), create('a', 'https://a/'));
  await chunks.retire(cluster, 1);
  const draw: Command = { ...create('', 'https://x/'), code: undefined, generated: true } as Command;
  const requestCount = chunks.queries.length;
  const uncertain: ColdResponse = { kind: 'found', found: [{ kind: 'free', isFree: false }] };
  chunks.responses.push(uncertain);
  expect(await write(cluster, engineAt(cluster, 0), draw)).toMatchObject({ kind: 'link' });
  const needs = chunks.queries.slice(requestCount).map((query) => query.needs[0]);
  expect(needs.map((need) => need?.kind)).toEqual(['free', 'free']);
  expect(needs[0]).not.toEqual(needs[1]);
  const again = { ...draw, dedup: { key: new Uint8Array(16).fill(9), fingerprint: new Uint8Array(8) } } as Command;
  chunks.responses.push(...Array.from({ length: 8 }, () => uncertain));
  const before = chunks.queries.length;
  expect(await write(cluster, engineAt(cluster, 0), again)).toMatchObject({ kind: 'link' });
  const kinds = chunks.queries.slice(before).map((query) => query.needs[0]?.kind);
  expect(kinds).toEqual([...Array.from({ length: 8 }, () => 'free'), 'row']);
});
