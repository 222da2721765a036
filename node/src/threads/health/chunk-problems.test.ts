// SPDX-License-Identifier: Apache-2.0
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { pino } from 'pino';
import { expect, test } from 'vitest';
import { ObjectStoreHealth } from '../../engine/cold/object-store/object-store-health.ts';
import { noMetrics } from '../../telemetry/sink.ts';
import { meteredChunks } from '../chunk/chunk-metrics.ts';
import { ChunkProblems } from './chunk-problems.ts';

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;

function start() {
  const clock = new ManualClock();
  const problems = new ChunkProblems(clock, 5 * minuteMs);
  const status = { self: 'a', onFacts: () => {}, storeHealth: new ObjectStoreHealth(clock) };
  const observer = problems.observe(meteredChunks(noMetrics, pino({ enabled: false }), status).observer);
  const round = async (
    afterMs: number,
    { sealed = [] as number[], checkpointMs = 0, deadMs = 0, garbageMs = 0 } = {},
  ) => {
    await clock.advance(afterMs);
    observer.checkpointAges(new Map([[1, checkpointMs]]));
    observer.deadMessageAges(new Map([[1, deadMs]]));
    observer.garbageOverdue(garbageMs);
    problems.onRound([{ shard: 1, view: { generations: [9, ...sealed].map((id) => ({ id })) } }]);
    return problems.all.map(({ reason }) => reason);
  };
  return { clock, problems, observer, round };
}

test('the node is unknown before its first round, and when its rounds stop', async () => {
  const { clock, problems, round } = start();
  expect(problems.all).toMatchObject([{ reason: 'NodeUnknown' }]);
  expect(await round(0)).toEqual([]);
  await clock.advance(2 * minuteMs);
  expect(problems.all).toMatchObject([{ reason: 'NodeUnknown' }]);
});

test('an old checkpoint is unknown until a new leader has had time to confirm it, and then overdue', async () => {
  const { round } = start();
  expect(await round(0, { checkpointMs: Infinity })).toEqual(['CheckpointUnknown']);
  expect(await round(minuteMs, { checkpointMs: hourMs })).toEqual(['CheckpointUnknown']);
  expect(await round(minuteMs, { checkpointMs: hourMs })).toEqual(['CheckpointOverdue']);
  expect(await round(0, { checkpointMs: 9 * minuteMs })).toEqual([]);
});

test('uploads are behind if many generations wait, or if the same one keeps waiting', async () => {
  const { round } = start();
  expect(await round(0, { sealed: [4, 3, 2, 1] })).toEqual(['UploadsBehind']);
  expect(await round(hourMs, { sealed: [7, 6, 5] })).toEqual([]);
  expect(await round(hourMs, { sealed: [7] })).toEqual(['UploadsBehind']);
});

test('erasure is overdue if a rewrite or a deletion stays due', async () => {
  const { round } = start();
  expect(await round(0, { deadMs: 100 * hourMs })).toEqual([]);
  expect(await round(6 * hourMs, { deadMs: 106 * hourMs })).toEqual(['ErasureOverdue']);
  expect(await round(0)).toEqual([]);
  expect(await round(0, { garbageMs: 7 * hourMs })).toEqual(['ErasureOverdue']);
});

test('a task is failing from its third failure until it succeeds', async () => {
  const { observer, round } = start();
  for (const expected of [[], [], ['ChunkTaskFailing']]) {
    observer.failed('a merge', new Error('corrupt'));
    expect(await round(minuteMs)).toEqual(expected);
  }
  observer.done('a merge');
  expect(await round(0)).toEqual([]);
});

test('a task that fails only during an election is not failing, even if this node never repeats it', async () => {
  const { observer, round } = start();
  for (let i = 0; i < 10; i++) {
    observer.failed('publishing map 7', new Error('the meta group has no leader'));
    expect(await round(250)).toEqual([]);
  }
  expect(await round(minuteMs)).toEqual([]);
});
