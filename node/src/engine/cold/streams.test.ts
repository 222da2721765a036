// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import type { ObjectFaults } from '../../../sim/object-store/object-faults.ts';
import { create, engineAt, write } from '../testing/engine-client.ts';
import { ChunkCluster } from './testing/chunk-cluster.ts';
import { TestStream } from './testing/test-stream.ts';

const newest = 20;

/** Returns a cluster with one stream. The newest message is hot, and all older messages are in chunks. */
async function withColdMessages(faults?: ObjectFaults): Promise<{ chunks: ChunkCluster; stream: TestStream }> {
  const chunks = await ChunkCluster.start({ nodes: 3, faults });
  const stream = new TestStream(chunks, 1);
  for (let number = 1; number < newest; number++) await stream.append(`m${number}`);
  const { cluster } = chunks;
  for (let i = 0; i < 30; i++) await write(cluster, engineAt(cluster, 0), create(`fill${i}`, `https://x/${i}`));
  const isQuiet = (): boolean =>
    chunks.nodes.every(({ driver }) => driver.watch.latest[0]?.view.generations.length === 1);
  await chunks.until('a chunk', () => chunks.objects('/chunks/').length > 0 && isQuiet());
  await stream.append(`m${newest}`);
  return { chunks, stream };
}

it('a reader at the end of a stream reads no chunk', async () => {
  const { chunks, stream } = await withColdMessages();
  const reads = (): number => chunks.nodes.reduce((sum, { tiers }) => sum + tiers.length, 0);
  const before = reads();
  expect(await stream.textsFrom(newest)).toEqual([`${newest} m${newest}`]);
  expect(await stream.textsFrom(newest + 1)).toEqual([]);
  expect(reads()).toBe(before);
  expect(await stream.textsFrom(newest - 1)).toHaveLength(2);
  expect(reads()).toBeGreaterThan(before);
});

it('while chunks are unavailable, cold messages cannot be read, but appends and hot reads succeed', async () => {
  let isUnavailable = false;
  const next: ObjectFaults['next'] = () => ({ delayMs: 0, fault: isUnavailable ? 'throttled' : undefined });
  const { chunks, stream } = await withColdMessages({ next });
  const copies = chunks.nodes.map(({ files }) => files);
  isUnavailable = true;
  for (const { files } of copies) files.clear();
  await stream.append('new');
  expect(await stream.textsFrom(newest)).toEqual([`${newest} m${newest}`, `${newest + 1} new`]);
  await expect(stream.textsFrom(1)).rejects.toThrow('unavailable');
  isUnavailable = false;
  expect(await stream.textsFrom(1)).toHaveLength(newest + 1);
});
