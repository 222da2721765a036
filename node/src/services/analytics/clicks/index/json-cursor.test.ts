// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { JsonCursor } from './json-cursor.ts';

const texts = ['', 'plain', '"', '\\', '\\"', '"],[', ',', '\0\n\t', 'é😀', '\ud800'];

test.each([0, 7, -1, 1.5, 999_999_999_999_999, 2 ** 53 - 1, 2 ** 60, 1e21])('reads the number %d', (number) => {
  const cursor = new JsonCursor(JSON.stringify([number, number, null]));
  expect([cursor.number(), cursor.number(), cursor.last()]).toEqual([number, number, 'null']);
});

test.each(texts)('reads the string %j, alone and in lists', (text) => {
  const cursor = new JsonCursor(JSON.stringify([text, [], [text], [text, ...texts], 1, [text]]));
  const values = [cursor.string(), cursor.strings(), cursor.strings(), cursor.strings(), cursor.number()];
  expect([...values, JSON.parse(cursor.last())]).toEqual([text, [], [text], [text, ...texts], 1, [text]]);
});
