// SPDX-License-Identifier: Apache-2.0
import type { ChunkRun } from './chunk-set.ts';
import type { ChunkRecord } from './types.ts';

export interface MergePolicy {
  /**
   * The maximum number of chunks that a lookup of one key may have to read. Each run (see `ChunkRun`) counts as one
   * chunk, and the limit must also leave room for the next generation's chunk. The value must be at least 2.
   */
  readonly maxCandidates: number;
  /** The target size of each output chunk. */
  readonly targetBytes: number;
}

/**
 * Limits on the inputs and outputs of one merge. These limits keep a merge's Raft log entries and records far below the
 * maximum proposal size.
 */
export const inputsMax = 4000;
const outputsMax = 1000;
/**
 * Scales the ideal size ratio between levels. In measurements, 0.7 kept the bytes written by merges within 5% of the
 * minimum.
 */
const ratioShare = 0.7;

/**
 * Chooses the chunks to merge. Nothing is merged while there are fewer than `chunks.maxCandidates` runs (see
 * `ChunkRun`). Runs are selected from newest to oldest, and selection stops when the next run is at least `ratio` times
 * as large as all selected runs together. This rule keeps the sizes of the levels in proportion.
 *
 * With n equally sized generations and k = maxCandidates − 1, each generation is written about k/(k+1) · (k!·n)^(1/k)
 * times.
 */
export function chooseMerge(runs: readonly ChunkRun[], { maxCandidates }: MergePolicy): readonly ChunkRecord[] {
  if (runs.length < maxCandidates) return [];
  const generations = runs.reduce((sum, run) => sum + run.lastGeneration - run.firstGeneration + 1, 0);
  const ratio = Math.max(1, ratioShare * generations ** (1 / (maxCandidates - 1)));
  let bytes = 0;
  const inputs: ChunkRecord[] = [];
  for (const [i, run] of runs.entries()) {
    if (inputs.length + run.chunks.length > inputsMax) break;
    inputs.push(...run.chunks);
    bytes += bytesOf(run);
    const older = runs[i + 1];
    if (i > 0 && older !== undefined && bytes * ratio <= bytesOf(older)) break;
  }
  return inputs.length < 2 ? [] : inputs;
}

export function bytesOf({ chunks }: Pick<ChunkRun, 'chunks'>): number {
  return chunks.reduce((sum, { object }) => sum + object.sizeBytes, 0);
}

/** Returns the target size of this merge's outputs. */
export function outputBytes(inputs: readonly ChunkRecord[], { targetBytes }: MergePolicy): number {
  const total = inputs.reduce((sum, { object }) => sum + object.sizeBytes, 0);
  return Math.max(targetBytes, Math.ceil(total / outputsMax));
}
