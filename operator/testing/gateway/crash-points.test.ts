// SPDX-License-Identifier: Apache-2.0
import { expect, test, vi } from 'vitest';
import { CrashPoints, CrashedError, allCrashPoints } from './crash-points.ts';

test('a run without a crash records the labels of its effects', async () => {
  const points = new CrashPoints();
  expect(await points.around('a', () => Promise.resolve(1))).toBe(1);
  await expect(points.around('b', () => Promise.reject(new Error('no')))).rejects.toThrow('no');
  expect(points.passed).toEqual(['a', 'b']);
  expect(points.isCrashed).toBe(false);
});

test('if the process crashes before an effect, the effect does not run', async () => {
  const points = new CrashPoints({ index: 1, when: 'before' });
  const action = vi.fn<() => Promise<void>>(() => Promise.resolve());
  await points.around('a', action);
  await expect(points.around('b', action)).rejects.toThrow(CrashedError);
  expect(action).toHaveBeenCalledTimes(1);
});

test("if the process crashes after an effect, the caller gets CrashedError instead of the effect's outcome", async () => {
  for (const outcome of [() => Promise.resolve(), () => Promise.reject(new Error('no'))]) {
    const points = new CrashPoints({ index: 0, when: 'after' });
    const action = vi.fn<() => Promise<void>>(outcome);
    await expect(points.around('a', action)).rejects.toThrow(CrashedError);
    expect(action).toHaveBeenCalledTimes(1);
  }
});

test('after a crash, nothing runs and in-flight calls get no response', async () => {
  const points = new CrashPoints({ index: 1, when: 'before' });
  const listener = vi.fn<() => void>();
  points.onCrash(listener);
  const slow = Promise.withResolvers<void>();
  const inProgress = points.around('a', () => slow.promise);
  await expect(points.around('b', () => Promise.resolve())).rejects.toThrow(CrashedError);
  slow.resolve();
  await expect(inProgress).rejects.toThrow(CrashedError);
  await expect(points.around('c', () => Promise.resolve())).rejects.toThrow(CrashedError);
  expect(points.passed).toEqual(['a', 'b']);
  expect(listener).toHaveBeenCalledTimes(1);
});

test('every effect has a crash point before it and one after it', () => {
  expect(allCrashPoints(2)).toEqual([
    { index: 0, when: 'before' },
    { index: 0, when: 'after' },
    { index: 1, when: 'before' },
    { index: 1, when: 'after' },
  ]);
});
