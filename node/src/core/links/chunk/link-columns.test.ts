// SPDX-License-Identifier: Apache-2.0
import { ByteReader } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { expect, test } from 'vitest';
import { encodeNumbers } from '../../chunk/format/number-column.ts';
import { linkColumnNames } from './link-block-layout.ts';
import { LinkColumns } from './link-columns.ts';

test('rejects a row whose kind the block does not list', () => {
  const writer = new ByteWriter().bytes(Uint8Array.of(0));
  for (const name of linkColumnNames) writer.bytes(encodeNumbers(name === 'kind' ? [0, 1] : [0, 0]));
  const block = writer.finish();
  const columns = new LinkColumns(block, new ByteReader(block), 2);
  expect(columns.kindOf(0)).toBe(0);
  expect(() => columns.kindOf(1)).toThrow('no row kind at index 1');
  expect(() => columns.kinds).toThrow('no row kind at index 1');
});
