// SPDX-License-Identifier: Apache-2.0
import { expect, it, vi } from 'vitest';
import { generationRange, namespaces } from '../../core/statemachine/rows/keys.ts';
import { keepAll } from '../../core/statemachine/rows/stream-retention.ts';
import { appendStream, changeStream } from '../../core/statemachine/testing/stream-commands.ts';
import { TestShard } from '../../core/statemachine/testing/test-shard.ts';
import { StreamSweep } from './stream-sweep.ts';

const producer = { id: 'p', epoch: 0, sequence: 0 };

function newWorld() {
  const shard = new TestShard();
  const sweep = new StreamSweep();
  const step = () => {
    sweep.begin(shard.state.timeMs, shard.timeMs);
    return sweep.step({ reader: shard.memory, scope: shard.scope }, shard.state);
  };
  const fill = (name: string, length: number) =>
    shard.applyAll(...Array.from({ length }, () => appendStream(name, ['x', 'y'])));
  const rows = () => shard.memory.scan(generationRange(namespaces.stream, shard.scope, 1), { limit: 10_000 }).length;
  const read = (name: string) => shard.read({ type: 'stream', name, from: 1, maxBytes: 1000 });
  return { shard, sweep, step, fill, rows, read };
}

it('frees trimmed, expired and deleted messages, and keeps all readable messages (ST-I7)', () => {
  const { shard, step, fill, rows, read } = newWorld();
  const names = ['cut', 'limited', 'aged', 'deleted', 'whole'];
  for (const name of names) fill(name, 5);
  shard.apply(appendStream('deleted', ['z'], { producer }));
  shard.timeMs += 2000;
  shard.applyAll(
    changeStream('cut', 'trim', { number: 6 }),
    changeStream('limited', 'keep', { retention: { ...keepAll, messages: 2 } }),
    changeStream('aged', 'keep', { retention: { ...keepAll, seconds: 1 } }),
    changeStream('deleted', 'delete'),
  );
  const before = names.map(read);
  const commands = step();
  shard.applyAll(...commands, ...commands);
  expect(names.map(read)).toEqual(before);
  expect(rows()).toBe(names.length + 3 + 1 + 5);
  expect(shard.state.generations[0]?.rows).toBe(rows());
  expect(step()).toEqual([]);
});

it('skips a long stream with nothing to free, and stays busy until a deleted stream is completely freed', () => {
  const { shard, sweep, step, fill, rows } = newWorld();
  fill('{a}', 2500);
  fill('{b}', 1500);
  shard.apply(changeStream('{b}', 'delete'));
  const isBusy = [1, 2].map(() => {
    shard.applyAll(...step());
    return sweep.isBusy;
  });
  expect(isBusy).toEqual([true, false]);
  expect(rows()).toBe(2502);
});

it("keeps a producer's row if the producer writes to a recreated stream before the sweep step is applied", () => {
  const { shard, step } = newWorld();
  shard.applyAll(appendStream('a', ['old'], { producer }), changeStream('a', 'delete'));
  shard.applyAll(appendStream('a', ['new'], { producer }), ...step());
  expect(shard.apply(appendStream('a', ['new'], { producer }))).toMatchObject({ verdict: 'repeated' });
});

it('a reader gets the new stream head if the sweep frees batches during the read', () => {
  const { shard, step, fill, read } = newWorld();
  fill('a', 3);
  vi.spyOn(shard.memory, 'scan').mockImplementationOnce((...args) => {
    shard.apply(changeStream('a', 'trim', { number: 5 }));
    shard.applyAll(...step());
    return shard.memory.scan(...args);
  });
  expect(read('a')).toMatchObject({ head: { first: 5 }, batches: [{ number: 5 }] });
});

it('a single sweep step skips many long streams that have nothing to free', () => {
  const { shard, step, fill } = newWorld();
  for (let i = 0; i < 20; i++) fill(`{a}.${i}`, 200);
  fill('{b}', 3);
  shard.apply(changeStream('{b}', 'delete'));
  expect(step()[0]?.keys).toHaveLength(3);
});

it('a sweep step stops after 1 MiB, even if it has read only a few rows', () => {
  const { shard, step } = newWorld();
  for (let i = 0; i < 6; i++) shard.apply(appendStream('a', ['x'.repeat(400_000)]));
  shard.apply(changeStream('a', 'delete'));
  expect(step()[0]?.keys).toHaveLength(3);
});

const keepFor = (seconds: number) => changeStream('a', 'keep', { retention: { ...keepAll, seconds } });

it('an idle shard frees expired messages, and the sweep writes log entries only when messages expire', () => {
  const { shard, step, fill, rows } = newWorld();
  fill('a', 5);
  shard.apply(keepFor(10));
  const entries = Array.from({ length: 5 }, () => {
    shard.timeMs += 4000;
    return step().map((command) => shard.apply(command)).length;
  });
  expect(rows()).toBe(1);
  expect(entries).toEqual([0, 0, 1, 1, 0]);
});

it('keeps messages that appear expired if an in-flight entry extends their retention', () => {
  const { shard, step, fill, rows } = newWorld();
  fill('a', 5);
  shard.apply(keepFor(10));
  const inFlight = shard.entry(keepFor(100));
  shard.timeMs += 20_000;
  const commands = step();
  shard.applyEntries([inFlight]);
  shard.applyAll(...commands);
  expect(step()).toEqual([]);
  expect(rows()).toBe(6);
});
