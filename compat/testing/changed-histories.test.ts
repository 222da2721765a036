// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { changedHistories } from './changed-histories.ts';
import { changedOutcomes, changedResults } from './changed-results.ts';
import type { Result } from './histories/connection.ts';
import { differencesOf } from './histories/differences.ts';

test.for([...changedResults, ...changedOutcomes, ...changedHistories])(
  'a later release than $releases has this passage in the changelog: $changelog',
  ({ changelog, releases }) => {
    const text = readFileSync(new URL('../../CHANGELOG.md', import.meta.url), 'utf8').replaceAll(/\s+/g, ' ');
    const [later] = text.split(`## ${releases.at(-1)} `);
    expect(changelog.split(' ').length).toBeGreaterThan(2);
    expect(later?.includes(changelog)).toBe(true);
  },
);

test.for([
  ['invite; singleSignOn', 'singleSignOn: getSession(ann) userId: "a" → "b"'],
  ['addDomain; setHosts alias=a.example', 'setHosts: putDomain(root) status: 409 → 200'],
  ['addressKey; transferAll', 'transferAll: shortlink link transfer(root) transferred: 2 → 0'],
  ['addAlias; setOption option=rule', 'setOption: visit(https://go.example/sale) status: 302 → 404'],
  ['banHost', 'reads: listBans(root) bans.length: 1 → 2 (more)'],
  ['createLink; stopLink link=menu how=expire; wait', 'wait: visit(https://go.example/menu) status: 404 → 410'],
  ['renameDomain; createLink site=b.example', 'createLink: createLinks(root) results[].status: 201 → 422'],
] as const)('after %s, no declared change covers %s', ([history, line]) => {
  const covering = changedHistories.filter(
    ({ after, pattern }) => (after?.test(history) ?? true) && pattern.test(line),
  );
  expect(covering).toEqual([]);
});

test('a longer list does not hide a lost item', () => {
  const listing = (...ids: string[]): readonly Result[] => {
    const body = { keys: ids.map((id) => ({ id })) };
    return [{ route: 'list', subject: 'root', status: 200, isAccepted: true, warning: '', headers: {}, body }];
  };
  expect(differencesOf(listing('a'), listing('b', 'a'))).toEqual(['list(root) keys.length: 1 → 2 (more)']);
  expect(differencesOf(listing('a'), listing('b', 'c'))).toEqual(['list(root) keys.length: 1 → 2 (others)']);
});
