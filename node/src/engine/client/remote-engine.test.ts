// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import type { Timers } from '../../ports/clock.ts';
import type { FromEngine, ToEngine } from './channel.ts';
import { RemoteEngine } from './remote-engine.ts';

/** Creates a RemoteEngine whose responses and timers are driven by the test. */
function setUp() {
  const posted: ToEngine[] = [];
  const responses: unknown[] = [];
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
    responses,
    due,
    barrier: () => engine.barrier(1, 500, ({ kind }) => void responses.push(kind)),
    respond: (id: number) => receive?.([{ type: 'barrier', id, outcome: { kind: 'elsewhere' } }]),
    endTimers: (count: number) => {
      for (let i = 0; i < count; i++) due.shift()?.();
    },
  };
}

test('all pending requests share one timer, and time out if the engine does not respond', () => {
  const { engine, responses, due, barrier, endTimers } = setUp();
  barrier();
  engine.released(1, 500, (isReleased) => void responses.push(isReleased));
  engine.submit(
    { kind: 'read', shard: 1, payload: new Uint8Array(), timeoutMs: 500 },
    (status) => void responses.push(status),
  );
  expect(due).toHaveLength(1);
  endTimers(100);
  expect([responses, due]).toEqual([['failed', false, 'timeout'], []]);
});

test('a stall in the calling thread does not make a request time out', () => {
  const { responses, due, barrier, respond, endTimers } = setUp();
  barrier();
  endTimers(1);
  respond(1);
  endTimers(1);
  expect([responses, due]).toEqual([['elsewhere'], []]);
});

test('while the engine is hung, only one request at a time is sent to it', () => {
  const { posted, responses, barrier, respond, endTimers } = setUp();
  barrier();
  endTimers(100);
  barrier();
  barrier();
  expect([responses, posted.length]).toEqual([['failed', 'failed'], 2]);
  respond(1);
  barrier();
  respond(4);
  expect([responses, posted.length]).toEqual([['failed', 'failed', 'elsewhere'], 3]);
});
