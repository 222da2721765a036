// SPDX-License-Identifier: Apache-2.0
// Orders backups as they were made, even if a wrong clock has dated some of them (M-I17).
import type { BackupManifest } from './manifests.ts';

export interface BackupPosition {
  readonly sequence: number;
  readonly jobId: number;
  readonly startedAtMs: number;
}

/** In a manifest without a sequence, shard time takes its place, because such a cluster never corrected its time. */
export function positionOf({ sequence, shards, jobId, startedAtMs }: BackupManifest): BackupPosition {
  const shardTimeMs = Math.max(...shards.map(({ checkpoint }) => checkpoint.timeMs));
  return { sequence: sequence ?? shardTimeMs, jobId, startedAtMs };
}

/** Sorts the oldest backup first. Job IDs break ties, because shard time stands still while it is ahead of the clock. */
export function comparePositions(a: BackupPosition, b: BackupPosition): number {
  return a.sequence - b.sequence || a.jobId - b.jobId || a.startedAtMs - b.startedAtMs;
}
