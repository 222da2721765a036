// SPDX-License-Identifier: Apache-2.0
// Produces the chunk records of an old shard without any rows, by passing its daily generations to the merge planner.
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { bytesOf, chooseMerge, outputBytes } from '../../../node/src/core/lifecycle/choose-merge.ts';
import type { MergePolicy } from '../../../node/src/core/lifecycle/choose-merge.ts';
import { runsOf } from '../../../node/src/core/lifecycle/chunk-set.ts';
import type { ChunkRecord } from '../../../node/src/core/lifecycle/types.ts';

/** See "Storage per link" in README.md. All but the first are sizes in memory. */
export const bytesPerLink = { chunk: 52.1, topLevel: 0.014, pages: 0.44, filter: 1.22 } as const;
/** The memory of a chunk's dictionaries and tables, with 10,000 owners. */
export const modelBytes = 340_000;

export interface ShardHistory {
  /** The chunks have neither names nor holders. */
  readonly chunks: readonly ChunkRecord[];
  readonly writesPerLink: number;
  readonly largestMergeBytes: number;
}

export function shardHistory(links: number, days: number, policy: MergePolicy): ShardHistory {
  const dailyBytes = (links * bytesPerLink.chunk) / days;
  let chunks: readonly ChunkRecord[] = [];
  let mergedBytes = 0;
  let largestMergeBytes = 0;
  for (let day = 1; day <= days; day++) {
    chunks = [...chunks, ...newRun(day, day, dailyBytes, 1)];
    const inputs = chooseMerge(runsOf(chunks), policy);
    if (inputs.length === 0) continue;
    const bytes = bytesOf({ chunks: inputs });
    const firstDay = Math.min(...inputs.map(({ firstGeneration }) => firstGeneration));
    const outputs = newRun(firstDay, day, bytes, Math.ceil(bytes / outputBytes(inputs, policy)));
    chunks = [...chunks.filter(({ lastGeneration }) => lastGeneration < firstDay), ...outputs];
    mergedBytes += bytes;
    largestMergeBytes = Math.max(largestMergeBytes, bytes);
  }
  return { chunks, writesPerLink: 1 + mergedBytes / (dailyBytes * days), largestMergeBytes };
}

function newRun(firstGeneration: number, lastGeneration: number, bytes: number, count: number): ChunkRecord[] {
  const sizeBytes = Math.ceil(bytes / count);
  const links = Math.ceil(sizeBytes / bytesPerLink.chunk);
  return Array.from({ length: count }, (_, i) => {
    const object = {
      name: '',
      sizeBytes,
      tailBytes: Math.ceil(links * (bytesPerLink.pages + bytesPerLink.filter)),
      contentDigest: 'a'.repeat(64),
      checksum: 'b'.repeat(64),
      rows: 2 * links,
      firstKey: new ByteWriter().uint64(2 * i).finish(),
      lastKey: new ByteWriter().uint64(2 * i + 1).finish(),
      minRevision: 1,
      maxRevision: links * count,
    };
    return { object, firstGeneration, lastGeneration, level: 0, addedVersion: lastGeneration, holders: [] };
  });
}
