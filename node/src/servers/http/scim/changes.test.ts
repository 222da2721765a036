// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { maxOperations, patched } from './changes.ts';
import { userSchema } from './schemas.ts';

const old = { userName: 'ann', active: true };
const deactivations = (length: number) => Array.from({ length }, () => ({ op: 'replace', value: { active: false } }));

test.for([
  { problem: 'no Operations', body: { active: false } },
  { problem: 'an operation outside a list', body: { Operations: deactivations(1)[0] } },
  { problem: 'an empty list', body: { Operations: [] } },
  { problem: 'too many operations', body: { Operations: deactivations(maxOperations + 1) } },
])('a PATCH with $problem is rejected', ({ body }) => {
  expect(() => patched(userSchema, body, old)).toThrow(`Operations must be a list of 1 to ${maxOperations} operations`);
});

test.for([1, maxOperations])('a PATCH with %i operations is applied', (count) => {
  expect(patched(userSchema, { Operations: deactivations(count) }, old)).toEqual({ ...old, active: false });
});
