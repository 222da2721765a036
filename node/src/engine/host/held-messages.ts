// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import type { LogIndex } from '../../core/raft/model/types.ts';
import type { GroupLease, GroupMessage } from '../../ports/peers.ts';

/** So long a message is held back, so that it shares a frame with others to the same node. */
const holdMs = 5;
/** Nobody waits for entries that a quorum has already. The more of them share a frame and an fsync, the less each one costs. */
export const committedHoldMs = 25;

interface OpenEntry {
  readonly shard: ShardId;
  readonly index: LogIndex;
  readonly sinceMs: number;
}

/** Keeps what waits for the next frame to one node, and decides when it must go without one (ADR 0027, ADR 0040). */
export class HeldMessages {
  readonly appends: GroupMessage[] = [];
  /** The newest commit notice of each shard. */
  readonly notices = new Map<ShardId, GroupMessage>();
  /** The newest notice of released changes of each shard. */
  readonly releases = new Map<ShardId, GroupLease>();
  readonly #sinceMs: number;
  /** Those of the appends that are not committed yet, oldest first. Their quorum may come to need this node. */
  #open: OpenEntry[] = [];

  constructor(nowMs: number) {
    this.#sinceMs = nowMs;
  }

  /** On the monotonic clock. */
  get dueAtMs(): number {
    // Visitors of a changed link wait for its release.
    if (this.appends.length === 0 || this.releases.size > 0) return this.#sinceMs + holdMs;
    return Math.min(this.#sinceMs + committedHoldMs, (this.#open[0]?.sinceMs ?? Infinity) + holdMs);
  }

  addAppend(append: GroupMessage, nowMs: number): void {
    const { shard, message } = append;
    // It includes the commit index of an earlier notice.
    this.notices.delete(shard);
    this.#noteCommit(append);
    this.appends.push(append);
    this.#open.push({ shard, index: message.index + message.entries.length, sinceMs: nowMs });
  }

  addNotice(notice: GroupMessage): void {
    this.notices.set(notice.shard, notice);
    this.#noteCommit(notice);
  }

  #noteCommit({ shard, message: { commit } }: GroupMessage): void {
    this.#open = this.#open.filter((entry) => entry.shard !== shard || entry.index > commit);
  }
}
