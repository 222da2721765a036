// SPDX-License-Identifier: Apache-2.0
// Derives the settings for uploads, merges, checkpoints and garbage collection from the `chunks.*` options.
import { hourMs } from '@shortlink/common/durations.ts';
import type { Config } from '../../config/options.ts';
import { checkpointAgesWithin } from '../../core/backup/checkpoint-plan.ts';
import { defaultChunkFormat as format } from '../../core/lifecycle/default-format.ts';
import type { ChunkWorkSettings } from '../../engine/cold/open-chunk-work.ts';

const roundMs = 250;
const idleMs = 1000;
const sweepEveryMaxMs = hourMs;
const mergeRetryAfterMs = 30_000;

export function chunkWorkSettings({ chunks, streams, backup }: Config): ChunkWorkSettings {
  const { sealAfterBytes, sealAfterMs, maxCandidates, mergeTargetBytes: targetBytes } = chunks;
  // The time budget for erasing deleted messages. The budget excludes the time until the newest rows are written to a
  // chunk, and the time that obsolete objects are kept before they are deleted.
  const eraseMs = streams.eraseWithinMs - sealAfterMs - chunks.gcMinAgeMs - backup.windowMs;
  return {
    bytesPerSecond: chunks.bytesPerSecond,
    redundancy: chunks.redundancy,
    // Checkpoint often enough to meet the erasure budget: replacing a checkpoint part and deleting the old one takes up
    // to three checkpoints.
    checkpointEveryMs: Math.min(chunks.checkpointEveryMs, eraseMs / 10),
    checkpointAges: checkpointAgesWithin(eraseMs, chunks.gcMinAgeMs),
    window: {
      lengthMs: backup.windowMs,
      graceMs: chunks.gcMinAgeMs,
      sweepEveryMs: Math.min(sweepEveryMaxMs, eraseMs / 20, Math.max(idleMs, backup.windowMs / 10)),
    },
    roundMs,
    restMs: idleMs,
    policy: { sealAfterBytes, sealAfterMs, format },
    merges: { policy: { maxCandidates, targetBytes }, retryAfterMs: mergeRetryAfterMs },
    // These delays leave at least a tenth of `eraseMs` for running the merges that erase the messages.
    erasures: { rewriteAfterMs: eraseMs / 2, searchEveryMs: eraseMs / 5 },
    collector: { minAgeMs: chunks.gcMinAgeMs, orphanMinAgeMs: chunks.orphanMinAgeMs },
  };
}
