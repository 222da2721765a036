// SPDX-License-Identifier: Apache-2.0
import type { BalancingSettings } from '../../cluster/shard-load.ts';

/** The defaults of the `balancing.*` options. */
export const testBalancing: BalancingSettings = {
  splits: 'manual',
  splitSizeBytes: 2 ** 31,
  splitWrites: 3000,
  splitKeys: false,
  maxShards: 64,
  windowMs: 300_000,
  mergeAfterMs: 7 * 86_400_000,
};
