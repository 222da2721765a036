// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import type { ShardListing } from '../admin/shard-listing.ts';
import { defined } from '../assert.ts';
import type { Io } from './io.ts';
import { waitForResharding } from './shard-commands.ts';

it('--wait returns once the new shards have leaders, even if another shard has none', async () => {
  const usage = { hotBytes: 0, chunkBytes: 0, writesPerSecond: 0, bytesPerSecond: 0, hotKeys: [] };
  const events = [{ id: 2, reshardingId: 4, kind: 'completed', message: '' }] as const;
  const other = { id: 1, range: '[min, "a")' };
  const merged = { id: 4, range: '["a", max)' };
  const serving: ShardListing = { shards: [other, { ...merged, leader: 'n1', usage }], events };
  const listings = [{ shards: [other], events }, { shards: [other, merged], events }, serving];
  const list = async (): Promise<ShardListing> => defined(listings.shift(), 'listing');
  expect(await waitForResharding(4, { list, pause: async () => {}, io: {} as Io })).toBe(serving);
});
