// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import type { Division } from '../../src/core/lifecycle/division.ts';
import type { MergeRecord } from '../../src/core/lifecycle/types.ts';
import { DivisionProgress, ErasureProgress } from './progress.ts';

/** Calls `check` every 200 simulated seconds for eleven hours, and returns the first problem. */
function firstProblem(check: (nowUs: number, step: number) => string | undefined): string | undefined {
  return Array.from({ length: 200 }, (_, step) => check(step * 200_000_000, step)).find(Boolean);
}

describe('a division', () => {
  function division(generation: number, key: number): Division {
    const pass = { firstGeneration: generation, lastGeneration: generation, sourceVersion: 1, headsAsOfMs: 0 };
    return { pass, place: Uint8Array.of(key), sliceEnd: undefined, taken: { rows: 0, checksum: '00' } };
  }

  it.each([
    ['advances slowly', (step: number) => division(step < 100 ? 1 : 2, step % 100), undefined],
    ['stops', (step: number) => division(1, Math.min(step, 50)), expect.stringContaining('no target has advanced')],
    ['repeats its slices', (step: number) => division(1, step % 3), expect.stringContaining('no target has advanced')],
    ['begins ever more passes', (step: number) => division(step, 0), expect.stringContaining('more than 2 passes')],
  ])('that %s', (_, divisionAt, problem) => {
    const progress = new DivisionProgress(0);
    expect(firstProblem((nowUs, step) => progress.problem(nowUs, new Map([[2, divisionAt(step)]])))).toEqual(problem);
  });
});

describe('an erasure', () => {
  function state(id: number, remaining: number, objects: readonly string[] = []) {
    const merge: MergeRecord = {
      id,
      term: 1,
      startedAtMs: 0,
      headsAsOfMs: 0,
      node: 'n',
      inputs: [],
      result: undefined,
    };
    return { remaining, shards: new Map([[1, { merge, chunks: [] }]]), objects };
  }

  it.each([
    ['has one long merge', (step: number) => state(1, 1, [`output ${step}`]), undefined],
    ['erases a link in each merge', (step: number) => state(step, 200 - step), undefined],
    ['stops', () => state(1, 1), expect.stringContaining('no merge has advanced')],
    ['merges forever', (step: number) => state(step, 1), expect.stringContaining('without erasing a link')],
  ])('that %s', (_, stateAt, problem) => {
    const progress = new ErasureProgress();
    expect(firstProblem((nowUs, step) => progress.problem(nowUs, stateAt(step)))).toEqual(problem);
  });
});
