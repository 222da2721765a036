// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { describe, expect, it, vi } from 'vitest';
import { SeededFaults } from '../../../../sim/object-store/object-faults.ts';
import { SimRandom } from '../../../../sim/world/sim-random.ts';
import { candidatesMax } from '../../../core/lifecycle/chunk-set.ts';
import type { LifecycleRecords } from '../../../core/lifecycle/view.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import { retire } from '../../recovery/backup/testing/checkpoints.ts';
import { create, engineAt, read, write } from '../../testing/engine-client.ts';
import { ChunkCluster } from '../testing/chunk-cluster.ts';
import type { ChunkClusterOptions } from '../testing/chunk-cluster.ts';

const merges = { maxCandidates: 3, targetBytes: 1200 };

function recordsOf(chunks: ChunkCluster, node = 0): LifecycleRecords {
  const watched = chunks.nodes[node]?.driver.watch.latest.find(({ shard }) => shard === 1);
  return watched?.records ?? { generations: [], chunks: [], garbage: [] };
}

/** Writes links, and runs driver rounds in between so that generations are sealed and retired. */
async function load(chunks: ChunkCluster, from: number, to: number): Promise<void> {
  for (let i = from; i < to; i++) {
    await write(chunks.cluster, engineAt(chunks.cluster, i % 3), create(`c${i}`, `https://example.com/${i}`));
    if (i % 10 === 9) await chunks.round();
  }
}

/** Waits until every sealed generation has retired and no merge is in progress. */
async function settle(chunks: ChunkCluster, generations: number, rounds = 400): Promise<void> {
  const isSettled = (_: unknown, node: number): boolean => {
    const records = recordsOf(chunks, node);
    const newest = Math.max(0, ...records.chunks.map(({ lastGeneration }) => lastGeneration));
    const candidates = candidatesMax(records.chunks);
    return newest >= generations && records.merge === undefined && candidates < merges.maxCandidates;
  };
  await chunks.until('retirement and merges finish', () => chunks.nodes.every(isSettled), rounds);
}

async function readAll(chunks: ChunkCluster, count: number): Promise<void> {
  for (const engine of chunks.cluster.engines) {
    for (let i = 0; i < count; i++) {
      const result = await read(chunks.cluster, engine, `c${i}`);
      if (result.kind !== 'link' || result.link.url !== `https://example.com/${i}`)
        throw new Error(`c${i} is ${JSON.stringify(result)}`);
    }
  }
}

async function merged(options: Partial<ChunkClusterOptions> = {}): Promise<ChunkCluster> {
  const chunks = await ChunkCluster.start({ nodes: 3, merges, ...options });
  await load(chunks, 0, 120);
  await settle(chunks, 4);
  return chunks;
}

const count = (chunks: ChunkCluster, event: string): number =>
  chunks.nodes.reduce((sum, { events }) => sum + events.filter((one) => one === event).length, 0);

describe('chunks', () => {
  it('are merged by one node and verified by another node, and all links stay readable', async () => {
    const chunks = await merged();
    const { chunks: set, garbage } = recordsOf(chunks);
    expect(count(chunks, 'merged')).toBeGreaterThan(0);
    expect(count(chunks, 'mergeVerified')).toBe(count(chunks, 'merged'));
    expect(Math.max(...set.map(({ level }) => level))).toBeGreaterThan(0);
    expect(set.filter(({ level }) => level > 0).length, 'outputs are split at the target size').toBeGreaterThan(1);
    for (const { holders } of set) expect(holders.length).toBeGreaterThanOrEqual(2);
    expect(garbage.length).toBeGreaterThan(0);
    expect(chunks.objects('/chunks/')).toHaveLength(set.length + garbage.length);
    await readAll(chunks, 120);
  });

  it('keep a deleted code reserved even after they are merged into the bottom level', async () => {
    const chunks = await ChunkCluster.start({ nodes: 3, merges: { ...merges, maxCandidates: 2 } });
    const engine = engineAt(chunks.cluster, 0);
    await write(chunks.cluster, engine, create('dead', 'https://dead/'));
    const remove: Command = { type: 'deleteLink', dedup: dedup(7), code: 'dead', ifRevision: undefined };
    expect(await write(chunks.cluster, engine, remove)).toMatchObject({ kind: 'deleted' });
    await load(chunks, 0, 120);
    await chunks.until('the chunks are merged into one sorted run', () => {
      const { chunks: set, merge } = recordsOf(chunks);
      return merge === undefined && set.length > 0 && candidatesMax(set) === 1 && count(chunks, 'merged') > 1;
    });
    expect(await write(chunks.cluster, engine, create('dead', 'https://other/'))).toEqual({
      kind: 'taken',
      dead: true,
    });
  });

  it('are merged despite timeouts, conflicts, torn writes and lost responses', async () => {
    const faults = new SeededFaults(new SimRandom(11), {
      probability: 1 / 12,
      faults: ['timeoutAfter', 'lostResponse', 'torn', 'throttled', 'conflict', 'existsAfterOwn'],
      maxDelayMs: 0,
    });
    const chunks = await ChunkCluster.start({ nodes: 3, merges, faults });
    await load(chunks, 0, 120);
    await settle(chunks, 4, 3000);
    await readAll(chunks, 120);
  });

  it('are not replaced by a corrupt merge output, and the merge is retried', async () => {
    const exported = new Set<string | undefined>();
    let isDone = false;
    const faults = {
      next: (operation: string, name: string) => {
        // The second object that is uploaded for the same generation is a merge output.
        const generation = name.split('/').at(-1)?.split('-')[0];
        const isExport = operation === 'put' && name.includes('/chunks/');
        const flip = isExport && !isDone && exported.has(generation);
        isDone ||= flip;
        if (isExport) exported.add(generation);
        return { delayMs: 0, fault: flip ? ('flippedByte' as const) : undefined };
      },
    };
    const chunks = await ChunkCluster.start({ nodes: 3, merges, faults });
    await load(chunks, 0, 120);
    await settle(chunks, 4);
    expect(count(chunks, 'corrupt')).toBeGreaterThan(0);
    expect(count(chunks, 'mergeVerified')).toBeLessThan(count(chunks, 'merged'));
    await readAll(chunks, 120);
  });

  it(
    'are not replaced until another node has verified the merge and the outputs have holders',
    { tags: ['slow'] },
    async () => {
      const chunks = await ChunkCluster.start({ nodes: 3, merges });
      await load(chunks, 0, 120);
      await chunks.until('a merge', () => recordsOf(chunks).merge !== undefined);
      const merger = chunks.nodes.find(({ engine }) => engine.nodeId === recordsOf(chunks).merge?.node);
      for (const node of chunks.nodes) node.isUnavailable = node !== merger;
      const place = chunks.nodes.findIndex((node) => node === merger);
      await chunks.until('outputs', () => recordsOf(chunks, place).merge?.result !== undefined);
      for (let round = 0; round < 50; round++) await chunks.round();
      const { merge } = recordsOf(chunks, place);
      expect(merge?.result?.outputs.every(({ holders }) => holders.length < 2)).toBe(true);
      expect(count(chunks, 'mergeVerified')).toBe(0);
      await readAll(chunks, 120);
      for (const node of chunks.nodes) node.isUnavailable = false;
      await settle(chunks, 4);
      await readAll(chunks, 120);
    },
  );
});

it('a verifier stops without reporting a failure if its merge has ended', async () => {
  const chunks = await ChunkCluster.start({ nodes: 3, merges });
  chunks.isHeld = ({ type }) => type === 'merge';
  await load(chunks, 0, 120);
  await chunks.until('the uploads', () => recordsOf(chunks).generations.length === 0);
  const ended = Promise.withResolvers<void>();
  for (const [i, { context }] of chunks.nodes.entries())
    vi.spyOn(context, 'yieldThread').mockImplementation(
      async () => recordsOf(chunks, i).merge?.result && ended.promise,
    );
  chunks.isHeld = () => false;
  await chunks.until('outputs', () => chunks.nodes.every((_, i) => recordsOf(chunks, i).merge?.result));
  chunks.isHeld = ({ type }) => type === 'merge';
  const abandon: Command = { type: 'mergeAbandoned', merge: recordsOf(chunks).merge?.id ?? 0 };
  await write(chunks.cluster, engineAt(chunks.cluster, 0), abandon);
  await chunks.until('the end', () => chunks.nodes.every((_, i) => recordsOf(chunks, i).merge === undefined));
  ended.resolve();
  for (let i = 0; i < 5; i++) await chunks.round();
  const failures = chunks.nodes.flatMap((node) => node.failures).filter((one) => one.startsWith('verification'));
  expect([failures, count(chunks, 'mergeVerified')]).toEqual([[], 0]);
});

function dedup(byte: number) {
  return { key: new Uint8Array(16).fill(byte), fingerprint: new Uint8Array(8) };
}

it('a merge completes even if shard time is ahead of the clock', async () => {
  const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 1e9, merges: { ...merges, maxCandidates: 2 } });
  const { cluster } = chunks;
  cluster.aheadMsByNode.set(0, 365 * 24 * 60 * 60_000);
  await cluster.run(10);
  await write(cluster, engineAt(cluster, 0), create('ahead', 'https://example.com/'));
  cluster.aheadMsByNode.delete(0);
  for (const code of ['a', 'b']) {
    await write(cluster, engineAt(cluster, 0), create(code, 'https://example.com/'));
    await retire(chunks);
  }
  await chunks.until('merged chunks', () => recordsOf(chunks).chunks.some(({ level }) => level > 0));
  expect(recordsOf(chunks).merge).toBeUndefined();
});
