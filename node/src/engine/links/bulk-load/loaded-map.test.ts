// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { loadedShards } from './loaded-map.ts';

const totals = { bytes: 900 * 2 ** 30, sample: Array.from({ length: 2000 }, (_, i) => utf8(`code${i}`)) };

it.each([
  [{ maxShards: 1024 }, 300],
  [{ maxShards: 64 }, 64],
  [{ maxShards: 64, streams: 4 }, 64],
  [{ maxShards: 1 }, 1],
  [{ maxShards: 2, streams: 4 }, 5],
  [{ maxShards: 8, initial: 16 }, 16],
])('with %j, a load of billions of links has %i shards', (settings, count) => {
  expect(loadedShards(totals, { initial: 1, streams: 0, splitSizeBytes: 2 ** 31, ...settings })).toHaveLength(count);
});
