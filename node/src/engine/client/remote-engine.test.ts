// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import type { Timers } from '../../ports/clock.ts';
import type { FromEngine, ToEngine } from './channel.ts';
import { RemoteEngine } from './remote-engine.ts';

/** An engine that only says what the test tells it to, and timers that end when the test says so. */
function setUp() {
  const posted: ToEngine[] = [];
  const answers: unknown[] = [];
  const due: (() => void)[] = [];
  let receive: ((batch: readonly FromEngine[]) => void) | undefined;
  const timers: Timers = {
    after: (_delayMs, run) => {
      due.push(run);
      return () => {};
    },
  };
  const engine = new RemoteEngine(
    { post: (batch) => void posted.push(...batch), onBatch: (listener) => void (receive = listener) },
    (run) => run(),
    timers,
  );
  return {
    engine,
    posted,
    answers,
    due,
    barrier: () => engine.barrier(1, 500, ({ kind }) => void answers.push(kind)),
    answer: (id: number) => receive?.([{ type: 'barrier', id, outcome: { kind: 'elsewhere' } }]),
    endTimers: (count: number) => {
      for (let i = 0; i < count; i++) due.shift()?.();
    },
  };
}

test('requests that the engine does not answer fail, by one timer for all', () => {
  const { engine, answers, due, barrier, endTimers } = setUp();
  barrier();
  engine.released(1, 500, (isReleased) => void answers.push(isReleased));
  engine.submit(
    { kind: 'read', shard: 1, payload: new Uint8Array(), timeoutMs: 500 },
    (status) => void answers.push(status),
  );
  expect(due).toHaveLength(1);
  endTimers(100);
  expect([answers, due]).toEqual([['failed', false, 'timeout'], []]);
});

test('a stall, however long, ends one timer and no request', () => {
  const { answers, due, barrier, answer, endTimers } = setUp();
  barrier();
  endTimers(1);
  answer(1);
  endTimers(1);
  expect([answers, due]).toEqual([['elsewhere'], []]);
});

test('an engine that hangs gets one request at a time, until it says something', () => {
  const { posted, answers, barrier, answer, endTimers } = setUp();
  barrier();
  endTimers(100);
  barrier();
  barrier();
  expect([answers, posted.length]).toEqual([['failed', 'failed'], 2]);
  answer(1);
  barrier();
  answer(4);
  expect([answers, posted.length]).toEqual([['failed', 'failed', 'elsewhere'], 3]);
});
