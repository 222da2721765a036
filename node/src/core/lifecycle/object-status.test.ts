// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { chunkName } from './chunk-names.ts';
import { objectStatuses } from './object-status.ts';
import type { FullLifecycle } from './object-status.ts';
import { testChunk, testObject } from './testing/chunk-records.ts';
import type { GarbageRecord, GenerationRecord, GenerationState, MergeRecord } from './types.ts';
import { confirmedGarbage, garbageWait } from './when-to-delete.ts';

const clusterId = '00000000-0000-4000-8000-000000000001';
const name = (generation: number, index: number, attempt: number): string =>
  chunkName(clusterId, 7, { generation, index, term: 1 }, String(attempt).padStart(16, '0'));
const exported = { object: testObject(name(5, 50, 1)) } as GenerationRecord;
const garbage: GarbageRecord = { name: name(3, 30, 1), sizeBytes: 9, unlinkedVersion: 4, unlinkedAtMs: 1000 };
const merge: MergeRecord = {
  id: 60,
  term: 1,
  startedAtMs: 0,
  headsAsOfMs: 0,
  node: 'n1',
  inputs: [name(4, 40, 1)],
  result: {
    outputs: [{ object: testObject(name(4, 60, 1)), holders: [] }],
    dropped: { rows: 0, checksum: '00' },
    mergedAtMs: 0,
  },
};
const generation = (id: number, state: GenerationState) => ({ id, state, rows: 1, bytes: 1, startedAtMs: 0 });
const view: FullLifecycle = {
  lifecycleVersion: 1,
  chunkSetVersion: 4,
  timeMs: 5000,
  voters: [],
  votersOutgoing: [],
  generations: [generation(6, 'active'), generation(5, 'exported')],
  records: { generations: [exported], chunks: [testChunk(name(4, 40, 1), [4, 4])], garbage: [garbage], merge },
};

it('CL-I14: an object is an orphan only if no current or future log entry can reference it', () => {
  const standing = objectStatuses({ clusterId, shard: 7 }, view);
  const statuses: readonly [string, string][] = [
    [name(4, 40, 1), 'referenced'],
    [name(5, 50, 1), 'referenced'],
    [name(4, 60, 1), 'referenced'],
    [name(3, 30, 1), 'garbage'],
    // These objects come from other attempts at work that is not finished yet. The work is either the export of a
    // generation that is still hot, or the current merge.
    [name(5, 50, 2), 'pending'],
    [name(6, 99, 1), 'pending'],
    [name(4, 60, 2), 'pending'],
    [name(4, 40, 2), 'orphan'],
    [name(4, 59, 1), 'orphan'],
    [name(4, 59, 1).replace('chunk', 'other'), 'foreign'],
    [chunkName(clusterId, 8, { generation: 1, index: 1, term: 1 }, '0'.repeat(16)), 'foreign'],
  ];
  expect(statuses.map(([one]) => standing(one))).toEqual(statuses.map(([, expected]) => expected));
});

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;

it.each([
  { what: 'below the minimum age', minAgeMs: 3000, shardMs: 2999, knownMs: 2999, wait: 'age' },
  {
    what: 'old enough, although the clock of its idle shard has not advanced',
    minAgeMs: 3000,
    shardMs: 0,
    knownMs: 3000,
    wait: undefined,
  },
  {
    what: 'recent, although its log entry took a day to commit',
    minAgeMs: hourMs,
    shardMs: dayMs,
    knownMs: hourMs - 1,
    wait: 'age',
  },
  {
    what: 'old enough, although this process started only an hour ago',
    minAgeMs: dayMs,
    shardMs: dayMs,
    knownMs: hourMs,
    wait: undefined,
  },
  {
    what: 'older than this process but below the minimum age',
    minAgeMs: dayMs,
    shardMs: dayMs - 1,
    knownMs: hourMs,
    wait: 'age',
  },
])('CL-I13: for garbage that is $what, garbageWait returns $wait', ({ minAgeMs, shardMs, knownMs, wait }) => {
  const rule = { minAgeMs, knownForMs: () => knownMs, isPublished: () => true };
  expect(garbageWait(garbage, { timeMs: garbage.unlinkedAtMs + shardMs }, rule)).toBe(wait);
});

it('CL-I13: garbage is deleted only after a manifest that omits it has been published', () => {
  const rule = { minAgeMs: 3000, knownForMs: () => 3000 };
  expect(garbageWait(garbage, { timeMs: 9000 }, { ...rule, isPublished: (version) => version >= 5 })).toBe('manifest');
  expect(garbageWait(garbage, { timeMs: 9000 }, { ...rule, isPublished: (version) => version >= 4 })).toBeUndefined();
});

it('CL-I13: an object is deleted only if the leader-confirmed records still list it as garbage', () => {
  const { records } = view;
  expect(confirmedGarbage([garbage.name, 'forgotten meanwhile'], records)).toEqual([garbage.name]);
  const both = { ...records, chunks: [testChunk(garbage.name, [3, 3])] };
  expect(
    confirmedGarbage([garbage.name], both),
    'a chunk that a bug also lists as garbage must not be deleted',
  ).toEqual([]);
});
