// SPDX-License-Identifier: Apache-2.0
import type { Lease } from '../../core/lease/lease-holder.ts';
import { driftMarginMs, leaseLengthMs } from '../../core/lease/lease-times.ts';
import type { LeaseDeps, LeasedReplica } from './lease-deps.ts';

/**
 * An expired lease is withdrawn after this time. The value exceeds the maximum age of a stale redirect, and is half the
 * range of a signed 32-bit millisecond difference, so that comparisons never wrap around.
 */
const longAgoMs = 2 ** 30;

/** Publishes a replica's lease to the serving threads. */
export class LeasePublisher {
  readonly #replica: LeasedReplica;
  readonly #deps: LeaseDeps;
  #publishedEndMs = 0;

  constructor(replica: LeasedReplica, deps: LeaseDeps) {
    this.#replica = replica;
    this.#deps = deps;
  }

  /** See `ReplicaLeases.ageMs`. */
  get ageMs(): number {
    const { clock } = this.#deps;
    const hadLease = this.#publishedEndMs > 0;
    // Leadership was confirmed at the start of the last lease, and all earlier writes are applied locally.
    if (hadLease) return Math.max(0, clock.monotonicMs() - this.#publishedEndMs + leaseLengthMs - driftMarginMs);
    // Fall back to comparing the wall clocks of two nodes.
    return Math.max(0, clock.nowMs() - this.#replica.machine.status().timeMs);
  }

  publish(lease: Lease | undefined, nowMs: number): void {
    if (lease === undefined) {
      // Serving threads compare only 32 clock bits, so a very old lease would wrap around and look active.
      if (nowMs - this.#publishedEndMs > longAgoMs) this.#deps.leaseBoard.withdraw(this.#replica.shard);
      return;
    }
    this.#publishedEndMs = lease.endMs;
    const { shard, machine } = this.#replica;
    const timeMs = Math.max(machine.status().timeMs, this.#deps.readNowMs());
    this.#deps.leaseBoard.publish(shard, { ...lease, slot: machine.slot, timeMs, publishedMs: nowMs });
  }
}
