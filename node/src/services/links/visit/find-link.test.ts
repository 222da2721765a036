// SPDX-License-Identifier: Apache-2.0
import { expect, test, vi } from 'vitest';
import { findLink } from './find-link.ts';
import { pastedCode } from './pasted-code.ts';
import type { Resolution } from './redirect.ts';

function search(exact?: Resolution) {
  const lookups = new Map<string, (resolution: Resolution) => void>();
  const done = vi.fn<() => void>();
  const query = { path: 'Menu', rawPath: 'Menu', domain: undefined, ignoresCase: true, exact };
  findLink({ add: (code, settle) => lookups.set(code, settle).has(code) }, query, done);
  return { lookups, done };
}

test('looks up only the spellings that can change the result', () => {
  expect([...search({ kind: 'notFound' }).lookups.keys()]).toEqual(['menu']);
  expect([...search({ kind: 'gone' }).lookups.keys()]).toEqual([]);
});

test('reports one match, even if more lookups complete', () => {
  const { lookups, done } = search();
  for (const settle of lookups.values()) settle({ kind: 'gone' });
  expect([lookups.size, done.mock.calls.length]).toEqual([2, 1]);
});

test('does not repair a very long path', () => {
  expect([1, 1024].map((count) => pastedCode(`menu${')'.repeat(count)}`))).toEqual(['menu', undefined]);
});
