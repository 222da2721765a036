// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';

/** What a serving thread needs of a lease in order to answer from its cache. */
export interface SharedLease {
  /** Another number means that there was a time without a lease in between. */
  readonly number: number;
  readonly endMs: number;
  /** The copy of the shard here; a link that was read from another one does not count. */
  readonly slot: number;
  /** The time by which links expired when the lease was shown, at `shownMs` of the monotonic clock. */
  readonly timeMs: number;
  readonly shownMs: number;
}

/** Shards with a lease on one node, a power of two. Where two share a place, one of them is answered without a lease. */
const places = 2 ** 11;
const wordsPerPlace = 8;
/** Offsets of the words of a place. */
const [sequence, owner, number, end, slot, timeHigh, timeLow, shown] = [0, 1, 2, 3, 4, 5, 6, 7] as const;
const half = 2 ** 31;

/**
 * Tells the serving threads of the process which shards this node has read leases for, in shared memory. Times are on
 * the monotonic clock, which all threads of the process share.
 */
export class LeaseBoard {
  /** The shared memory; it can be posted to other threads. */
  readonly words: Int32Array<SharedArrayBuffer>;
  /** What this thread has read last. While the sequence is the same, one atomic load does the work of eight. */
  readonly #lastRead = new Map<ShardId, { readonly sequence: number; readonly lease: SharedLease }>();

  constructor(
    words: Int32Array<SharedArrayBuffer> = new Int32Array(new SharedArrayBuffer(4 * wordsPerPlace * places)),
  ) {
    this.words = words;
  }

  /** Shows a lease. Only the engine calls this. */
  show(shard: ShardId, lease: SharedLease): void {
    const at = placeOf(shard);
    Atomics.add(this.words, at + sequence, 1);
    Atomics.store(this.words, at + owner, shard);
    Atomics.store(this.words, at + number, lease.number);
    Atomics.store(this.words, at + end, Math.floor(lease.endMs) | 0);
    Atomics.store(this.words, at + slot, lease.slot);
    Atomics.store(this.words, at + timeHigh, Math.floor(lease.timeMs / half));
    Atomics.store(this.words, at + timeLow, lease.timeMs % half);
    Atomics.store(this.words, at + shown, Math.floor(lease.shownMs) | 0);
    Atomics.add(this.words, at + sequence, 1);
  }

  /** Ends a lease before its time. Only the engine calls this. */
  withdraw(shard: ShardId): void {
    const at = placeOf(shard);
    if (Atomics.load(this.words, at + owner) !== shard) return;
    Atomics.add(this.words, at + sequence, 1);
    Atomics.store(this.words, at + owner, 0);
    Atomics.add(this.words, at + sequence, 1);
  }

  /** Returns the lease of a shard; undefined when there is none, or when the engine changes it at this moment. */
  read(shard: ShardId): SharedLease | undefined {
    const at = placeOf(shard);
    const before = this.#word(at + sequence);
    const last = this.#lastRead.get(shard);
    if (last?.sequence === before) return last.lease;
    const isOwner = this.#word(at + owner) === shard;
    const lease: SharedLease = {
      number: this.#word(at + number),
      endMs: this.#word(at + end),
      slot: this.#word(at + slot),
      timeMs: this.#word(at + timeHigh) * half + this.#word(at + timeLow),
      shownMs: this.#word(at + shown),
    };
    if (!isOwner || before % 2 !== 0 || this.#word(at + sequence) !== before) return undefined;
    this.#lastRead.set(shard, { sequence: before, lease });
    return lease;
  }

  /** Returns whether a lease that was read earlier has held without a break, up to `nowMs`. */
  holds(lease: SharedLease, shard: ShardId, nowMs: number): boolean {
    const present = this.read(shard);
    return present?.number === lease.number && leftMs(present.endMs, nowMs) > 0;
  }

  /** Returns how long this node has had no lease for a shard; undefined when it has one, or never had one. */
  lapsedMs(shard: ShardId, nowMs: number): number | undefined {
    const at = placeOf(shard);
    const left = leftMs(this.#word(at + end), nowMs);
    return this.#word(at + owner) === shard && left <= 0 ? -left : undefined;
  }

  #word(index: number): number {
    return Atomics.load(this.words, index);
  }
}

/** Returns the time by which links expire at `nowMs` of the monotonic clock. */
export function expiryClockMs({ timeMs, shownMs }: SharedLease, nowMs: number): number {
  return timeMs + Math.max(0, ((Math.floor(nowMs) | 0) - shownMs) | 0);
}

/** The clock outgrows 32 bits, but the difference of two times that are close does not. */
function leftMs(endMs: number, nowMs: number): number {
  return (endMs - (Math.ceil(nowMs) | 0)) | 0;
}

function placeOf(shard: ShardId): number {
  return (shard & (places - 1)) * wordsPerPlace;
}
