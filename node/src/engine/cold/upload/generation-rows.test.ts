// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { FakeDisk, FakePlatter } from '../../../../sim/disk/disk.ts';
import { generationKey, namespaces } from '../../../core/statemachine/rows/keys.ts';
import { cursorPageBytes } from '../../../ports/kv-engine.ts';
import { generationRows } from './generation-rows.ts';

it('reads a generation with large rows in pages of only a few rows', () => {
  const scope = { shard: 1, slot: 1 };
  const disk = new FakeDisk(new FakePlatter());
  const batch = disk.batch();
  const value = new Uint8Array(cursorPageBytes / 2);
  for (let i = 0; i < 5; i++) batch.put('state', generationKey(namespaces.stream, scope, 1, Uint8Array.of(i)), value);
  disk.write(batch, { sync: false });
  const pages = [...generationRows(disk, scope, 1)].map((rows) => rows.map(({ key }) => key[1]));
  expect(pages).toEqual([[0, 1], [2, 3], [4]]);
});
