// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { compact } from './engine-server.ts';

it.each([
  ['a plain array', new Uint8Array(65_536)],
  ['a Buffer', Buffer.alloc(65_536)],
])("if the payload is a view into %s, compact() copies only the payload's own bytes", (_, whole) => {
  whole.set([1, 2, 3], 100);
  const posted = structuredClone(compact(whole.subarray(100, 103)));
  expect(posted.buffer.byteLength).toBe(3);
  expect([...posted]).toEqual([1, 2, 3]);
});
