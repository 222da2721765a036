// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { equalBytes } from '@shortlink/common/bytes.ts';
import { describe, expect, it, vi } from 'vitest';
import { SeededFaults } from '../../../sim/object-store/object-faults.ts';
import type { ObjectFault } from '../../../sim/object-store/object-faults.ts';
import { SimRandom } from '../../../sim/world/sim-random.ts';
import type { LifecycleView } from '../../core/lifecycle/view.ts';
import { createdCodes, createLinks } from '../../core/statemachine/testing/commands.ts';
import { create, engineAt, read, write } from '../testing/engine-client.ts';
import { ChunkCluster } from './testing/chunk-cluster.ts';
import type { ChunkNode } from './testing/chunk-cluster.ts';

function viewOf(node: ChunkNode | undefined): LifecycleView | undefined {
  return node?.driver.watch.latest.find(({ shard }) => shard === 1)?.view;
}

function chunksOf(node: ChunkNode | undefined): number {
  return node?.driver.watch.latest.find(({ shard }) => shard === 1)?.records.chunks.length ?? 0;
}

/** Returns whether every generation that was sealed so far has retired. */
function isQuiet(chunks: ChunkCluster): boolean {
  return chunks.nodes.every((node) => (viewOf(node)?.generations.length ?? 0) === 1);
}

async function load(chunks: ChunkCluster, from: number, to: number): Promise<void> {
  for (let i = from; i < to; i++)
    await write(chunks.cluster, engineAt(chunks.cluster, i % 3), create(`c${i}`, `https://example.com/${i}`));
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

describe('nodes with an object store', () => {
  it('upload sealed generations as chunks, keep two copies of each chunk, and serve reads from the chunks', async () => {
    const chunks = await ChunkCluster.start({ nodes: 3 });
    await load(chunks, 0, 30);
    await chunks.until('two chunks', () => chunksOf(chunks.nodes[0]) >= 1 && isQuiet(chunks));
    await load(chunks, 30, 60);
    await chunks.until('more chunks', () => chunksOf(chunks.nodes[0]) >= 2 && isQuiet(chunks));
    const copies = chunks.nodes.reduce((sum, { files }) => sum + files.files.size, 0);
    expect(copies).toBe(2 * chunksOf(chunks.nodes[0]));
    expect(chunks.objects('/chunks/')).toHaveLength(chunksOf(chunks.nodes[0]));
    await readAll(chunks, 60);
    expect(await write(chunks.cluster, engineAt(chunks.cluster, 1), create('c0', 'https://other/'))).toMatchObject({
      kind: 'taken',
    });
  });

  it('read a chunk from the first available source: a local copy, a holder or the object store', async () => {
    const chunks = await ChunkCluster.start({ nodes: 3 });
    await load(chunks, 0, 30);
    await chunks.until('a chunk', () => chunksOf(chunks.nodes[0]) >= 1 && isQuiet(chunks));
    const tiersOf = async (): Promise<string[][]> => {
      for (const node of chunks.nodes) node.tiers.length = 0;
      for (const node of chunks.nodes) await read(chunks.cluster, node.engine, 'c0');
      return chunks.nodes.map(({ tiers }) => [...new Set(tiers)]);
    };
    const withCopy = chunks.nodes.map(({ files }) => files.files.size > 0);
    expect(await tiersOf()).toEqual(withCopy.map((has) => [has ? 'local' : 'holder']));
    const bare = await ChunkCluster.start({ nodes: 3 });
    await load(bare, 0, 30);
    await bare.until('a chunk', () => chunksOf(bare.nodes[0]) >= 1 && isQuiet(bare));
    for (const { files } of bare.nodes) files.files.clear();
    await read(bare.cluster, engineAt(bare.cluster, 0), 'c0');
    expect([...new Set(bare.nodes.flatMap(({ tiers }) => tiers))]).toEqual(['store']);
    await bare.until(
      'the copies to be restored',
      () => bare.nodes.reduce((sum, { files }) => sum + files.files.size, 0) === 2,
    );
  });

  it('check generated codes against chunk filters instead of reading blocks', async () => {
    const chunks = await ChunkCluster.start({ nodes: 3 });
    const drawn = async (count: number): Promise<readonly string[]> => {
      const draws = Array.from({ length: count }, () => undefined);
      const dedup = { key: new Uint8Array(16).fill(count % 251), fingerprint: new Uint8Array(8) };
      const command = createLinks(draws, { codes: undefined, dedup });
      return createdCodes(await write(chunks.cluster, engineAt(chunks.cluster, 0), command));
    };
    const before = await drawn(300);
    await chunks.until('a chunk', () => chunksOf(chunks.nodes[0]) >= 1 && isQuiet(chunks));
    for (const node of chunks.nodes) node.tiers.length = 0;
    // Some of these codes are false positives: they match a filter although they are not in the chunk.
    const after = await drawn(1000);
    expect(new Set([...before, ...after]).size).toBe(1300);
    expect(chunks.nodes.flatMap(({ tiers }) => tiers).length).toBe(1);
  });

  it('raise an alarm and export again when the stored object is corrupt', async () => {
    const flips: ObjectFault[] = ['flippedByte'];
    const faults = {
      next: (operation: string, name: string) => ({
        delayMs: 0,
        fault: operation === 'put' && name.includes('/chunks/') ? flips.shift() : undefined,
      }),
    };
    const chunks = await ChunkCluster.start({ nodes: 3, faults });
    await load(chunks, 0, 30);
    await chunks.until('a chunk', () => chunksOf(chunks.nodes[0]) >= 1 && isQuiet(chunks));
    expect(chunks.nodes.flatMap(({ events }) => events)).toContain('corrupt');
    expect(chunks.objects('/chunks/'), 'the corrupt object remains until garbage collection').toHaveLength(2);
    await readAll(chunks, 30);
  });

  it('verify all rows of a downloaded copy before they serve or report the copy', async () => {
    let flips = 0;
    let isRead = false;
    const faults = {
      next: (operation: string) => ({
        delayMs: 0,
        fault: operation === 'getRange' && isRead && flips++ < 3 ? ('flippedByte' as const) : undefined,
      }),
    };
    const chunks = await ChunkCluster.start({ nodes: 3, faults });
    const wrong: string[] = [];
    for (const { files, engine } of chunks.nodes) {
      const show = files.files.set.bind(files.files);
      files.files.set = (name, bytes) => {
        if (!equalBytes(bytes, chunks.bucket.get(name) ?? new Uint8Array(0))) wrong.push(`${engine.nodeId} ${name}`);
        return show(name, bytes);
      };
    }
    await load(chunks, 0, 30);
    await chunks.until('a chunk', () => {
      isRead ||= chunks.nodes.some(({ events }) => events.includes('readBack'));
      return chunksOf(chunks.nodes[0]) >= 1 && isQuiet(chunks);
    });
    expect(chunks.nodes.flatMap(({ events }) => events)).toContain('corrupt');
    expect(wrong).toEqual([]);
  });

  it('retire generations despite timeouts, conflicts, torn writes and lost responses', async () => {
    const faults = new SeededFaults(new SimRandom(7), {
      probability: 1 / 3,
      faults: ['timeoutAfter', 'lostResponse', 'torn', 'throttled', 'conflict', 'existsAfterOwn'],
      maxDelayMs: 0,
    });
    const chunks = await ChunkCluster.start({ nodes: 3, faults });
    await load(chunks, 0, 30);
    await chunks.until('a chunk', () => chunksOf(chunks.nodes[0]) >= 1 && isQuiet(chunks), 600);
    faults.rates = { ...faults.rates, probability: 0 };
    await readAll(chunks, 30);
  });

  it('keep every row while the object store is unavailable, and resume uploads after it recovers', async () => {
    let isUnavailable = true;
    const faults = { next: () => ({ delayMs: 0, fault: isUnavailable ? ('torn' as const) : undefined }) };
    const chunks = await ChunkCluster.start({ nodes: 3, faults });
    await load(chunks, 0, 30);
    for (let round = 0; round < 20; round++) await chunks.round();
    expect(viewOf(chunks.nodes[0])?.generations.length).toBe(2);
    await readAll(chunks, 30);
    isUnavailable = false;
    await chunks.until('a chunk', () => chunksOf(chunks.nodes[0]) >= 1 && isQuiet(chunks));
    await readAll(chunks, 30);
  });

  it('vote on digests immediately, but write to the object store only after it passes the safety check', async () => {
    const chunks = await ChunkCluster.start({
      nodes: 3,
      checkpointEveryMs: 1,
      merges: { maxCandidates: 1, targetBytes: 1 },
    });
    for (const node of chunks.nodes) node.mayWrite = false;
    await load(chunks, 0, 30);
    const votes = (): number =>
      chunks.nodes[0]?.driver.watch.latest.find(({ shard }) => shard === 1)?.records.generations[0]?.votes.length ?? 0;
    await chunks.until('votes', () => votes() === 3);
    for (let round = 0; round < 20; round++) await chunks.round();
    expect(viewOf(chunks.nodes[0])?.generations.map(({ state }) => state)).toEqual(['active', 'sealed']);
    expect(chunks.objects('')).toEqual([]);
    expect(chunks.nodes.flatMap(({ failures }) => failures)).toEqual([]);
    for (const node of chunks.nodes) node.mayWrite = true;
    await chunks.until('a chunk', () => chunksOf(chunks.nodes[0]) >= 1 && isQuiet(chunks));
    await readAll(chunks, 30);
  });

  it('do not retire a generation until a quorum agrees on its digest', async () => {
    const chunks = await ChunkCluster.start({ nodes: 3 });
    const leader = chunks.nodes.find(({ engine }) => engine.host.replicasByShard.get(1)?.isLeader === true);
    for (const node of chunks.nodes) node.isUnavailable = node !== leader;
    await load(chunks, 0, 30);
    for (let round = 0; round < 20; round++) await chunks.round();
    expect(viewOf(leader)?.generations.map(({ state }) => state)).toEqual(['active', 'placed']);
    for (const node of chunks.nodes) node.isUnavailable = false;
    await chunks.until('a chunk', () => chunksOf(chunks.nodes[0]) >= 1 && isQuiet(chunks));
  });

  it('poll idle shards less often', async () => {
    const chunks = await ChunkCluster.start({ nodes: 3, work: { roundMs: 100, restMs: 1000 } });
    const rounds = vi.spyOn(defined(chunks.nodes[0], 'node').driver, 'round');
    const roundsIn = async (seconds: number): Promise<number> => {
      const before = rounds.mock.calls.length;
      const endMs = chunks.cluster.nowMs + seconds * 1000;
      await chunks.untilAtRest('the time to pass', () => chunks.cluster.nowMs >= endMs);
      return rounds.mock.calls.length - before;
    };
    for (const { driver } of chunks.nodes) driver.start();
    await roundsIn(3);
    expect(await roundsIn(10)).toBeLessThanOrEqual(10);
    for (const node of chunks.nodes) node.mayWrite = false;
    await load(chunks, 0, 30);
    await roundsIn(3);
    expect(await roundsIn(10), 'polling is frequent while a generation waits for the object store').toBeGreaterThan(30);
    for (const { driver } of chunks.nodes) driver.stop();
  });
});
