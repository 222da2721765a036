// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { longListJson } from './long-list-json.ts';

const linksOf = (length: number): object[] => Array.from({ length }, (_, i) => ({ code: `é–${i}` }));

test.each([101, 200, 250])('a list of %i links is serialized as a whole object is', (length) => {
  for (const others of [{}, { absent: undefined, nextCursor: '[a]' }]) {
    const body = { links: linksOf(length), ...others };
    expect(new TextDecoder().decode(longListJson(body))).toBe(JSON.stringify(body));
  }
});

test('other bodies are not serialized', () => {
  for (const body of [{}, { links: 500 }, { links: linksOf(100) }, { total: 101, links: linksOf(101) }])
    expect(longListJson(body)).toBeUndefined();
});
