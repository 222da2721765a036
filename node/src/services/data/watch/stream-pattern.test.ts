// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { isPattern, matchesPattern, prefixOfPattern } from './stream-pattern.ts';

it.each([
  ['orders', ['orders'], ['order', 'orders.1', '']],
  ['orders.*', ['orders.1', 'orders.{a.b}'], ['orders', 'orders.1.2', 'order.1']],
  ['orders.>', ['orders.1', 'orders.1.2'], ['orders', 'other.1']],
  ['*.paid', ['a.paid', '{hello.world}.paid'], ['paid', 'a.b.paid', 'hello.world.paid']],
  ['>', ['a', 'a.b.c'], []],
  ['{my.link}.*', ['{my.link}.notes'], ['{my.links}.notes', '{my.link}']],
])('%s matches %j and not %j', (pattern, yes, no) => {
  expect(yes.filter((name) => !matchesPattern(pattern, name))).toEqual([]);
  expect(no.filter((name) => matchesPattern(pattern, name))).toEqual([]);
  for (const name of yes) expect(name.startsWith(prefixOfPattern(pattern))).toBe(true);
});

it('a name is a pattern only if it has a wildcard segment', () => {
  expect(['a.b', '{a.*}', 'a*', 'a.*', '>'].map(isPattern)).toEqual([false, false, false, true, true]);
});
