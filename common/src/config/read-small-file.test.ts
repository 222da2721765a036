// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { readSmallFile } from './read-small-file.ts';

function pipeOf(bytes: number) {
  let left = bytes;
  const closed: number[] = [];
  const readSync = (_: number, buffer: Uint8Array): number => {
    const count = Math.min(left, buffer.length, 65_536);
    left -= count;
    return count;
  };
  return { closed, openSync: () => 7, readSync, closeSync: (descriptor: number) => void closed.push(descriptor) };
}

test('reads a file up to the limit, and stops reading an endless one', () => {
  expect(readSmallFile(pipeOf(2 ** 20), 'a', 1)).toHaveLength(2 ** 20);
  const endless = pipeOf(Infinity);
  expect(() => readSmallFile(endless, 'a', 1)).toThrow('a is larger than 1 MiB');
  expect(endless.closed).toEqual([7]);
});
