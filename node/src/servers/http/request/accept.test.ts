// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { prefersPlainText } from './accept.ts';

test.each([
  ['text/plain', true],
  ['Text/Plain; charset=utf-8', true],
  ['text/plain, */*; q=0.01', true],
  ['application/json;q=0.1, text/plain;q=0.5, */*', true],
  ['application/json, text/plain, */*', false],
  ['text/plain, application/json', false],
  ['text/plain, */*', false],
  ['text/plain;q=0', false],
])('Accept: %s prefers plain text: %s', (accept, expected) => {
  expect(prefersPlainText(accept)).toBe(expected);
});
