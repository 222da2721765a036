// SPDX-License-Identifier: Apache-2.0
// Finds the click partitions of a shard that have segments to fold, without reading all segments.
import { keyAfter } from '@shortlink/common/bytes.ts';
import {
  clickPartitions,
  decodeFloor,
  floorKey,
  partitionOfSegment,
  segmentKey,
} from '../../../../core/links/clicks/rows/click-records.ts';
import type { ReadOpOf, ReadResultOf, RecordEntry } from '../../../../core/statemachine/reads/base/reads.ts';
import { recordSuffix } from '../../../../core/statemachine/rows/record-row.ts';

/** Tombstones count towards this limit. */
const rowsPerRead = 16;

/** Returns the segment with the earliest slot in each partition that has one. */
export async function oldestSegments(
  read: (operation: ReadOpOf<'records'>) => Promise<ReadResultOf<'records'>>,
): Promise<ReadonlyMap<number, RecordEntry>> {
  const { startsMs } = decodeFloor((await read({ type: 'records', gte: floorKey, limit: 1 })).records[0]?.value);
  const startOf = (partition: number): Uint8Array => segmentKey(partition, startsMs[partition] ?? 0);
  const oldest = new Map<number, RecordEntry>();
  for (let partition = 0, gte = startOf(0); partition < clickPartitions;) {
    const { records, next } = await read({ type: 'records', gte, limit: rowsPerRead });
    for (const record of records)
      if (!oldest.has(partitionOfSegment(record.id))) oldest.set(partitionOfSegment(record.id), record);
    if (next === undefined) break;
    const reached = partitionOfSegment(next);
    if (oldest.has(reached)) {
      partition = reached + 1;
      gte = startOf(reached + 1);
    } else {
      gte = reached > partition ? startOf(reached) : keyAfter(recordSuffix('clickSegment', next));
      partition = reached;
    }
  }
  return oldest;
}
