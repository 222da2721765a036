// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { beforeAll, expect, it, vi } from 'vitest';
import { zlibChunkCodec as codec } from '../../adapters/system/zlib-chunk-codec.ts';
import { chunkFormat } from '../../core/lifecycle/testing/chunk-format.ts';
import type { Command } from '../../core/statemachine/commands/table.ts';
import type { LinkSieve } from '../../core/statemachine/reads/base/cold-overlay.ts';
import type { ReadOp, ReadResult, ReadResultOf } from '../../core/statemachine/reads/base/reads.ts';
import { namespaces } from '../../core/statemachine/rows/keys.ts';
import { createLink, createLinks, deleteLink, updateLink } from '../../core/statemachine/testing/commands.ts';
import type { ColdTier } from '../../ports/cold-tier.ts';
import { ShardsClient } from '../client/shards-client.ts';
import { ChunkCluster } from '../cold/testing/chunk-cluster.ts';
import type { ChunkNode } from '../cold/testing/chunk-cluster.ts';
import { write } from '../testing/engine-client.ts';
import { LocalChunkReader } from './cache/local-chunk-reader.ts';
import { LocalFirstColdTier } from './cache/local-first-cold-tier.ts';

const evil = 'https://www.evil.example/';
const good = 'https://good.example/';
const onEvil: LinkSieve = { kind: 'host', values: ['*.Evil.example'] };
const codeOf = (number: number): string => `c${String(number).padStart(7, '0')}`;
let chunks: ChunkCluster;
let node: ChunkNode;

async function writeAll(...commands: readonly Command[]): Promise<void> {
  for (const command of commands) await write(chunks.cluster, node.engine, command);
}

async function upload(generation: number): Promise<void> {
  await writeAll({ type: 'seal', generation, format: chunkFormat });
  await chunks.until('the upload', () => {
    const records = node.driver.watch.latest.find(({ shard }) => shard === 1)?.records;
    return records?.generations.length === 0 && records.chunks.length === generation;
  });
}

/** Stores 6,000 links in an old chunk, and changes some of them in a newer chunk and in RocksDB. */
beforeAll(async () => {
  chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: Number.MAX_SAFE_INTEGER });
  node = defined(chunks.nodes[0], 'a node');
  for (let first = 0; first < 6000; first += 1000)
    await writeAll(createLinks(Array.from({ length: 1000 }, (_, i) => codeOf(first + i))));
  await writeAll(...[5100, 5200, 5300, 5400].map((number) => updateLink(codeOf(number), { url: evil })));
  await upload(1);
  await writeAll(updateLink(codeOf(5100), { url: good }), updateLink(codeOf(5500), { url: evil }));
  await writeAll(createLink('tagged@a.example', { attributes: { tags: ['x'], expiredUrl: evil } }));
  await upload(2);
  await writeAll(updateLink(codeOf(5200), { url: good }), updateLink(codeOf(5600), { url: evil }));
  await writeAll(deleteLink(codeOf(5300)), createLink('known', { attributes: { externalId: '7' } }));
});

async function read(operation: ReadOp, coldTier: ColdTier = node.cold): Promise<ReadResult | undefined> {
  const { engine } = node;
  const { kv: reader, clock, random } = engine.deps;
  const shards = new ShardsClient({ engine, timers: { after: () => () => {} }, clock, random, reader, coldTier });
  const options = { consistency: 'linearizable', deadlineMs: clock.monotonicMs() + 60_000 } as const;
  return (await chunks.atRest(shards.read(1, [operation], options)))[0];
}

async function pagesOf(sieve: LinkSieve, limit: number, coldTier?: ColdTier): Promise<string[][]> {
  const pages: string[][] = [];
  for (let after: string | undefined = ''; after !== undefined;) {
    const page = (await read({ type: 'sievedLinks', after, limit, sieve }, coldTier)) as ReadResultOf<'linkRange'>;
    pages.push([...page.links, ...page.removed].map(({ code }) => code).sort());
    after = page.next;
  }
  return pages;
}

it('judges each link by its newest version, within a budget, and returns few rows from the cold thread', async () => {
  let coldRows = 0;
  const counting: ColdTier = {
    query: async (query, timeoutMs) => {
      const response = await node.cold.query(query, timeoutMs);
      for (const found of response.kind === 'found' ? response.found : [])
        if (found.kind === 'page') coldRows += found.page.rows.length;
      return response;
    },
  };
  const matches = [...[5300, 5400, 5500, 5600].map(codeOf), 'tagged@a.example'];
  expect(await pagesOf(onEvil, 1000, counting)).toEqual([[], matches]);
  expect(coldRows).toBeLessThan(10);
  const single = await pagesOf(onEvil, 1);
  expect(single.flat()).toEqual(matches);
  expect(single.filter((page) => page.length > 1)).toEqual([]);
});

it.each<[LinkSieve, string[]]>([
  [{ kind: 'domain', values: ['a.example'] }, ['tagged@a.example']],
  [{ kind: 'tag', values: ['x'] }, [codeOf(5300), 'tagged@a.example']],
  [{ kind: 'recorded', values: [] }, [codeOf(5300), 'known']],
])('applies the sieve %j', async (sieve, codes) => {
  expect((await pagesOf(sieve, 1000)).flat()).toEqual(codes);
});

it('fills its pages and skips nothing if most links pass', async () => {
  const pages = await pagesOf({ kind: 'domain', values: ['default'] }, 1000);
  expect(pages.map(({ length }) => length)).toEqual([1000, 1000, 1000, 1000, 1000, 1000, 1]);
  expect(new Set(pages.flat()).size).toBe(6001);
});

it('lists a creator’s links from local copies, in turns, and leaves unreadable ones to the cold thread', async () => {
  let nowMs = 0;
  const reads: string[] = [];
  let isDamaged = (_offset: number): boolean => false;
  const local = new LocalChunkReader({
    reader: node.engine.deps.kv,
    tails: node.cold,
    codec,
    files: {
      read: (name, offset, length) => {
        nowMs += 2;
        reads.push(`${name} ${offset}`);
        return isDamaged(offset) ? utf8('x'.repeat(length)) : node.files.blocking.read(name, offset, length);
      },
      closeFiles: () => {},
    },
    clock: { monotonicMs: () => nowMs, cpuWaitMs: () => 0 },
    onRead: () => {},
    onSlowRead: () => {},
  });
  const query = vi.fn<ColdTier['query']>(async (...call) => node.cold.query(...call));
  const pause = vi.fn<() => Promise<void>>(async () => {});
  const tier = new LocalFirstColdTier({
    cold: { query },
    chunks: () => local,
    clock: { monotonicMs: () => nowMs },
    pause,
  });
  const list = { type: 'newestLinks', creatorId: 'ada', before: new Uint8Array(), limit: 1000 } as const;
  const expected = await read(list);
  const coldLookups = async (): Promise<number> => {
    query.mockClear();
    pause.mockClear();
    expect(await read(list, tier)).toEqual(expected);
    return query.mock.calls.flatMap(([{ needs }]) => needs).filter(({ kind }) => kind === 'row').length;
  };
  // The thread borrows the index of one more chunk in each of the first reads.
  for (let i = 0; i < 3; i++) await coldLookups();
  expect(await coldLookups()).toBe(0);
  expect(pause.mock.calls.length).toBeGreaterThan(10);
  // Links that share a block also share its read, in whichever order they are requested.
  const needs = Array.from({ length: 100 }, (_, i) => (i % 2) * 3000 + (i >> 1)).map(
    (number) => ({ kind: 'row', namespace: namespaces.link, suffix: utf8(codeOf(number)) }) as const,
  );
  const scattered = { ...defined(query.mock.calls[0], 'a query')[0], needs };
  reads.length = 0;
  expect(await tier.query(scattered, 60_000)).toEqual(await node.cold.query(scattered, 60_000));
  expect(reads).toEqual([...new Set(reads)]);
  expect(reads.length).toBeGreaterThan(1);
  isDamaged = (offset) => offset % 2 === 0;
  expect(await coldLookups()).toBeGreaterThan(0);
});
