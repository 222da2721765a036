// SPDX-License-Identifier: Apache-2.0
// Estimates how much of a split or merge is done, and how long the rest will take.
import type { Resharding } from '../../core/cluster/cluster-map.ts';
import { rowAtPosition } from '../../core/statemachine/rows/copied-row.ts';
import type { ShardState } from '../../core/statemachine/state/shard-state.ts';
import type { ReshardingProgress } from '../../ports/admin.ts';
import { upload } from './chunk-division.ts';

export interface TierSizes {
  readonly hotRows: number;
  readonly hotBytes: number;
  /** Includes index rows, usually one per link. */
  readonly chunkRows: number;
  readonly chunkBytes: number;
  /** The outputs of chunk merges that are still being verified. */
  readonly unverifiedBytes: number;
}

export interface ProgressFacts {
  readonly resharding: Resharding;
  readonly sources: readonly ShardState[];
  /** Omits the targets that did not respond. */
  readonly targets: readonly ShardState[];
  /** The totals of all sources, and of all targets. */
  readonly sourceSize: TierSizes;
  readonly targetSize: TierSizes;
  readonly nowMs: number;
}

/** An estimate of the remaining time is unreliable before this share of the work is done. */
const shareMin = 0.01;
/** The cost of uploading hot rows and dividing their chunk, relative to copying them. */
const uploadCost = 1 / 3;

export function estimateProgress(facts: ProgressFacts): ReshardingProgress {
  const { resharding, sources, targets, nowMs } = facts;
  const { id, from, into, startedAtMs, dividesChunks } = resharding;
  const fills = targets.flatMap(({ fill }) => fill ?? []);
  if (sources.some(({ closure }) => closure?.id === id)) return { id, phase: 'switching', share: 1 };
  if (fills.filter(({ place }) => rowAtPosition(place) === undefined).length === from.length * into.length)
    return { id, phase: 'catchingUp', share: 1 };
  const copiedRows = fills.reduce((sum, { rows }) => sum + rows, 0);
  const share = Math.min(
    1,
    dividesChunks === true ? shareOfDivision(facts, copiedRows) : shareOfCopy(facts, copiedRows),
  );
  // The sizes do not include idempotency rows, so the time that remains for those is unknown.
  const isKnown = share >= shareMin && share < 1 && targets.length === into.length && nowMs > startedAtMs;
  return {
    id,
    phase: 'copying',
    share,
    ...(isKnown && { remainingMs: ((nowMs - startedAtMs) * (1 - share)) / share }),
  };
}

function shareOfCopy({ sourceSize: { hotRows, chunkRows } }: ProgressFacts, copiedRows: number): number {
  return copiedRows / Math.max(1, hotRows + chunkRows / 2);
}

/**
 * Measures the work in bytes of chunks. A hot row is several times as large as a compressed one, and copying it is
 * slower by about the same factor, so both kinds of bytes have the same weight.
 */
function shareOfDivision(
  { sourceSize: source, targetSize: target, sources, targets }: ProgressFacts,
  copiedRows: number,
): number {
  const takenRows = targets.reduce((sum, { division }) => sum + (division?.taken.rows ?? 0), 0);
  // Links cost more than index rows, which only the written bytes reflect. Dropped rows count at the average size.
  const droppedBytes = (Math.max(0, takenRows - target.chunkRows) * source.chunkBytes) / Math.max(1, source.chunkRows);
  const isDivided = targets.some(({ fill }) => fill?.length !== 0);
  // The new chunks may be larger than the old ones, so each remaining row counts for at least half the average size.
  const mostBytes = (source.chunkBytes * (1 + Math.min(1, takenRows / Math.max(1, source.chunkRows)))) / 2;
  // Writing a slice is about half of its work. Counting it only after its verification would bias the estimate.
  const writtenBytes = target.chunkBytes + target.unverifiedBytes;
  const dividedBytes = isDivided ? source.chunkBytes : Math.min(mostBytes, writtenBytes + droppedBytes);
  const copiedBytes = (copiedRows * source.hotBytes) / Math.max(1, source.hotRows);
  const isHeld = sources.some(({ pin }) => pin?.holdsHotRows === true);
  const savedBytes = isHeld ? 0 : (1 - uploadCost) * Math.max(0, source.hotBytes - upload.hotMaxBytes);
  return (dividedBytes + copiedBytes) / Math.max(1, source.chunkBytes + source.hotBytes - savedBytes);
}
