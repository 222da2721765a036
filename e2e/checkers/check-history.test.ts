// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { checkHistory } from './check-history.ts';
import { formatContradiction } from './explain.ts';
import type { KvEvent, LinkEvent, RegisterEvent } from './formats/parsed-history.ts';
import { kvModel } from './models/kv.ts';
import type { LinkInput, LinkOutput } from './models/link.ts';
import { linkModel } from './models/link.ts';
import { registerModel } from './models/register.ts';

/** Returns the events of one client that runs the operations sequentially. */
function sequence(...steps: readonly (readonly [LinkInput, LinkOutput])[]): LinkEvent[] {
  return steps.flatMap(([input, output]) => [
    { process: 0, type: 'invoke', input },
    { process: 0, type: 'ok', output },
  ]);
}

function create(value: string): LinkInput {
  return { f: 'create', key: 'abc', value };
}

const get: LinkInput = { f: 'get', key: 'abc' };
const remove: LinkInput = { f: 'delete', key: 'abc' };
const update: LinkInput = { f: 'update', key: 'abc', value: 'v' };
const ok: LinkOutput = { result: 'ok' };

describe('a link history', () => {
  it.each([
    [
      'a link is created, read, updated and deleted in sequence',
      sequence(
        [get, { result: 'absent' }],
        [create('u'), ok],
        [get, { result: 'ok', value: 'u' }],
        [update, ok],
        [get, { result: 'ok', value: 'v' }],
        [remove, ok],
        [get, { result: 'gone' }],
        [create('w'), { result: 'conflict' }],
        [update, { result: 'gone' }],
      ),
    ],
    [
      'a second request to create the same code is rejected',
      sequence([create('u'), ok], [create('w'), { result: 'conflict' }], [get, { result: 'ok', value: 'u' }]),
    ],
  ])('is linearizable when %s', (_, events) => {
    expect(checkHistory(events, linkModel).verdict).toBe('linearizable');
  });

  it.each([
    ['two requests to create the same code both succeed', sequence([create('u'), ok], [create('w'), ok])],
    ['a deleted code is reassigned', sequence([create('u'), ok], [remove, ok], [create('w'), ok])],
    ['a read returns a deleted link', sequence([create('u'), ok], [remove, ok], [get, { result: 'ok', value: 'u' }])],
    ['an acknowledged link is lost', sequence([create('u'), ok], [get, { result: 'absent' }])],
    [
      'a read returns the old value after an acknowledged update',
      sequence([create('u'), ok], [update, ok], [get, { result: 'ok', value: 'u' }]),
    ],
    ['a request to create an unused code is rejected', sequence([create('u'), { result: 'conflict' }])],
    ['a read returns "gone" for a code that never existed', sequence([get, { result: 'gone' }])],
  ])('is not linearizable when %s', (_, events) => {
    expect(checkHistory(events, linkModel).verdict).toBe('not linearizable');
  });

  it('has a failure report that shows the key, the longest valid prefix and the impossible response', () => {
    const other: LinkEvent[] = [
      { process: 7, type: 'invoke', input: { f: 'get', key: 'other' } },
      { process: 7, type: 'ok', output: { result: 'absent' } },
    ];
    const events = [
      ...other,
      ...sequence([create('u'), ok], [update, ok], [get, { result: 'ok', value: 'u' }], [remove, ok]),
    ];
    const verdict = checkHistory(events, linkModel);
    expect(verdict).toMatchObject({
      verdict: 'not linearizable',
      key: 'abc',
      firstImpossible: {
        operation: { input: get, calledAt: 6, returnedAt: 7 },
        prefix: [{ input: create('u') }, { input: update }],
        states: ['=u', '=v'],
        concurrent: [],
      },
    });
    const text = verdict.verdict === 'not linearizable' ? formatContradiction(verdict.firstImpossible) : '';
    expect(text).toContain(
      'cannot be placed: process 0 [events 7–8] {"f":"get","key":"abc"} → {"result":"ok","value":"u"}',
    );
    expect(text).toContain('in state =v');
  });
});

function unknownWrite(process: number, value: number): RegisterEvent[] {
  return [
    { process, type: 'invoke', input: { f: 'write', value } },
    { process, type: 'info' },
  ];
}

function read(process: number, value: number | null): RegisterEvent[] {
  return [
    { process, type: 'invoke', input: { f: 'read' } },
    { process, type: 'ok', output: { result: 'ok', value } },
  ];
}

describe('an operation with an unknown outcome', () => {
  it('is allowed to have no effect', () => {
    expect(checkHistory([...unknownWrite(1, 5), ...read(2, null)], registerModel).verdict).toBe('linearizable');
  });

  it('may take effect long after its client has given up', () => {
    const events = [...unknownWrite(1, 5), ...read(2, null), ...read(2, null), ...read(2, 5), ...read(2, 5)];
    expect(checkHistory(events, registerModel).verdict).toBe('linearizable');
  });

  it('takes effect only once', () => {
    const write7: RegisterEvent[] = [
      { process: 3, type: 'invoke', input: { f: 'write', value: 7 } },
      { process: 3, type: 'ok', output: { result: 'ok' } },
    ];
    const events = [...unknownWrite(1, 5), ...read(2, 5), ...write7, ...read(2, 7), ...read(2, 5)];
    expect(checkHistory(events, registerModel).verdict).toBe('not linearizable');
  });

  it('does not take effect before its invocation', () => {
    expect(checkHistory([...read(2, 5), ...unknownWrite(1, 5)], registerModel).verdict).toBe('not linearizable');
  });

  it('does not take effect before its invocation, even after the search backtracks', () => {
    const answered: RegisterEvent = { process: 1, type: 'ok', output: { result: 'ok' } };
    const events: RegisterEvent[] = [
      { process: 1, type: 'invoke', input: { f: 'write', value: 5 } },
      { process: 2, type: 'invoke', input: { f: 'read' } },
      answered,
      { process: 3, type: 'invoke', input: { f: 'write', value: 3 } },
      { process: 2, type: 'ok', output: { result: 'ok', value: 3 } },
      { process: 3, type: 'info' },
    ];
    expect(checkHistory([...events, ...read(4, 3)], registerModel).verdict).toBe('linearizable');
    expect(checkHistory([...events, ...read(4, 5)], registerModel).verdict).toBe('not linearizable');
  });

  it('may take effect twice if it was invoked twice, but not three times', () => {
    const lost = [...unknownWrite(1, 5), ...unknownWrite(2, 5), ...unknownWrite(3, 6), ...unknownWrite(4, 7)];
    const events = [...lost, ...read(9, 5), ...read(9, 6), ...read(9, 5)];
    expect(checkHistory(events, registerModel).verdict).toBe('linearizable');
    expect(checkHistory([...events, ...read(9, 7), ...read(9, 5)], registerModel).verdict).toBe('not linearizable');
  });

  it('has no effect if it is known to have failed', () => {
    const failed: RegisterEvent[] = [
      { process: 1, type: 'invoke', input: { f: 'write', value: 5 } },
      { process: 1, type: 'fail' },
    ];
    expect(checkHistory([...failed, ...read(2, 5)], registerModel).verdict).toBe('not linearizable');
    expect(checkHistory([...failed, ...read(2, null)], registerModel).verdict).toBe('linearizable');
  });

  it('can occur 150 times in a history without exhausting the search limits', () => {
    const lost = Array.from({ length: 150 }, (_, index) => unknownWrite(index, index)).flat();
    const reads = Array.from({ length: 10 }, (_, index) => read(1_000, index * 10)).flat();
    const limits = { maxSteps: 5_000_000, maxBytes: 16 * 1024 * 1024 };
    expect(checkHistory([...lost, ...reads], registerModel, limits).verdict).toBe('linearizable');
    expect(checkHistory([...lost, ...reads, ...read(1_000, -1)], registerModel, limits).verdict).toBe(
      'not linearizable',
    );
  });
});

/**
 * Returns a history that is expensive to refute. Each ordering of the concurrent appends yields a different state, and
 * none of those states matches the final read.
 */
function hardAppends(key: string, count: number): KvEvent[] {
  const calls = Array.from({ length: count }, (_, process): KvEvent => ({
    process,
    type: 'invoke',
    input: { f: 'append', key, value: `<${process}>` },
  }));
  const answers = calls.map(({ process }): KvEvent => ({ process, type: 'ok', output: { result: 'ok' } }));
  return [...calls, ...answers, ...badGet(key)];
}

function badGet(key: string): KvEvent[] {
  return [
    { process: 99, type: 'invoke', input: { f: 'get', key } },
    { process: 99, type: 'ok', output: { result: 'ok', value: 'never written' } },
  ];
}

describe('a search with limits', () => {
  const model = kvModel(null);

  it('returns "undecided" when it reaches the step limit', () => {
    const verdict = checkHistory(hardAppends('k', 12), model, { maxSteps: 5_000, maxBytes: 1e8 });
    expect(verdict).toEqual({ verdict: 'undecided', key: 'k', limit: 'steps' });
  });

  it('returns "undecided" when it reaches the memory limit', () => {
    const verdict = checkHistory(hardAppends('k', 12), model, { maxSteps: 1e9, maxBytes: 200_000 });
    expect(verdict).toEqual({ verdict: 'undecided', key: 'k', limit: 'memory' });
  });

  it('reports a violation in one partition even if it reaches a limit in another partition', () => {
    const events = [...hardAppends('k', 12), ...badGet('m')];
    const bySteps = checkHistory(events, model, { maxSteps: 5_000, maxBytes: 1e8 });
    const byMemory = checkHistory(events, model, { maxSteps: 1e9, maxBytes: 200_000 });
    expect([bySteps, byMemory]).toMatchObject([
      { verdict: 'not linearizable', key: 'm' },
      { verdict: 'not linearizable', key: 'm' },
    ]);
  });
});

describe('a malformed history', () => {
  it('makes the checker throw, because a malformed history indicates a bug in the recorder', () => {
    const answer: RegisterEvent = { process: 1, type: 'ok', output: { result: 'ok' } };
    const call: RegisterEvent = { process: 1, type: 'invoke', input: { f: 'read' } };
    expect(() => checkHistory([answer], registerModel)).toThrow('process 1 ends a call that it has not made');
    expect(() => checkHistory([call, call], registerModel)).toThrow('process 1 invokes before its last call has ended');
  });
});
