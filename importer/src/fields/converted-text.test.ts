// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { originalsCell, restoredCells } from './converted-text.ts';

/** Returns the code from a current export, and from one that has only the short URL. */
function codesOf(original: string, cell: string): readonly (string | undefined)[] {
  return [
    restoredCells([cell, originalsCell([original]) ?? ''], ['code', 'original_text'])[0],
    restoredCells([cell, `https://example.org/go/${original}`], ['code', 'short_url'])[0],
  ];
}

test.each([
  ['007', '7'],
  ['007', '7.0'],
  ['1e3', '1000'],
  ['1e3', '1.00E+03'],
  ['2.10', '2.1'],
  ['2.10', '02. Okt'],
  ['1.000', '1000'],
  ['4006381333931', '4,00638E+12'],
  ['12345678901234567891', '12345678901234500000'],
  ['MAR1', '1-Mar'],
  ['1/2', '01/02/27'],
  ['2024-03-10', '3/10/2024'],
  ['2024-03-10', '45361'],
  ['2024-03', '3/1/2024'],
  ['12:30', '1899-12-30T12:30:00.000'],
  ['true', 'WAHR'],
  ['false', 'FAŁSZ'],
  ['10-12', '10月12日'],
  ['10-12', '10월 12일'],
  ['10-12', '10.gru'],
  ['10-3', '10. Mrz'],
  ['10-2', '10-févr'],
  ['10-12', '10.дек'],
  ['MAR1', '3月1日'],
  ['oct-2024', '01.10.2024'],
])('restores %s from %s', (original, cell) => {
  expect(codesOf(original, cell)).toEqual([original, original]);
});

test.each([
  ['007', '8'],
  ['007', 'bond'],
  ['007', ''],
  ['2.10', '2.11'],
  ['4006381333931', '4006381333932'],
  ['2024-03-10', '2024-03-11'],
  ['2024-03-10', '2024-03-10-b'],
  ['May 2024', 'June 2024'],
  ['May 2024', 'Sale 2024'],
  ['May 10 2024', '2024-10'],
  ['2024-10', 'May 10 2024'],
  ['1-2', '1-2-3'],
  ['2023-2024', '2023-2024-2025'],
  ['2024-03', '2024-03-25'],
  ['2024-03-10', '2024-03-10-1'],
  ['true', 'false'],
  ['menu', 'menu2'],
  ['sale-2024', '12345'],
  ['sale-2024', '2024-promo'],
  ['2.0.1', '2.1.0'],
  ['sale-1', 'promo1'],
  ['sale-2024', 'sale-24'],
  ['sale-2026', 'Sale-26'],
  ['sale-1', '1-sale'],
  ['sale-2026', '2026-01'],
  ['2024-10', 'Sale-24'],
])('keeps the edit of %s to "%s"', (original, cell) => {
  expect(codesOf(original, cell)).toEqual([cell, cell]);
});

test('restores a code that is a date only in the language of the spreadsheet', () => {
  expect(restoredCells(['05.paź', 'https://example.org/links/pa%C5%BA-5'], ['code', 'short_url'])[0]).toBe('paź-5');
});
