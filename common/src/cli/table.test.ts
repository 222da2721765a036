// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, test, vi } from 'vitest';
import { renderPairs, renderTable } from './table.ts';

test('columns are as wide as their widest cell, even in a table of 400,000 rows', () => {
  const rows = Array.from({ length: 400_000 }, () => ['k', '1']);
  const lines = renderTable(['key', 'revision'], [...rows, ['longest', '2']]).split('\n');
  expect(lines).toHaveLength(400_002);
  expect([lines[0], lines[1], lines.at(-1)]).toEqual(['KEY      REVISION', 'k        1', 'longest  2']);
});

test('a long cell in the last column does not add padding to the other rows', () => {
  const long = 'x'.repeat(1000);
  const padEnd = vi.spyOn(String.prototype, 'padEnd');
  const table = renderTable(
    ['key', 'value'],
    [
      ['a', long],
      ['b', 'y'],
    ],
  );
  const widths = padEnd.mock.calls.map(([width]) => width);
  padEnd.mockRestore();
  expect(table).toBe(`KEY  VALUE\na    ${long}\nb    y`);
  expect(widths).not.toContain(long.length);
});

test('a value cannot forge a row or a pair', () => {
  const table = renderTable(['name', 'n'], [['\u001B[2J\nx', '1']]);
  expect(table.split('\n')).toEqual(['NAME              N', String.raw`\u001b[2J\u000ax  1`]);
  expect(renderPairs({ notes: 'a\nurl    b' })).toBe('notes  a\n       url    b');
});
