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

test('a missing event hides neither a change of a later one nor their order', () => {
  const log = (...events: (readonly [subject: string, actor: string])[]): readonly Result[] => {
    const body = { events: events.map(([subject, actor]) => ({ type: 'request', subject, actor })) };
    return [{ route: 'list', subject: 'root', status: 200, isAccepted: true, warning: '', headers: {}, body }];
  };
  const before = log(['a', 'ann'], ['b', 'ann'], ['c', 'ann']);
  expect(differencesOf(before, log(['b', 'ann'], ['c', 'bob']))).toEqual([
    'list(root) events[request a]: 1 → 0',
    'list(root) events[].actor: "ann" → "bob"',
  ]);
  expect(differencesOf(before, log(['c', 'ann'], ['b', 'ann']))).toContain('list(root) events[].subject: "b" → "c"');
});

test('an event may gain its owner, but no field that a purge has erased', () => {
  const log = (fields: object): readonly Result[] => {
    const body = { events: [{ type: 'link.created', subject: 'a', ...fields }] };
    return [{ route: 'list', subject: 'root', status: 200, isAccepted: true, warning: '', headers: {}, body }];
  };
  const whole = log({ url: 'https://example.com', creatorId: 'ann' });
  expect(differencesOf(log({ url: 'https://example.com' }), whole)).toEqual([]);
  expect(differencesOf(log({}), whole)).toEqual([
    'list(root) events[].url: undefined → "https://example.com"',
    'list(root) events[].creatorId: undefined → "ann"',
  ]);
});
