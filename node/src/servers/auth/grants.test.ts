// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { isGranted, parseGrants } from './grants.ts';

test.each([
  ['read prefix=a/', 'a/', 'a0', true],
  ['read prefix=a/', 'a/b', 'a/c', true],
  ['read prefix=a/', 'a/', 'a1', false],
  ['read prefix=a/', 'a/', undefined, false],
  ['read prefix=a/', 'a', 'a0', false],
  ['read prefix=', '', undefined, true],
  ['read key=a', 'a', 'b', false],
])('whether the grant "%s" covers the key range from %j to %j: %j', (grant, value, end, expected) => {
  const grants = parseGrants(grant) ?? expect.fail('the grant could not be parsed');
  expect(isGranted(grants, { action: 'read', item: 'range', value, end })).toBe(expected);
  expect(isGranted(grants, { action: 'write', item: 'range', value, end })).toBe(false);
});

test.each([
  ['a.>', 'a.b.*', true],
  ['a.>', 'a.*.>', true],
  ['*.>', 'a.>', true],
  ['a.*.*', 'a.b.*', true],
  ['*.*', '{a.b}.*', true],
  ['>', 'a.>', true],
  ['a.>', 'a', false],
  ['a.>', '*.b', false],
  ['a.*', 'a.>', false],
  ['a.*', 'a.*.*', false],
  ['a.*.>', 'a.>', false],
  ['a.b.*', 'a.*.c', false],
  ['a.>.c', 'a.*.c', false],
  ['*', '>', false],
])('whether a grant for the stream pattern "%s" covers "%s": %j', (granted, value, expected) => {
  const grants = parseGrants(`read stream=${granted}`) ?? expect.fail('the grant could not be parsed');
  expect(isGranted(grants, { action: 'watch', item: 'stream', value })).toBe(expected);
});
