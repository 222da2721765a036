// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { RowSources } from './row-sources.ts';

test('the key of a row never changes, because derived codes depend on it', () => {
  const url = 'https://example.com/';
  const raw = { cells: [url, 'Zoë 😀'], mapping: { url: 0 } };
  const row = { line: 1, host: undefined, warnings: [], link: { url, maxVisits: 1 }, raw };
  expect(new RowSources({ onConflict: 'skip' }).add(row).link?.source).toEqual({ key: '3orsx4r6j3xw1' });
});
