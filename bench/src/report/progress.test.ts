// SPDX-License-Identifier: Apache-2.0
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Progress } from './progress.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it('logs the latest step to a pipe every ten seconds, until it is stopped', () => {
  const written: string[] = [];
  const progress = new Progress({ write: (text) => written.push(text) }, 'starting');
  progress.step('1 link');
  progress.step('2 links');
  vi.advanceTimersByTime(25_000);
  progress.stop();
  vi.advanceTimersByTime(25_000);
  expect(written).toEqual(['bench: [0 s] starting\n', 'bench: [10 s] 2 links\n', 'bench: [20 s] 2 links\n']);
});

it('overwrites one line of a terminal, and erases it before a note and at the end', () => {
  const written: string[] = [];
  const progress = new Progress({ isTTY: true, columns: 14, write: (text) => written.push(text) }, 'starting');
  progress.step('creating links');
  progress.note('etcd is missing');
  vi.advanceTimersByTime(1000);
  progress.stop();
  const lines = written.join('').split('\r\u001B[2K');
  expect(lines).toEqual(['', '[0 s] starting', '[0 s] creating', 'bench: etcd is missing\n', '[1 s] creating', '']);
});
