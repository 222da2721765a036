// SPDX-License-Identifier: Apache-2.0
import { minimumLevel } from '@shortlink/common/levels.ts';
import { beforeEach, expect, it } from 'vitest';
import { ChangedPoints } from '../../reads/changed-points.ts';
import { namespaces } from '../../rows/keys.ts';
import { bucketKey, decodeBucket, decodeSeriesHead, seriesHeadKey } from '../../rows/series-row.ts';
import { retireOldest } from '../../testing/lifecycle.ts';
import { mergeChunks, newestChunks } from '../../testing/merges.ts';
import { TestShard } from '../../testing/test-shard.ts';
import type { AddCounts } from './add-counts.ts';
import type { SeriesDelta } from './series-delta.ts';

let shard: TestShard;

beforeEach(() => {
  shard = new TestShard();
  Object.assign(shard.state, { level: minimumLevel, confState: { ...shard.state.confState, voters: [1, 2, 3] } });
});

const minute = { resolution: 'minute', startMs: 0 } as const;

function batch(sequence: number, amounts: Record<string, number>, more: Partial<SeriesDelta> = {}): AddCounts {
  const sums = new Map(Object.entries(amounts));
  const delta = { series: 's', caps: [], defaultRetentionMs: undefined, totals: sums, buckets: [{ ...minute, sums }] };
  return { type: 'addCounts', writer: 'w', sequence, earlier: [], deltas: [{ ...delta, ...more }], coldLookups: [] };
}

const apply = (command: AddCounts) => shard.apply(shard.coldChecked(command));

function valueOf(key: Uint8Array): Uint8Array | undefined {
  const result = shard.read({ type: 'record', key });
  return result.kind === 'records' ? result.records[0]?.value : undefined;
}

const totals = () => Object.fromEntries(decodeSeriesHead(valueOf(seriesHeadKey('s'))).totals);
const bucket = () => Object.fromEntries(decodeBucket(valueOf(bucketKey('s', minute))));

function moveToChunk(): void {
  shard.seal();
  expect(retireOldest(shard)).toMatchObject({ verdict: 'done' });
}

it("a writer's duplicate and delayed batches are ignored, even if the writer's record is in a chunk", () => {
  for (const sequence of [1, 1, 3, 1, 2]) apply(batch(sequence, { n: sequence }));
  moveToChunk();
  apply(batch(3, { n: 3 }));
  apply({ ...batch(1, { n: -10 }), writer: 'other' });
  expect([totals(), bucket()]).toEqual([{ n: -6 }, { n: -6 }]);
});

it('after a split or merge, a batch is ignored if it was already applied under an earlier writer ID', () => {
  apply(batch(5, { n: 1 }));
  moveToChunk();
  for (const sequence of [5, 6, 6])
    apply({ ...batch(sequence + 10, { n: 10 }), writer: 'successor', earlier: [{ writer: 'w', sequence }] });
  expect(totals()).toEqual({ n: 11 });
});

it('a batch has no effect if rows moved to a chunk after the leader checked for cold rows', () => {
  apply(batch(1, { n: 1 }, { series: 'unrelated' }));
  moveToChunk();
  apply(batch(2, { n: 1 }));
  const checked = shard.coldChecked(batch(3, { n: 1 }));
  moveToChunk();
  expect(shard.apply(checked)).toEqual({ kind: 'lookAgain' });
  apply(batch(3, { n: 1 }));
  expect(totals()).toEqual({ n: 2 });
});

it('if a batch contains two deltas for the same cold rows, both are applied', () => {
  apply(batch(1, { n: 1 }));
  moveToChunk();
  const { deltas } = batch(2, { n: 2 });
  apply({ ...batch(2, {}), deltas: [...deltas, ...deltas] });
  expect([totals(), bucket()]).toEqual([{ n: 5 }, { n: 5 }]);
});

it('once the cap on names is reached, new names are counted under "other" and existing names keep their own counts', () => {
  const caps = [{ prefix: 'r:', max: 2 }];
  apply(batch(1, { 'r:other': 1, 'r:a': 1 }, { caps }));
  apply(batch(2, { 'r:b': 1, 'r:c': 2, 'r:d': 4, 'r:a': 8, free: 1 }, { caps }));
  expect(bucket()).toEqual({ 'r:a': 9, 'r:b': 1, 'r:other': 7, free: 1 });
});

it('a count saturates at the largest safe integer', () => {
  const max = Number.MAX_SAFE_INTEGER;
  for (const sequence of [1, 2]) apply(batch(sequence, { up: max, down: -max }));
  expect(totals()).toEqual({ up: max, down: -max });
});

it('a merge drops expired buckets and keeps the totals', async () => {
  apply(batch(1, { n: 1 }, { defaultRetentionMs: 1000 }));
  moveToChunk();
  shard.timeMs = 100_000;
  apply(batch(2, { n: 1 }, { defaultRetentionMs: 1000 }));
  moveToChunk();
  expect(await mergeChunks(shard, newestChunks(shard, 2))).toMatchObject({ verdict: 'done' });
  expect([totals(), bucket()]).toEqual([{ n: 2 }, {}]);
  expect(shard.cold.suffixes(shard.runs(), namespaces.record)).not.toContainEqual(bucketKey('s', minute));
});

it('an addCounts command reports no changed rows to watches', () => {
  const points = new ChangedPoints(true);
  points.add([batch(1, { n: 1 })]);
  expect([points.size, points.keyBytes]).toEqual([0, 0]);
});
