// SPDX-License-Identifier: Apache-2.0
import type { ChunkRow } from '../../../core/chunk/format/chunk-row.ts';
import { buildChunk, sortedRows } from '../../../core/chunk/testing/chunks.ts';
import { batchRow, headRow } from '../../../core/chunk/testing/stream-rows.ts';
import type { ChunkRecord } from '../../../core/lifecycle/types.ts';
import type { WatchedShard } from '../base/shard-watch.ts';
import { objectOf } from '../object-store/chunk-object.ts';

export interface MadeChunk {
  readonly record: ChunkRecord;
  readonly bytes: Uint8Array;
}

/** Builds a chunk that contains a stream with two messages. The first message is deleted. */
export function chunkWithDeadMessage(name: string, stream: string, text = 'gone'): MadeChunk {
  return chunkOfRows(name, [headRow(stream, { first: 2 }), batchRow(stream, 1, text), batchRow(stream, 2, 'here')]);
}

export function chunkOfRows(name: string, rows: readonly ChunkRow[]): MadeChunk {
  const { bytes, summary } = buildChunk(sortedRows(rows));
  const place = { firstGeneration: 1, lastGeneration: 1, level: 0, addedVersion: 1, holders: [] };
  return { record: { object: objectOf(name, summary), ...place }, bytes };
}

export function shardWith(chunkSetVersion: number, ...made: readonly MadeChunk[]): WatchedShard {
  const records = { generations: [], garbage: [], chunks: made.map(({ record }) => record) };
  const view = { lifecycleVersion: 1, chunkSetVersion, timeMs: 0, voters: [], votersOutgoing: [], generations: [] };
  return { shard: 1, view: { ...view, records }, records };
}
