// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';

/** The lease state that a serving thread needs in order to use its cache. */
export interface SharedLease {
  /** Identifies a period of continuous lease coverage. It changes after every gap. */
  readonly number: number;
  readonly endMs: number;
  /** The storage slot of the local replica. Links cached from another slot are invalid. */
  readonly slot: number;
  /**
   * The value of the link expiry clock when the lease was published. `publishedMs` is the same moment on the monotonic
   * clock.
   */
  readonly timeMs: number;
  readonly publishedMs: number;
}

/** A gateway lease has no rows. It tags cached links with a number that no storage slot reaches. */
export const firstGatewaySlot = 2 ** 30;

/** The table size, a power of two. If two shards collide, one is served without a lease. */
const entryCount = 2 ** 11;
const wordsPerEntry = 8;
/** Word offsets within a table entry. */
const [sequence, owner, number, end, slot, timeHigh, timeLow, published] = [0, 1, 2, 3, 4, 5, 6, 7] as const;
const half = 2 ** 31;

/**
 * Publishes this node's read leases to the serving threads through shared memory. Each entry is a seqlock: its sequence
 * number is odd during an update, and a reader discards its result if the number has changed. Times use the monotonic
 * clock, which all threads share.
 */
export class LeaseBoard {
  /** The shared memory; it can be posted to other threads. */
  readonly words: Int32Array<SharedArrayBuffer>;
  /**
   * The entry that this thread last read for each shard. While the entry's sequence number is unchanged, a read needs
   * one atomic load instead of eight.
   */
  readonly #lastRead = new Map<ShardId, { readonly sequence: number; readonly lease: SharedLease }>();

  constructor(
    words: Int32Array<SharedArrayBuffer> = new Int32Array(new SharedArrayBuffer(4 * wordsPerEntry * entryCount)),
  ) {
    this.words = words;
  }

  /** Publishes a lease. Only the engine calls this. */
  publish(shard: ShardId, lease: SharedLease): void {
    const at = offsetOf(shard);
    Atomics.add(this.words, at + sequence, 1);
    Atomics.store(this.words, at + owner, shard);
    Atomics.store(this.words, at + number, lease.number);
    Atomics.store(this.words, at + end, Math.floor(lease.endMs) | 0);
    Atomics.store(this.words, at + slot, lease.slot);
    Atomics.store(this.words, at + timeHigh, Math.floor(lease.timeMs / half));
    Atomics.store(this.words, at + timeLow, lease.timeMs % half);
    Atomics.store(this.words, at + published, Math.floor(lease.publishedMs) | 0);
    Atomics.add(this.words, at + sequence, 1);
  }

  /** Revokes a lease before it expires. Only the engine calls this. */
  withdraw(shard: ShardId): void {
    const at = offsetOf(shard);
    if (Atomics.load(this.words, at + owner) !== shard) return;
    Atomics.add(this.words, at + sequence, 1);
    Atomics.store(this.words, at + owner, 0);
    Atomics.add(this.words, at + sequence, 1);
  }

  /** Returns a shard's lease, or undefined if there is none or the engine is updating it. */
  read(shard: ShardId): SharedLease | undefined {
    const at = offsetOf(shard);
    const before = this.#word(at + sequence);
    const last = this.#lastRead.get(shard);
    if (last?.sequence === before) return last.lease;
    const isOwner = this.#word(at + owner) === shard;
    const lease: SharedLease = {
      number: this.#word(at + number),
      endMs: this.#word(at + end),
      slot: this.#word(at + slot),
      timeMs: this.#word(at + timeHigh) * half + this.#word(at + timeLow),
      publishedMs: this.#word(at + published),
    };
    if (!isOwner || before % 2 !== 0 || this.#word(at + sequence) !== before) return undefined;
    this.#lastRead.set(shard, { sequence: before, lease });
    return lease;
  }

  /** Returns whether a previously read lease has been held continuously until `nowMs`. */
  holds(lease: SharedLease, shard: ShardId, nowMs: number): boolean {
    const present = this.read(shard);
    return present?.number === lease.number && present.slot === lease.slot && leftMs(present.endMs, nowMs) > 0;
  }

  /** Returns the time since the shard's lease lapsed; undefined if it is active or was never held. */
  lapsedMs(shard: ShardId, nowMs: number): number | undefined {
    const at = offsetOf(shard);
    const left = leftMs(this.#word(at + end), nowMs);
    return this.#word(at + owner) === shard && left <= 0 ? -left : undefined;
  }

  #word(index: number): number {
    return Atomics.load(this.words, index);
  }
}

/** Converts the monotonic time `nowMs` to the clock used for link expiry. */
export function expiryClockMs({ timeMs, publishedMs }: SharedLease, nowMs: number): number {
  return timeMs + Math.max(0, ((Math.floor(nowMs) | 0) - publishedMs) | 0);
}

/** The clock value overflows 32 bits, but the difference between two nearby times is still correct. */
function leftMs(endMs: number, nowMs: number): number {
  return (endMs - (Math.ceil(nowMs) | 0)) | 0;
}

function offsetOf(shard: ShardId): number {
  return (shard & (entryCount - 1)) * wordsPerEntry;
}
