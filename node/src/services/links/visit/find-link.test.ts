// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { findLink } from './find-link.ts';
import { pastedCode } from './pasted-code.ts';
import type { Resolution } from './redirect.ts';

function search(known: Readonly<Record<string, Resolution>>) {
  const asked: string[] = [];
  const resolve = (code: string): Resolution | undefined => {
    asked.push(code);
    return known[code];
  };
  const match = findLink({ resolve }, { path: 'Menu', rawPath: 'Menu', domain: undefined, ignoresCase: true });
  return { asked, code: match?.code };
}

test('looks up only the spellings that can change the result', () => {
  expect(search({ Menu: { kind: 'notFound' } })).toEqual({ asked: ['Menu', 'menu'], code: undefined });
  expect(search({ Menu: { kind: 'gone' } })).toEqual({ asked: ['Menu'], code: 'Menu' });
});

test('looks up the spellings together, but waits for the earlier one', () => {
  expect(search({ menu: { kind: 'gone' } })).toEqual({ asked: ['Menu', 'menu'], code: undefined });
});

test('does not repair a very long path', () => {
  expect([1, 1024].map((count) => pastedCode(`menu${')'.repeat(count)}`))).toEqual(['menu', undefined]);
});
