// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import type { Entry, LogIndex } from '../../core/raft/model/types.ts';
import type { ShardSignal } from '../contract/shard-signal.ts';
import type { Machine } from '../machines/machine.ts';

/** A larger batch would save little more, and delay other work. */
const deferredMaxBytes = 64 * 1024;

interface PacedReplica {
  readonly shard: ShardId;
  readonly machine: Pick<Machine, 'appliedIndex' | 'onlyCreatesLinks'>;
  readonly reads: { readonly waitingCount: number };
  readonly leases: { readonly hasPendingGrant: boolean };
}

/**
 * Lets a follower apply the entries that only create links once per tick, in one batch (ADR 0091). They are durable in
 * its log meanwhile. Anything that could notice the delay ends it: a read, a watch, a lease or any other entry.
 */
export class ApplyPace {
  readonly #replica: PacedReplica;
  readonly #pulse: ShardSignal;
  /** The entries up to this index are applied as soon as they are committed. */
  #dueIndex: LogIndex;
  #bytes = 0;
  /** The number of times that watches had polled the shard at the last tick, and at the one before. */
  #polls: { readonly last: number; readonly earlier: number };

  constructor(replica: PacedReplica, pulse: ShardSignal, lastIndex: LogIndex) {
    this.#replica = replica;
    this.#pulse = pulse;
    this.#dueIndex = lastIndex;
    const polls = pulse.pollsOf(replica.shard);
    this.#polls = { last: polls, earlier: polls };
  }

  /** True if no unapplied entry is due by itself. The committed ones then fit into one turn. */
  get hasNothingDue(): boolean {
    return this.#dueIndex <= this.#replica.machine.appliedIndex;
  }

  get mayDefer(): boolean {
    const { shard, reads, leases } = this.#replica;
    const isWatched = this.#pulse.pollsOf(shard) !== this.#polls.earlier;
    return this.hasNothingDue && reads.waitingCount === 0 && !leases.hasPendingGrant && !isWatched;
  }

  appended(entries: readonly Entry[]): void {
    for (const { type, index, data } of entries) {
      this.#bytes += data.length;
      if (type !== 'normal' || this.#bytes >= deferredMaxBytes || !this.#replica.machine.onlyCreatesLinks(data))
        this.#makeDue(index);
    }
  }

  tick(commit: LogIndex): void {
    this.#makeDue(commit);
    this.#polls = { last: this.#pulse.pollsOf(this.#replica.shard), earlier: this.#polls.last };
  }

  #makeDue(index: LogIndex): void {
    this.#dueIndex = Math.max(this.#dueIndex, index);
    this.#bytes = 0;
  }
}
