// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { csvCell } from './csv-cell.ts';

test.each([
  ['-1', "'-1"],
  ['a;=1', `"a;'=1"`],
  ['\0=1', String.raw`\u0000=1`],
  ['\u001B]x\u0007\u009B', String.raw`\u001b]x\u0007\u009b`],
  ['two\r\nlines', '"two\r\nlines"'],
])('writes %j as %j', (text, cell) => {
  expect(csvCell(text)).toBe(cell);
});
