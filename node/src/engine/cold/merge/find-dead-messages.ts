// SPDX-License-Identifier: Apache-2.0
import type { ChunkRow } from '../../../core/chunk/format/chunk-row.ts';
import { describeStateRow } from '../../../core/chunk/rows/describe-state-row.ts';
import { mergeRows } from '../../../core/chunk/rows/merge-rows.ts';
import { RetainedRows } from '../../../core/chunk/rows/retained-rows.ts';
import { bytesOf } from '../../../core/lifecycle/choose-merge.ts';
import { candidateOf, runsOf } from '../../../core/lifecycle/chunk-set.ts';
import { coveredUntilMs } from '../../../core/lifecycle/merge-rules.ts';
import type { ChunkRecord } from '../../../core/lifecycle/types.ts';
import { namespaces } from '../../../core/statemachine/rows/keys.ts';
import { parseStreamKey } from '../../../core/statemachine/rows/stream-keys.ts';
import type { ChunkContext } from '../base/chunk-context.ts';
import type { WatchedShard } from '../base/shard-watch.ts';
import { ObjectMissingError } from '../object-store/object-source.ts';
import { rowsOfRun } from '../read/rows-of-chunk.ts';

export interface DeadMessages {
  /**
   * The chunks that contain dead (deleted, trimmed or expired) messages. Some of these chunks may since have left the
   * chunk set.
   */
  readonly chunks: ReadonlySet<string>;
  /** The estimated space that erasing them would reclaim. */
  readonly bytes: number;
}

/** The progress of a scan. */
interface Progress {
  /** The names of the chunks that contain dead messages. */
  readonly found: Set<string>;
  /** Uncompressed row sizes. */
  keptBytes: number;
  deadBytes: number;
  readonly retention: RetainedRows;
  /** The last key that was read. */
  key: Uint8Array;
}

/** Returns whether a chunk may contain stream rows. */
export function mayHaveStreams({ object: { firstKey, lastKey } }: ChunkRecord): boolean {
  return (firstKey[0] ?? 0) <= namespaces.stream && (lastKey[0] ?? 0) >= namespaces.stream;
}

/**
 * Finds the messages that a full merge would drop, by reading stream rows as the merge would. If chunks are merged and
 * deleted during the scan, the scan continues in the chunks that replaced them.
 * @param latest returns the shard's current state, or undefined to cancel.
 * @throws ObjectStoreError, ObjectMissingError, ChunkCorruptError
 */
export async function findDeadMessages(
  context: ChunkContext,
  latest: () => WatchedShard | undefined,
): Promise<DeadMessages> {
  const found = new Set<string>();
  let watched = latest();
  if (watched === undefined) return { chunks: found, bytes: 0 };
  const retention = new RetainedRows(completeUntilMs(context, watched));
  const begin = { key: Uint8Array.of(namespaces.stream), keptBytes: 0, deadBytes: 0 };
  const progress: Progress = { ...begin, found, retention };
  while (watched !== undefined) {
    try {
      await resumeScan(context, watched, { progress, isWanted: () => latest() !== undefined });
      break;
    } catch (error) {
      const now = latest();
      const isReplaced =
        error instanceof ObjectMissingError && now?.view.chunkSetVersion !== watched.view.chunkSetVersion;
      if (!isReplaced) throw error;
      watched = now;
    }
  }
  return { chunks: found, bytes: storedBytes(progress, watched?.records.chunks ?? []) };
}

/** Estimates the stored size of the dead rows, assuming a uniform compression ratio. */
function storedBytes({ keptBytes, deadBytes }: Progress, chunks: readonly ChunkRecord[]): number {
  const chunkBytes = bytesOf({ chunks: chunks.filter(mayHaveStreams) });
  return deadBytes === 0 ? 0 : deadBytes * Math.min(1, chunkBytes / (keptBytes + deadBytes));
}

const sizeOf = (row: ChunkRow | undefined): number => (row === undefined ? 0 : row.key.length + row.value.length);

/** Returns the time at which age limits are evaluated. It is the time that a full merge would use if it started now. */
export function completeUntilMs({ clock }: ChunkContext, { view, records: { chunks } }: WatchedShard): number {
  const inputs = chunks.map(({ object }) => object.name);
  const timeMs = Math.max(view.timeMs, clock.nowMs());
  return coveredUntilMs({ inputs }, { chunks, generations: view.generations, timeMs });
}

/** Resumes reading from the last key. */
async function resumeScan(
  context: ChunkContext,
  { records: { chunks } }: WatchedShard,
  { progress, isWanted }: { readonly progress: Progress; readonly isWanted: () => boolean },
): Promise<void> {
  const { found, retention, key: gte } = progress;
  const runs = runsOf(chunks.filter(mayHaveStreams));
  const options = {
    describe: describeStateRow,
    nothingOlder: () => false,
    retention: {
      remainderOf: (row: ChunkRow) => {
        progress.key = row.key;
        const remainder = retention.remainderOf(row);
        progress.keptBytes += sizeOf(remainder);
        return remainder;
      },
    },
    dropped: (row: ChunkRow, remainder: ChunkRow | undefined, source: number) => {
      const { key } = row;
      progress.deadBytes += sizeOf(row) - sizeOf(remainder);
      if (parseStreamKey(key.subarray(1))?.kind !== 'batch') return;
      const chunk = runs[source] && candidateOf(runs[source], key);
      if (chunk !== undefined) found.add(chunk.object.name);
    },
  };
  const sources = runs.map((run) => rowsOfRun(context, run, [{ gte, lt: Uint8Array.of(namespaces.stream + 1) }]));
  for await (const _ of mergeRows(sources, options)) {
    await context.yieldThread();
    if (!isWanted()) return;
  }
}
