// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import type { HistoryKind, OperationInput, OperationOutput, RecordedOperation } from '../world/history.ts';
import { checkLinearizability } from './linearizability.ts';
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

function violationsOf(history: readonly RecordedOperation[]): readonly string[] {
  const violations = new Violations();
  checkLinearizability(history, violations);
  return violations.found.map(({ property, message }) => `${property}: ${message.split('\n')[0]}`);
}

describe('checkLinearizability', () => {
  it('allows an unacknowledged write to take effect late, but not twice', () => {
    const steps: readonly Step[] = [
      [0, undefined, put('a')],
      [1, 2, get, { result: 'absent' }],
      [3, 4, get, read('a')],
      [5, 6, put('b'), ok],
    ];
    expect(violationsOf(operations('kv', steps))).toEqual([]);
    expect(violationsOf(operations('kv', [...steps, [7, 8, get, read('a')]]))).toHaveLength(1);
  });

  it('allows a deleted link to be restored, but not to be created again', () => {
    const after = (last: OperationInput): RecordedOperation[] =>
      operations('link', [
        [0, 1, { f: 'create', key: 'k', value: 'a' }, ok],
        [2, 3, { f: 'delete', key: 'k' }, ok],
        [4, 5, last, ok],
        [5.5, 5.6, get, read('a')],
      ]);
    expect(violationsOf(after({ f: 'restore', key: 'k', value: 'a' }))).toEqual([]);
    expect(violationsOf(after({ f: 'create', key: 'k', value: 'a' }))).toHaveLength(1);
  });

  it('checks a link and a key with the same name separately', () => {
    const link = operations('link', [[0, 1, { f: 'create', key: 'k', value: 'a' }, ok]]);
    const key = operations('kv', [[2, 3, get, read('a')]]);
    expect(violationsOf([...link, ...key])).toEqual(['linearizability: the operations on kv k are not linearizable:']);
  });
});
