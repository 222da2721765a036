// SPDX-License-Identifier: Apache-2.0
import { clockLevel } from '@shortlink/common/levels.ts';
import { levelOf } from '../../core/cluster/cluster-map.ts';
import type { Shards } from '../../ports/shards.ts';

export type RangeReadType = 'recordRange' | 'storedRecords';

/** Purges and revocations must also find expired records, because a correction of the time can bring them back. */
export function erasureReadType(shards: Pick<Shards, 'map'>): RangeReadType {
  return levelOf(shards.map()) >= clockLevel ? 'storedRecords' : 'recordRange';
}
