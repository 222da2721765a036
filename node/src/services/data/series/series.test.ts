// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import type { Shards } from '../../../ports/shards.ts';
import { fakeDependencies, FakeShards } from '../../testing/fake-shards.ts';
import { newCountBuffer } from './count-buffer.ts';
import type { CountBuffer } from './count-buffer.ts';
import { SeriesReader } from './series-reader.ts';
import { newSeriesService } from './series.ts';
import type { SeriesService } from './series.ts';

const options = { deadlineMs: Infinity };
const [minuteMs, hourMs, dayMs] = [60_000, 3_600_000, 86_400_000];
const unavailable = new ServiceError('unavailable', 'no quorum');

let shards: FakeShards;
let time: ManualClock;
let dropped: string[];
let buffer: CountBuffer;
let series: SeriesService;
let write: Shards['write'];

function startNode(maxBytes?: number): { buffer: CountBuffer; series: SeriesService } {
  const base = fakeDependencies(shards);
  const clock = { nowMs: () => shards.nowMs, monotonicMs: () => time.monotonicMs() };
  const dependencies = {
    ...base,
    clock,
    random: { ...base.random, bytes: (length: number) => crypto.getRandomValues(new Uint8Array(length)) },
  };
  const metrics = {
    add: (name: string, value: number, labels?: unknown) => {
      if (name === 'shortlink_node_counts_dropped_total') dropped.push(`${value} ${JSON.stringify(labels)}`);
    },
    set: () => {},
  };
  const counts = newCountBuffer({ ...dependencies, timers: time, metrics, maxBytes });
  return { buffer: counts, series: newSeriesService(dependencies, counts, new SeriesReader(dependencies, counts)) };
}

beforeEach(() => {
  shards = new FakeShards(['i']);
  write = shards.write.bind(shards);
  time = new ManualClock();
  dropped = [];
  ({ buffer, series } = startNode());
});

const add = async (name: string, amount = 1, more: object = {}) =>
  series.add(name, { sums: [['n', amount]], ...more }, options);
const total = async (name: string, through = series) => (await through.read(name, {}, options)).totals.get('n');
const stored = async (name: string) => total(name, startNode().series);
const writes = () => shards.calls.filter(({ type }) => type === 'write');

function loseResponses(): void {
  shards.write = async (...call) => {
    await write(...call);
    throw new ServiceError('timeout', 'the response was lost');
  };
}

describe('the count buffer', () => {
  it('makes one write per shard in each flush, regardless of the number of additions', async () => {
    for (let i = 0; i < 500; i++) for (const name of ['a', 'b', 'z']) expect(await add(name, 2)).toBe('buffered');
    expect([await total('a'), await stored('a')]).toEqual([1000, undefined]);
    await time.advance(60_000);
    expect(writes().map(({ shard }) => shard)).toEqual([1, 2]);
    expect([await total('a'), await stored('z')]).toEqual([1000, 1000]);
  });

  it('rejects additions once a flush has shown that the cluster was salvaged', async () => {
    await add('a');
    shards.failures.set(1, new ServiceError('unavailable', 'only stale reads', { reason: 'salvaged' }));
    await time.advance(3000);
    await expect(add('z')).rejects.toMatchObject({
      kind: 'unavailable',
      reason: 'salvaged',
    });
  });

  it('with the wait option, returns "committed" after the commit, or "buffered" if the shard is unavailable', async () => {
    expect(await add('a', 5, { wait: true })).toBe('committed');
    shards.failures.set(1, unavailable);
    const waiting = add('a', -2, { wait: true });
    await time.advance(3000);
    expect(await waiting).toBe('buffered');
    shards.failures.clear();
    await time.advance(2000);
    expect(await stored('a')).toBe(3);
  });

  it('counts each addition once, in storage and in reads, even if responses are lost for an hour', async () => {
    loseResponses();
    await add('a', 1);
    await time.advance(2000);
    await add('a', 10);
    expect([await total('a'), await stored('a')]).toEqual([11, 1]);
    shards.nowMs += hourMs;
    await time.advance(2000);
    shards.write = write;
    await time.advance(2000);
    expect([await total('a'), await stored('a')]).toEqual([11, 11]);
  });

  it('divides a large backlog into valid commands', async () => {
    for (let i = 0; i < 1000; i++) {
      await add('a', 1, { atMs: i * minuteMs });
      await add(`b${i}`);
    }
    await time.advance(2000);
    const { totals, buckets } = await startNode().series.read(
      'a',
      { resolution: 'minute', fromMs: 0, toMs: dayMs },
      options,
    );
    expect([totals.get('n'), buckets.length, await stored('b999')]).toEqual([1000, 1000, 1]);
  });

  it('rejects additions while the buffer is full, and accepts them again after a flush', async () => {
    ({ series } = startNode(1));
    shards.failures.set(1, unavailable);
    await add('a');
    await expect(add('b')).rejects.toMatchObject({ kind: 'overloaded' });
    expect(dropped).toEqual(['1 {"reason":"bufferFull"}']);
    shards.failures.clear();
    await time.advance(2000);
    expect([await add('b'), await stored('a')]).toEqual(['buffered', 1]);
  });

  it('flushes at shutdown, and reports unconfirmed additions as dropped', async () => {
    shards.failures.set(2, unavailable);
    for (const name of ['z', 'z', 'a']) await add(name);
    const closing = buffer.close(1000);
    await time.advance(1000);
    expect([await closing, await stored('a'), dropped]).toEqual([2, 1, ['2 {"reason":"shutdown"}']]);
    await expect(add('a')).rejects.toMatchObject({ kind: 'overloaded' });
  });

  it('drops an unconfirmed batch before its deduplication record can expire on the shard', async () => {
    ({ series } = startNode());
    loseResponses();
    await add('a');
    await time.advance(2000);
    const late = time.monotonicMs() + 31 * dayMs;
    time.monotonicMs = () => late;
    shards.nowMs += 31 * dayMs;
    await time.advance(2000);
    expect([await stored('a'), dropped]).toEqual([1, ['1 {"reason":"expired"}']]);
  });

  it.each([true, false])(
    'counts each addition once across a split and a merge (failed writes were applied: %s)',
    async (isApplied) => {
      // All shards share one state in this test, as if a split or merge had copied all rows to each new shard.
      shards = new FakeShards();
      ({ series } = startNode());
      const [whole, apply, read] = [shards.map(), shards.write.bind(shards), shards.read.bind(shards)];
      const useShards = (...ids: number[]): void => {
        const ranges = ids.map((id, i) => ({ ...whole?.shards[0], id, start: utf8(i === 0 ? '' : 'i') }));
        shards.map = () => ({ ...whole, epoch: ids[0], shards: ranges }) as ClusterMap;
      };
      shards.read = async (_shard, ...rest) => read(1, ...rest);
      shards.write = async (shard, ...rest) => {
        if (shard === 5) return apply(1, ...rest);
        if (isApplied && shard !== 4) await apply(1, ...rest);
        throw unavailable;
      };
      for (const ids of [[2], [3, 4], [5]]) {
        useShards(...ids);
        for (const name of ['a', 'z']) await add(name);
        await time.advance(2000);
        expect(await total('z')).toBe(await total('a'));
      }
      expect([await total('a'), await stored('a'), await stored('z')]).toEqual([3, 3, 3]);
    },
  );

  it('deduplicates the unconfirmed batches of two shards separately after the shards merge', async () => {
    shards.write = async (shard, ...rest) => {
      if (shard === 3) return write(1, ...rest);
      if (shard === 1) await write(1, ...rest);
      throw unavailable;
    };
    const before = shards.map();
    const useShards = (...ranges: object[]) =>
      void (shards.map = () => ({ ...before, epoch: -ranges.length, shards: ranges }) as ClusterMap);
    useShards({ id: 1, start: utf8('') }, { id: 2, start: utf8('b') });
    for (const name of ['a', 'c']) await add(name);
    await time.advance(2000);
    useShards({ id: 3, start: utf8('') });
    await time.advance(2000);
    shards.map = () => before;
    expect([await stored('a'), await stored('c')]).toEqual([1, 1]);
  });
});

describe('a series reader', () => {
  it('marks reads without a quorum as partial, and includes pending additions', async () => {
    await add('a', 5, { wait: true });
    await add('a', 2);
    const read = shards.read.bind(shards);
    shards.read = async (shard, operations, how) =>
      how.consistency === 'stale' ? read(shard, operations, how) : Promise.reject(unavailable);
    expect(await series.read('a', {}, options)).toMatchObject({ partial: 'stale', totals: new Map([['n', 7]]) });
    shards.failures.set(1, unavailable);
    expect(await series.read('a', {}, options)).toMatchObject({ partial: 'pendingOnly', totals: new Map([['n', 2]]) });
  });

  it('marks a read as partial while another node may be unreachable, even if the shard has a quorum', async () => {
    expect((await series.read('a', {}, options)).partial).toBeUndefined();
    await time.advance(1000);
    shards.admin = async () => Promise.reject(unavailable);
    expect((await series.read('a', {}, options)).partial).toBe('nodeUnreachable');
  });

  it('retries a read after a shard split or merge, instead of marking the result as partial', async () => {
    await add('a', 5, { wait: true });
    const read = shards.read.bind(shards);
    const moved = new ServiceError('unavailable', 'the shard was split', { isMoved: true });
    let reads = 0;
    shards.read = async (...call) => (reads++ % 2 === 0 ? Promise.reject(moved) : read(...call));
    const totals = new Map([['n', 5]]);
    expect(await series.read('a', { resolution: 'day' }, options)).toMatchObject({ partial: undefined, totals });
    await expect(series.setRetention('a', 86_400, options)).resolves.toBeUndefined();
  });

  it('returns the buckets that overlap the range, including uncommitted additions', async () => {
    await add('a', 1, { atMs: dayMs - 1, wait: true });
    await add('a', 2, { atMs: dayMs, wait: true });
    await add('a', 4, { atMs: dayMs + minuteMs });
    await add('ab', 8, { atMs: dayMs, wait: true });
    const sums = async (resolution: 'day' | 'minute', fromMs: number, toMs: number) =>
      (await series.read('a', { resolution, fromMs, toMs }, options)).buckets.map((one) => [
        one.startMs,
        one.sums.get('n'),
      ]);
    expect(await sums('day', 5, dayMs + 1)).toEqual([
      [0, 1],
      [dayMs, 6],
    ]);
    expect(await sums('minute', dayMs, dayMs + minuteMs)).toEqual([[dayMs, 2]]);
  });

  it('includes each pending addition exactly once in a read that spans several pages', async () => {
    const sums = Array.from({ length: 100 }, (_, i) => [String(i).padEnd(64, '.'), 1] as const);
    for (let i = 0; i < 200; i++) await series.add('a', { sums, atMs: i * minuteMs }, options);
    await time.advance(2000);
    for (const i of [0, 199]) await series.add('a', { sums, atMs: i * minuteMs }, options);
    const { buckets } = await series.read('a', { resolution: 'minute', fromMs: 0, toMs: dayMs }, options);
    expect(shards.calls.filter(({ type }) => type === 'read')).toHaveLength(2);
    expect(buckets.map((bucket) => [...bucket.sums.values()][0])).toEqual([2, ...Array<number>(198).fill(1), 2]);
  });
});

it('an addition with an idempotency key is committed only once, even if it is retried in a later minute', async () => {
  const keyed = async (amount: number) =>
    series.add('a', { sums: [['n', amount]] }, { ...options, idempotencyKey: 'k' });
  expect(await keyed(3)).toBe('committed');
  shards.nowMs += minuteMs;
  expect([await keyed(3), await stored('a')]).toEqual(['committed', 3]);
  await expect(keyed(4)).rejects.toMatchObject({ kind: 'idempotencyMismatch' });
});

it('applies a new retention to existing buckets, and keeps the totals', async () => {
  const days = async () =>
    (await series.read('a', { resolution: 'day' }, options)).buckets.map(({ sums }) => sums.get('n'));
  for (const age of [10, 3, 0]) await add('a', age + 1, { atMs: shards.nowMs - age * dayMs, wait: true });
  await series.setRetention('a', 5 * 86_400, options);
  await add('a', 100, { atMs: shards.nowMs - 20 * dayMs, wait: true });
  expect([await days(), await total('a')]).toEqual([[4, 1], 116]);
  await series.setRetention('a', 0, options);
  shards.nowMs += 9 * dayMs;
  expect(await days()).toEqual([4, 1]);
});

it('without a cluster map, series operations are unavailable', async () => {
  vi.spyOn(shards, 'map').mockReturnValue(undefined);
  for (const call of [add('a'), total('a'), series.setRetention('a', 1, options)].map(async (one) => one.catch(String)))
    expect(await call).toContain('not ready');
  expect(writes()).toEqual([]);
});
