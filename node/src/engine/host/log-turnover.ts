// SPDX-License-Identifier: Apache-2.0
import type { Entry, LogIndex } from '../../core/raft/model/types.ts';

/** Checkpoints are never requested more often than this, however little of the log is retained. */
const leastEntries = 10_000;
const leastBytes = 8 * 1024 * 1024;

/**
 * Requests a checkpoint whenever half of the retained log has been written. A checkpoint finds the changed rows in the
 * log, and must copy all hot rows if compaction has removed an entry that it needs.
 */
export class LogTurnover {
  /** A checkpoint should include the entry at this index. */
  wantedCheckpoint: LogIndex | undefined;
  #entries = 0;
  #bytes = 0;

  applied(entries: readonly Entry[], kept: { readonly entries: number; readonly bytes: number }): void {
    this.#entries += entries.length;
    for (const { data } of entries) this.#bytes += data.length;
    if (this.#entries < Math.max(leastEntries, kept.entries / 2) && this.#bytes < Math.max(leastBytes, kept.bytes / 2))
      return;
    this.wantedCheckpoint = entries.at(-1)?.index;
    this.#entries = 0;
    this.#bytes = 0;
  }
}
