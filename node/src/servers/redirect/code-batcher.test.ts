// SPDX-License-Identifier: Apache-2.0
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { Resolution, Resolver } from '../../services/links/visit/redirect.ts';
import { CodeBatcher } from './code-batcher.ts';

interface Call {
  readonly codes: readonly string[];
  readonly respond: () => void;
}

/** Creates a batcher. The test decides when each call to the resolver completes. */
function batcher(groupOf: (code: string) => number = () => 0, now: Resolver['now'] = () => undefined) {
  const errors: unknown[] = [];
  const kinds: string[] = [];
  const calls: Call[] = [];
  const events: string[] = [];
  const measured: (readonly [codes: number, elapsedMs: number])[] = [];
  let nowMs = 0;
  const resolve = async (codes: readonly string[]): Promise<readonly Resolution[]> => {
    events.push(`call ${codes.join('')}`);
    return new Promise((done) => {
      calls.push({ codes, respond: () => done(codes.map(() => ({ kind: 'notFound' }))) });
    });
  };
  const made = new CodeBatcher(
    {
      resolver: { now, groupOf, resolve },
      maxInFlight: 2,
      patienceMs: 10,
      pace: { minGapMs: 1, maxGapMs: 1, fullCodes: 3, busyCodesPerSecond: 50 },
      maxWaiting: 5,
      monotonicMs: () => nowMs,
      onBatch: () => {},
      onResolved: (codes, elapsedMs) => measured.push([codes, elapsedMs]),
      onError: (error) => errors.push(error),
    },
    () => events.push('written'),
  );
  const add = (codes: string): boolean[] =>
    [...codes].map((code) => {
      const done = ({ kind }: Resolution): void => {
        events.push(`respond ${code}`);
        kinds.push(kind);
      };
      const known = made.now(code);
      if (known !== undefined) done(known);
      return known !== undefined || made.add(code, done);
    });
  const respond = async (i: number): Promise<void> => {
    calls[i]?.respond();
    await nextTurn();
    await nextTurn();
  };
  const requests = (): string[] => calls.map(({ codes }) => codes.join(''));
  const wait = (elapsedMs: number): void => void (nowMs += elapsedMs);
  return { add, respond, requests, errors, events, kinds, made, measured, wait };
}

test('batches the codes that arrive in one event loop turn into one call', async () => {
  const { add, requests } = batcher();
  add('ab');
  expect(requests()).toEqual([]);
  await nextTurn();
  expect(requests()).toEqual(['ab']);
});

test('waits for the call in flight, then sends all queued codes', async () => {
  const { add, respond, requests } = batcher();
  add('a');
  await nextTurn();
  add('bc');
  await nextTurn();
  add('d');
  await nextTurn();
  expect(requests()).toEqual(['a']);
  await respond(0);
  expect(requests()).toEqual(['a', 'bcd']);
});

test('starts a second concurrent call when the first is slow, but never a third', async () => {
  const { add, respond, requests, wait } = batcher();
  add('a');
  await nextTurn();
  wait(10);
  add('b');
  await nextTurn();
  wait(10);
  add('c');
  await nextTurn();
  expect(requests()).toEqual(['a', 'b']);
  await respond(1);
  expect(requests()).toEqual(['a', 'b', 'c']);
});

test('if a call hangs, sends a queued code after patienceMs even if no other code arrives', async () => {
  const { add, requests, wait } = batcher();
  add('a');
  await nextTurn();
  add('b');
  await nextTurn();
  expect(requests()).toEqual(['a']);
  wait(10);
  await expect.poll(requests, { timeout: 20_000 }).toEqual(['a', 'b']);
});

test("a group's queued code is sent after patienceMs, even if another group has started a call in the meantime", async () => {
  const { add, requests, wait } = batcher((code) => (code < 'm' ? 1 : 2));
  add('a');
  await nextTurn();
  add('bz');
  await nextTurn();
  wait(10);
  await expect.poll(requests, { timeout: 20_000 }).toEqual(['a', 'z', 'b']);
});

test.each(['now', 'groupOf'])(
  'an error thrown by `%s` fails only the lookup of the affected code, and is reported once per turn',
  async (method) => {
    const error = new Error('the row cannot be read');
    const fail = (called: string, code: string): undefined => {
      if (called === method && code === 'x') throw error;
    };
    const { add, respond, errors, kinds } = batcher(
      (code) => fail('groupOf', code) ?? 0,
      (code) => fail('now', code),
    );
    const isAnswered = method === 'now';
    expect(add('xax')).toEqual([isAnswered, true, isAnswered]);
    expect(errors).toEqual([error]);
    await nextTurn();
    await respond(0);
    expect(kinds).toEqual(isAnswered ? ['unavailable', 'unavailable', 'notFound'] : ['notFound']);
    add('x');
    expect(errors).toEqual([error, error]);
  },
);

test('a malformed code is resolved immediately; its latency is recorded, but it does not count as a lease read', () => {
  const { add, kinds, made, measured } = batcher(
    () => 0,
    (code) => ({ kind: code === '!' ? 'impossibleCode' : 'gone' }),
  );
  add('!a!');
  expect(kinds).toEqual(['impossibleCode', 'gone', 'impossibleCode']);
  expect(made.measureKnown()).toBe(1);
  expect(measured).toEqual([[3, 0]]);
  expect(made.measureKnown()).toBe(0);
});

test('starts the next call before delivering the previous results', async () => {
  const { add, respond, events } = batcher();
  add('ab');
  await nextTurn();
  add('c');
  await nextTurn();
  await respond(0);
  expect(events).toEqual(['call ab', 'call c', 'respond a', 'respond b', 'written']);
});

test('a slow code does not delay other codes, but counts toward maxWaiting', async () => {
  const late: ((resolution: Resolution) => void)[] = [];
  const responses: string[] = [];
  const made = new CodeBatcher(
    {
      resolver: {
        groupOf: () => 0,
        resolve: async (codes) =>
          codes.map((code) =>
            code < 'm' ? { kind: 'gone' } : new Promise<Resolution>((resolve) => late.push(resolve)),
          ),
      },
      maxInFlight: 1,
      patienceMs: 10,
      pace: { minGapMs: 1, maxGapMs: 1, fullCodes: 1, busyCodesPerSecond: 1000 },
      maxWaiting: 2,
      monotonicMs: () => 0,
      onBatch: () => {},
      onResolved: () => {},
      onError: (error) => responses.push(String(error)),
    },
    () => {},
  );
  const add = (code: string): boolean => made.add(code, ({ kind }) => responses.push(`${code} ${kind}`));
  add('z');
  add('a');
  await nextTurn();
  await nextTurn();
  expect(responses).toEqual(['a gone']);
  expect(add('y')).toBe(true);
  await nextTurn();
  await nextTurn();
  expect(add('b')).toBe(false);
  for (const respond of late) respond({ kind: 'notFound' });
  await nextTurn();
  expect(responses).toEqual(['a gone', 'z notFound', 'y notFound']);
  expect(add('b')).toBe(true);
});

test('codes in one group do not wait for a call of another group', async () => {
  const { add, requests } = batcher((code) => (code < 'm' ? 1 : 2));
  add('ab');
  await nextTurn();
  add('z');
  await nextTurn();
  expect(requests()).toEqual(['ab', 'z']);
});

test('rejects codes beyond maxWaiting', async () => {
  const { add } = batcher();
  expect(add('abcdefg')).toEqual([true, true, true, true, true, false, false]);
});

test('under high load, briefly delays the calls of all groups to collect larger batches', async () => {
  const { add, respond, requests, wait } = batcher((code) => (code < 'm' ? 1 : 2));
  add('abcd');
  await nextTurn();
  await respond(0);
  wait(60);
  add('b');
  await nextTurn();
  await respond(1);
  add('c');
  await nextTurn();
  add('y');
  await nextTurn();
  expect(requests()).toEqual(['abcd', 'b']);
  wait(1);
  await expect.poll(requests).toEqual(['abcd', 'b', 'c', 'y']);
});

test("measures each code's latency from the start of the turn in which it arrived", async () => {
  const { add, respond, measured, wait } = batcher();
  add('a');
  await nextTurn();
  wait(1);
  add('bc');
  await nextTurn();
  wait(2);
  add('d');
  await nextTurn();
  wait(4);
  await respond(0);
  expect(measured).toEqual([[1, 7]]);
  wait(8);
  await respond(1);
  expect(measured.slice(1)).toEqual([
    [2, 14],
    [1, 12],
  ]);
});
