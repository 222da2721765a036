// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import type { HistoryKind, OperationInput, OperationOutput, RecordedOperation } from '../world/history.ts';
import { checkLinearizability, checkKey } from './linearizability.ts';
import { Violations } from './violations.ts';

type Step = readonly [
  calledAt: number,
  returnedAt: number | undefined,
  input: OperationInput,
  output?: OperationOutput,
];

function operations(kind: HistoryKind, steps: readonly Step[]): RecordedOperation[] {
  return steps.map(([calledAt, returnedAt, input, output], process) => ({
    kind,
    process,
    input,
    calledAt,
    returnedAt,
    output,
  }));
}

const put = (value: string): OperationInput => ({ f: 'put', key: 'k', value });
const get: OperationInput = { f: 'get', key: 'k' };
const ok: OperationOutput = { result: 'ok' };
const read = (value: string): OperationOutput => ({ result: 'ok', value });

describe('checkKey', () => {
  it('accepts either the old or the new value from a read that overlaps a write', () => {
    for (const seen of [read('b'), read('a')]) {
      const history = operations('kv', [
        [0, 1, put('a'), ok],
        [2, 5, put('b'), ok],
        [3, 4, get, seen],
      ]);
      expect(checkKey(history)).toBe('linearizable');
    }
  });

  it('rejects a read that returns an already overwritten value', () => {
    const history = operations('kv', [
      [0, 1, put('a'), ok],
      [2, 3, put('b'), ok],
      [4, 5, get, read('a')],
    ]);
    expect(checkKey(history)).toBe('impossible');
  });

  it('rejects a lost write', () => {
    const history = operations('kv', [
      [0, 1, put('a'), ok],
      [2, 3, get, { result: 'absent' }],
    ]);
    expect(checkKey(history)).toBe('impossible');
  });

  it('allows an unacknowledged write to take effect late, but not twice', () => {
    const late = operations('kv', [
      [0, undefined, put('a')],
      [1, 2, get, { result: 'absent' }],
      [3, 4, get, read('a')],
    ]);
    expect(checkKey(late)).toBe('linearizable');
    const twice = operations('kv', [
      [0, undefined, put('a')],
      [1, 2, get, read('a')],
      [3, 4, put('b'), ok],
      [5, 6, get, read('a')],
    ]);
    expect(checkKey(twice)).toBe('impossible');
  });

  it('accepts only one success if two clients create the same code concurrently', () => {
    const create = (value: string): OperationInput => ({ f: 'create', key: 'k', value });
    const steps: readonly Step[] = [[0, 2, create('a'), ok]];
    expect(checkKey(operations('link', [...steps, [1, 3, create('b'), { result: 'conflict' }]]))).toBe('linearizable');
    expect(checkKey(operations('link', [...steps, [1, 3, create('b'), ok]]))).toBe('impossible');
  });

  it('allows a deleted key to be recreated, but not a deleted link', () => {
    const remove: OperationInput = { f: 'delete', key: 'k' };
    const link = (last: OperationOutput): RecordedOperation[] =>
      operations('link', [
        [0, 1, { f: 'create', key: 'k', value: 'a' }, ok],
        [2, 3, remove, ok],
        [4, 5, { f: 'create', key: 'k', value: 'b' }, last],
      ]);
    expect(checkKey(link({ result: 'conflict' }))).toBe('linearizable');
    expect(checkKey(link(ok))).toBe('impossible');
    const key = operations('kv', [
      [0, 1, put('a'), ok],
      [2, 3, remove, ok],
      [4, 5, { f: 'cas', key: 'k', from: null, to: 'b' }, ok],
      [6, 7, get, read('b')],
    ]);
    expect(checkKey(key)).toBe('linearizable');
  });

  it('rejects two successful compare-and-swap operations that expect the same value', () => {
    const history = operations('kv', [
      [0, 1, put('a'), ok],
      [2, 4, { f: 'cas', key: 'k', from: 'a', to: 'b' }, ok],
      [3, 5, { f: 'cas', key: 'k', from: 'a', to: 'c' }, ok],
    ]);
    expect(checkKey(history)).toBe('impossible');
  });
});

describe('checkLinearizability', () => {
  it('reports only the key whose history is not linearizable', () => {
    const violations = new Violations();
    const linearizable = operations('link', [[0, 1, { f: 'get', key: 'x' }, { result: 'absent' }]]);
    const wrong = operations('kv', [[0, 1, get, read('never written')]]);
    checkLinearizability([...linearizable, ...wrong], violations);
    expect(violations.found.map(({ property }) => property)).toEqual(['linearizability']);
    expect(violations.found[0]?.message).toContain('kv k');
  });
});
