// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import type { ObjectFaults } from '../../../../sim/object-store/object-faults.ts';
import { batchRow } from '../../../core/chunk/testing/stream-rows.ts';
import { chunkPrefix } from '../../../core/lifecycle/chunk-names.ts';
import { ChunkCluster } from '../testing/chunk-cluster.ts';
import { chunkOfRows, chunkWithDeadMessage, shardWith } from '../testing/dead-messages.ts';
import type { MadeChunk } from '../testing/dead-messages.ts';
import { ErasureSchedule } from './erasure-schedule.ts';

const clusterId = '00000000-0000-4000-8000-000000000001';
const settings = { rewriteAfterMs: 500_000, searchEveryMs: 100_000 };
const role = { leads: new Set([1]), lowDiskShards: new Set<number>(), map: {} };

function chunk(name: string): MadeChunk {
  return chunkWithDeadMessage(`${chunkPrefix(clusterId, 1)}${name}`, 'events');
}

/** Creates the erasure schedule of a shard leader. The shard contains the given chunks. */
async function scheduleOf(
  made: readonly MadeChunk[],
  { faults, ageMs = 0 }: { faults?: ObjectFaults; ageMs?: number } = {},
) {
  const chunks = await ChunkCluster.start({ nodes: 1, faults });
  const { context } = defined(chunks.nodes[0], 'node');
  const seen = { searches: 0, ageMs: 0 };
  const observer = {
    ...context.observer,
    done: () => void seen.searches++,
    failed: () => void seen.searches++,
    deadMessageAges: (agesMs: ReadonlyMap<number, number>) => void (seen.ageMs = agesMs.get(1) ?? 0),
  };
  const watch = { latest: [shardWith(1, ...made)] };
  const schedule = new ErasureSchedule({ ...context, observer }, watch, settings);
  // Advances the clock to just after the start of a search period. For shard 1, the periods are offset by 0.382 of the
  // search interval.
  chunks.cluster.nowMs += 1.4 * settings.searchEveryMs - (chunks.cluster.nowMs % settings.searchEveryMs);
  for (const { record, bytes } of made) chunks.bucket.put(record.object.name, bytes, chunks.cluster.nowMs - ageMs);
  schedule.round(watch.latest, role);
  return {
    schedule,
    /** Advances time and runs a round. `leads` sets whether the node leads the shard. */
    roundAfter: (ms: number, leads = true): void => {
      chunks.cluster.nowMs += ms;
      schedule.round(watch.latest, leads ? role : { ...role, leads: new Set() });
    },
    /** Lets any running search finish. */
    rest: async (): Promise<void> => {
      let ticks = 0;
      await chunks.untilAtRest('some ticks', () => ticks++ === 10);
    },
    watch,
    seen,
    /** Advances time by one search interval and waits for the next search. */
    search: async (): Promise<void> => {
      chunks.cluster.nowMs += settings.searchEveryMs;
      const next = seen.searches + 1;
      schedule.round(watch.latest, role);
      await chunks.untilAtRest('the search', () => seen.searches === next);
      schedule.round(watch.latest, role);
    },
  };
}

it('if a search for deleted messages fails, erasure is reported as overdue until a search succeeds', async () => {
  let isUnavailable = true;
  const faults: ObjectFaults = {
    next: (operation) => ({ delayMs: 0, fault: isUnavailable && operation === 'list' ? 'torn' : undefined }),
  };
  const { seen, search } = await scheduleOf([chunk('1')], { faults });
  await search();
  expect(seen.ageMs).toBeGreaterThanOrEqual(settings.rewriteAfterMs);
  await search();
  expect(seen.ageMs).toBeGreaterThanOrEqual(settings.rewriteAfterMs + settings.searchEveryMs);
  isUnavailable = false;
  await search();
  expect(seen.ageMs).toBe(0);
});

it('a chunk with deleted messages is merged once it is old enough', async () => {
  const made = chunk('1');
  const overdue = async (ageMs: number): Promise<boolean[]> => {
    const { schedule, search } = await scheduleOf([made], { ageMs });
    const found = [];
    for (let i = 0; i < 6; i++) {
      await search();
      found.push(schedule.overdue(1)[0]?.chunk === made.record.object.name);
    }
    return found;
  };
  expect(await overdue(settings.rewriteAfterMs)).toEqual([true, true, true, true, true, true]);
  expect(await overdue(0)).toEqual([false, false, false, false, true, true]);
});

it('an erasure becomes urgent when it has waited for a quarter of the search interval', async () => {
  const { schedule, search, roundAfter } = await scheduleOf([chunk('1')], { ageMs: settings.rewriteAfterMs });
  await search();
  roundAfter(0.2 * settings.searchEveryMs);
  expect(schedule.overdue(1)).toMatchObject([{ isUrgent: false }]);
  roundAfter(0.05 * settings.searchEveryMs);
  expect(schedule.overdue(1)).toMatchObject([{ isUrgent: true }]);
  await search();
  expect(schedule.overdue(1), 'after another search').toMatchObject([{ isUrgent: true }]);
});

it('a chunk that appears after a search is not merged until the next search', async () => {
  const [made, clean] = [chunk('1'), chunkOfRows(`${chunkPrefix(clusterId, 1)}2`, [batchRow('events', 2, 'here')])];
  const { schedule, watch, search } = await scheduleOf([made, clean], { ageMs: settings.rewriteAfterMs });
  watch.latest = [shardWith(1, clean)];
  await search();
  watch.latest = [shardWith(2, made)];
  await search();
  expect(schedule.overdue(1)[0]).toBeUndefined();
  await search();
  expect(schedule.overdue(1)[0]).toBeDefined();
});

it('a chunk with deleted messages is merged even if it was adopted from another cluster', async () => {
  const adopted = chunkWithDeadMessage(`${chunkPrefix('00000000-0000-4000-8000-000000000002', 1)}1`, 'events');
  const { schedule, search } = await scheduleOf([adopted], { ageMs: settings.rewriteAfterMs });
  await search();
  await search();
  expect(schedule.overdue(1)[0]?.chunk).toBe(adopted.record.object.name);
});

it('a process finds deleted messages even if it runs for less than one search interval', async () => {
  const { schedule, seen, roundAfter, rest } = await scheduleOf([chunk('1')], { ageMs: settings.rewriteAfterMs });
  for (let i = 0; i < 4; i++) {
    roundAfter(settings.searchEveryMs / 10);
    await rest();
  }
  expect(seen.searches).toBe(1);
  expect(schedule.overdue(1)[0]).toBeDefined();
});

it('a node that leads only briefly, as in a rolling restart, does not search for deleted messages', async () => {
  const { seen, roundAfter, rest } = await scheduleOf([chunk('1')], { ageMs: settings.rewriteAfterMs });
  for (let i = 0; i < 3; i++) {
    roundAfter(settings.searchEveryMs / 20);
    await rest();
    roundAfter(0, false);
    roundAfter(settings.searchEveryMs);
    await rest();
  }
  expect(seen.searches).toBe(0);
});

it('if a loss of leadership interrupts a search, the search is repeated', async () => {
  const { schedule, roundAfter, rest } = await scheduleOf([chunk('1')], { ageMs: settings.rewriteAfterMs });
  roundAfter(settings.searchEveryMs);
  roundAfter(0, false);
  await rest();
  expect(schedule.overdue(1)[0]).toBeUndefined();
  roundAfter(0);
  roundAfter(settings.searchEveryMs / 10);
  await rest();
  expect(schedule.overdue(1)[0]).toBeDefined();
});

it('a chunk that is no longer in the chunk set is not merged', async () => {
  const { schedule, watch, search } = await scheduleOf([chunk('1')], { ageMs: settings.rewriteAfterMs });
  await search();
  await search();
  expect(schedule.overdue(1)[0]).toBeDefined();
  watch.latest = [shardWith(2, chunk('2'))];
  schedule.round(watch.latest, role);
  expect(schedule.overdue(1)[0]).toBeUndefined();
});

it('a merge that a split has interrupted is due again without another search', async () => {
  const made = chunk('1');
  const { name } = made.record.object;
  const { schedule, search } = await scheduleOf([made], { ageMs: settings.rewriteAfterMs });
  await search();
  const idle = shardWith(1, made);
  const merge = { id: 9, term: 1, startedAtMs: 0, headsAsOfMs: 0, node: 'n', inputs: [name], result: undefined };
  schedule.round([{ ...idle, records: { ...idle.records, merge } }], role);
  expect(schedule.overdue(1)[0]).toBeUndefined();
  const succession = { id: 2, from: [1], into: [], isAutomatic: false, dividesChunks: true, startedAtMs: 0 };
  schedule.round([idle], { ...role, map: { succession } });
  expect(schedule.overdue(1)[0]?.chunk).toBe(name);
});

it('a future date does not postpone the erasure of a chunk', async () => {
  const made = chunk('1');
  const { schedule, search } = await scheduleOf([made], { ageMs: -365 * 86_400_000 });
  await search();
  expect(schedule.overdue(1)[0]?.chunk).toBe(made.record.object.name);
});
