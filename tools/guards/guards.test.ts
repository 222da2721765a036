// SPDX-License-Identifier: Apache-2.0
import { runInNewContext } from 'node:vm';
import { describe, expect, test, vi } from 'vitest';
import { areas, sourceFiles } from './areas.ts';
import { findGuards, instrument, sample } from './guards.ts';
import type { Guard } from './guards.ts';
import type { Job, JobResult } from './job.ts';
import { judge } from './verdict.ts';

const source = `// Offsets count characters, such as “these”.
function checkSize(n) { if (n > 9) { throw new Error('large'); } }
function sign(n) {
  if (n < 0 || n === 5) return 'negative';
  if (n === 1) n++;
  if (n === 3) return 'three'; else checkSize(n);
  return 'positive';
}`;
const guards = findGuards('a.ts', source);

test('finds early exits and calls of checks', () => {
  expect(guards.map(({ line, text }) => `${line} ${text}`)).toEqual([
    '2 n > 9',
    '4 n < 0 || n === 5',
    '6 checkSize(n);',
  ]);
});

test('disables only the chosen guard', () => {
  const sign = (n: number, disabled: number): unknown =>
    runInNewContext(`${instrument('a.ts', source)} sign(${n})`, {
      isGuardEnabled: (id: string) => id !== guards[disabled]?.id,
    });
  expect([sign(-1, 0), sign(-1, 1), sign(10, 0), sign(10, 2)]).toEqual([
    'negative',
    'positive',
    'positive',
    'positive',
  ]);
  expect(() => sign(10, 1)).toThrow('large');
});

test('a sample depends on the seed, but not on line numbers', () => {
  const draw = (seed: string, prefix = ''): string[] =>
    sample(findGuards('a.ts', prefix + 'if (a) throw a;\n'.repeat(50)), seed, 5).map(({ id }) => id);
  expect(new Set(draw('1')).size).toBe(5);
  expect(draw('1', '\n')).toEqual(draw('1'));
  expect(draw('2')).not.toEqual(draw('1'));
});

test('every pattern of an area matches source files', () => {
  expect(
    Object.values(areas)
      .flat()
      .filter((pattern) => sourceFiles([pattern]).length === 0),
  ).toEqual([]);
});

describe('a verdict', () => {
  const guard: Guard = { id: 'g', file: 'a.ts', line: 1, kind: 'condition', start: 0, end: 1, text: 'a' };
  const empty: JobResult = { passed: [], failures: [], triggeredInSetup: [] };

  test.each<[string, string, string, (job: Job) => boolean]>([
    ['caught', 'fails only without the guard', 'g', ({ disabled }) => disabled === 'g'],
    ['caught', 'also depends on an earlier test', 'g', ({ disabled, tests }) => disabled === 'g' || tests?.[0] !== 0],
    ['survived', 'always passes', 'g', () => false],
    ['survived', 'always fails', 'g', () => true],
    ['survived', 'fails only once', 'g', vi.fn<() => boolean>(() => false).mockReturnValueOnce(true)],
    ['untriggered', 'triggers another guard', 'other', () => true],
  ])('is "%s" if the test %s', async (outcome, _, id, fails) => {
    const passed = [[], [id]].map((triggered, position) => ({ position, durationMs: 1, triggered }));
    const recording = new Map([['a.test.ts', { ...empty, passed }]]);
    const run = async (job: Job): Promise<JobResult> => ({ ...empty, failures: fails(job) ? ['failed'] : [] });
    expect(await judge(guard, recording, run, 1000)).toMatchObject({ outcome });
  });
});
