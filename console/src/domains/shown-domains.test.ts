// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { domainsWith } from './shown-domains.ts';

const domains = [
  { name: 'default', aliases: [] },
  { name: 'xn--bcher-kva.example', aliases: ['books.example'] },
];

test.each([
  ['', 2],
  ['def', 1],
  [' BÜCH', 1],
  ['books', 1],
  ['films', 0],
])('the text %j selects %i domains', (text, count) => {
  expect(domainsWith(domains, text)).toHaveLength(count);
});
