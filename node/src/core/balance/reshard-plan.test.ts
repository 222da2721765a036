// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import type { ShardLoad } from '../cluster/shard-load.ts';
import { formed, mapOf } from '../cluster/testing/maps.ts';
import { LoadHistory } from './load-history.ts';
import { reshardCandidates } from './reshard-plan.ts';
import { testBalancing } from './testing/settings.ts';

const gib = 2 ** 30;
const dayMinutes = 24 * 60;

/** Makes two shards report their load once a minute for `minutes`, and returns the split and merge candidates. */
function candidatesAfter(
  minutes: number,
  loadOf: (shard: number, minute: number) => Partial<ShardLoad>,
  { isAutoCut = true, maxShards = 64, hasObjectStore = true } = {},
): readonly string[] {
  const base = mapOf(formed({ nodes: 3, shards: 2 }));
  const map = { ...base, shards: base.shards.map((shard) => ({ ...shard, isAutoCut })) };
  const history = new LoadHistory(testBalancing);
  const idle = { hotBytes: 0, chunkBytes: 0, writesPerSecond: 0, bytesPerSecond: 0, isComplete: true };
  for (let minute = 0; minute <= minutes; minute++)
    history.record(new Map([1, 2].map((id) => [id, { ...idle, ...loadOf(id, minute) }])), minute * 60_000);
  return reshardCandidates(map, history.trends(minutes * 60_000), { ...testBalancing, maxShards, hasObjectStore }).map(
    (one) => `${one.kind} ${one.shard} ${one.kind === 'split' ? one.by : one.withShard}`,
  );
}

describe('automatic splits', () => {
  it('are triggered by a sustained write rate or byte rate, but not by a short burst', () => {
    const busy = (shard: number) => (shard === 2 ? { writesPerSecond: 3100 } : { bytesPerSecond: 20e6 });
    expect(candidatesAfter(4, busy)).toEqual([]);
    expect(candidatesAfter(5, busy)).toEqual(['split 1 load', 'split 2 load']);
    expect(candidatesAfter(60, (shard, minute) => (minute % 4 === 1 ? {} : busy(shard)))).toEqual([]);
  });

  it("are triggered by the size of a shard's chunks (or hot data, without an object store), up to maxShards", () => {
    const large = (shard: number) => (shard === 1 ? { hotBytes: 3 * gib } : { chunkBytes: 2.1 * gib });
    expect(candidatesAfter(0, large)).toEqual(['split 2 size']);
    expect(candidatesAfter(0, large, { hasObjectStore: false })).toEqual(['split 1 size']);
    expect(candidatesAfter(0, large, { maxShards: 2 })).toEqual([]);
  });
});

describe('automatic merges', () => {
  const week = 7 * dayMinutes;

  it('require a week of low load, and a single busy minute restarts that period', () => {
    expect(candidatesAfter(week - 1, () => ({}))).toEqual([]);
    expect(candidatesAfter(week, () => ({ writesPerSecond: 300 }))).toEqual(['merge 1 2']);
    expect(candidatesAfter(week, (_, minute) => ({ writesPerSecond: minute === dayMinutes ? 400 : 0 }))).toEqual([]);
  });

  it('skip a pair of shards if their combined size is too large or their boundary was not created automatically', () => {
    expect(candidatesAfter(week, () => ({ chunkBytes: gib / 4 }))).toEqual([]);
    expect(candidatesAfter(week, () => ({}), { isAutoCut: false })).toEqual([]);
  });
});
