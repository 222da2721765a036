// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { forSpreadsheet } from './links-csv.ts';

test('links without clicks in the period come last, and every row keeps its text', () => {
  const idle = 'a,"9,9",0,500\n';
  const few = 'b,"two\n""lines""",9,9\n';
  const many = "c,'=1,10,10\n";
  expect(forSpreadsheet(`code,title,clicks,total\n${idle}${few}${many}`)).toBe(
    `code,title,clicks,allTimeClicksUnfiltered\n${many}${few}${idle}`,
  );
});
