// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import type { Result } from './connection.ts';
import { differencesOf } from './differences.ts';

test('a longer list does not hide a lost item', () => {
  const listing = (...ids: string[]): readonly Result[] => {
    const body = { keys: ids.map((id) => ({ id })) };
    return [{ route: 'list', subject: 'root', status: 200, isAccepted: true, warning: '', headers: {}, body }];
  };
  expect(differencesOf(listing('a'), listing('b', 'a'))).toEqual(['list(root) keys.length: 1 → 2 (more)']);
  expect(differencesOf(listing('a'), listing('b', 'c'))).toEqual(['list(root) keys.length: 1 → 2 (others)']);
});
