// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { formed, mapOf, nodeInfo } from '../cluster/testing/maps.ts';
import { place } from '../placement/place.ts';
import { buildRing } from '../placement/ring.ts';
import { chunkObject } from '../statemachine/testing/lifecycle.ts';
import { countCopies, reportedPlacement } from './count-copies.ts';
import { planHoldings } from './plan-holdings.ts';
import type { ShardRecords } from './plan-holdings.ts';
import { chunkFormat } from './testing/chunk-format.ts';
import type { ChunkRecord, GenerationRecord } from './types.ts';

const members = ['n1', 'n2', 'n3', 'n4'].map((id) => ({ id, zone: '', weight: 100 }));
const ring = buildRing(1, members);
const placement = { ringEpoch: 1, nodes: members.map(({ id }) => id), redundancy: 2 };
const chunk = (name: string, holders: readonly string[] = []): ChunkRecord => ({
  object: chunkObject(name),
  firstGeneration: 1,
  lastGeneration: 1,
  level: 0,
  addedVersion: 1,
  holders,
});
const generation = (name: string, fields: Partial<GenerationRecord> = {}): GenerationRecord => ({
  id: 2,
  sealedIndex: 1,
  sealedTerm: 1,
  sealedAtMs: 1,
  format: chunkFormat,
  votes: [],
  object: chunkObject(name),
  readback: undefined,
  placement: undefined,
  holders: [],
  ...fields,
});

function shard(chunks: readonly ChunkRecord[], generations: readonly GenerationRecord[] = []): ShardRecords {
  return { shard: 1, records: { chunks, generations, garbage: [] } };
}

/**
 * Returns the names of the chunks that the ring assigns to `node`. If `isOwn` is false, returns all other names
 * instead.
 */
function names(node: string, isOwn: boolean): string[] {
  return Array.from({ length: 40 }, (_, i) => `c${i}`).filter((name) => place(ring, name, 2).includes(node) === isOwn);
}

it('a node downloads its missing chunks, least replicated first, and reports copies that are not yet recorded', () => {
  const [a = '', b = '', c = '', d = ''] = names('n1', true);
  const shards = [shard([chunk(a, ['n2']), chunk(b), chunk(c), chunk(d, ['n1'])])];
  const plan = planHoldings({ self: 'n1', ring, placement, shards, files: new Set([c, d]) });
  expect(plan.downloads.map(({ object }) => object.name)).toEqual([b, a]);
  expect(plan.reports).toEqual([{ shard: 1, holds: [c], drops: [] }]);
});

it('a node asks to be removed as the holder of a chunk that is no longer assigned to it, even if it has no copy', () => {
  const [a = '', b = '', c = ''] = names('n1', false);
  const shards = [shard([chunk(a, ['n1', 'n2']), chunk(b, ['n1']), chunk(c)])];
  const plan = planHoldings({ self: 'n1', ring, placement, shards, files: new Set([a]) });
  expect(plan).toEqual({ downloads: [], reports: [{ shard: 1, holds: [], drops: [a, b] }], unknown: [] });
});

it("a node downloads a generation's chunk only after placement, and lists local files that no record references", () => {
  const [a = '', b = ''] = names('n1', true);
  const shards = [shard([], [generation(a), generation(b, { placement })])];
  const plan = planHoldings({ self: 'n1', ring, placement, shards, files: new Set(['left-over']) });
  expect(plan.downloads.map(({ object }) => object.name)).toEqual([b]);
  expect(plan.unknown).toEqual(['left-over']);
});

it('countCopies counts chunks, copies that are being moved, and under-replicated chunks', () => {
  const name = names('n1', true)[0] ?? '';
  const wanted = place(ring, name, 2);
  expect(countCopies([shard([chunk(name, wanted)])], ring, placement)).toEqual({
    total: 1,
    underReplicated: 0,
    moving: 0,
  });
  expect(countCopies([shard([chunk(name, ['n1', 'gone'])])], ring, placement)).toEqual({
    total: 1,
    underReplicated: 1,
    moving: 1,
  });
});

it.each([
  ['two nodes, one of which is unreachable', 'eu', ['n1', 'n2'], ['n2'], 1],
  ['the only node of the first home region', 'eu', ['n1'], [], 0],
  ['the only node of a region other than the first home', 'us', ['n1'], [], 0],
  ['a reachable and an unreachable node outside the first home', 'us', ['n1', 'n2'], ['n2'], 1],
])(
  'detects whether a chunk is under-replicated when it is stored on %s',
  (_, region, holders, unreachable, underReplicated) => {
    const nodes = holders.map((id) => ({ ...nodeInfo(id), region, state: 'active' as const, isOut: false }));
    const map = { ...mapOf(formed({ nodes: 1, shards: 1 })), nodes, regions: { homes: ['eu'], readers: 2 } };
    const reported = reportedPlacement({ ...placement, nodes: holders }, { map, self: 'n1', unreachable });
    expect(countCopies([shard([chunk('a', holders)])], ring, reported)).toMatchObject({ underReplicated });
  },
);
