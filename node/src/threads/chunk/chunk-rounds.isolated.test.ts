// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { pino } from 'pino';
import { expect, it, vi } from 'vitest';
import { CopyCounter } from '../../core/lifecycle/count-copies.ts';
import { planHoldings } from '../../core/lifecycle/plan-holdings.ts';
import { testChunk } from '../../core/lifecycle/testing/chunk-records.ts';
import { place } from '../../core/placement/place.ts';
import { buildRing } from '../../core/placement/ring.ts';
import { ObjectStoreHealth } from '../../engine/cold/object-store/object-store-health.ts';
import { ChunkCluster } from '../../engine/cold/testing/chunk-cluster.ts';
import { putKey } from '../../engine/recovery/backup/testing/keys.ts';
import { noMetrics } from '../../telemetry/sink.ts';
import { meteredChunks } from './chunk-metrics.ts';

vi.mock('../../core/placement/place.ts', { spy: true });

it('an unchanged round places no chunk, and still notices a lost copy', { tags: ['integration'] }, async () => {
  const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 4000 });
  const { context, driver, files } = defined(chunks.nodes[0], 'node');
  const status = { self: context.self, onFacts: () => {}, storeHealth: new ObjectStoreHealth(context.clock) };
  const { observer } = meteredChunks(noMetrics, pino({ enabled: false }), status);
  context.observer.round = (seen) => observer.round(seen);
  await putKey(chunks, 0, 'x'.repeat(5000));
  await chunks.until('a chunk', () => driver.watch.latest[0]?.records.chunks.length === 1 && driver.watch.isIdle);
  expect(place).toHaveBeenCalled();
  vi.mocked(place).mockClear();

  await chunks.round();
  await putKey(chunks, 1, 'a write changes no chunk');
  await chunks.round();
  await files.remove(defined((await files.list())[0], 'copy'));
  await chunks.round();
  await chunks.untilAtRest('the copy is replaced', () => files.files.size === 1);
  expect(place).not.toHaveBeenCalled();
});

it("places a shard's chunks again only when its records or the ring change", () => {
  const members = ['n1', 'n2'].map((id) => ({ id, zone: id, weight: 100 }));
  const shardOf = (shard: number) => {
    const chunks = ['a', 'b', 'c'].map((name) => testChunk(`${shard}/${name}`, [1, 1]));
    return { shard, records: { chunks, generations: [], garbage: [] } };
  };
  const shards = [1, 2].map(shardOf);
  const counter = new CopyCounter('n1');
  let ring = buildRing(1, members);
  const round = (nodes = ['n1', 'n2']) => {
    vi.mocked(place).mockClear();
    const placement = { ringEpoch: ring.epoch, nodes, redundancy: 2 };
    planHoldings({ self: 'n1', ring, placement, shards, files: new Set() });
    return { ...counter.count(shards, ring, placement), placed: vi.mocked(place).mock.calls.length };
  };
  expect(round()).toEqual({ placed: 6, total: 6, underReplicated: 0, moving: 0, chunksHeld: 6, chunkBytes: 600 });
  expect(round(['n1'])).toMatchObject({ placed: 0, underReplicated: 6 });
  shards[1] = shardOf(2);
  expect(round()).toMatchObject({ placed: 3, underReplicated: 0 });
  ring = buildRing(2, members);
  expect(round()).toMatchObject({ placed: 6 });
});
