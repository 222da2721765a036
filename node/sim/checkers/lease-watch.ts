// SPDX-License-Identifier: Apache-2.0
import type { Replica } from '../../src/engine/host/replica.ts';
import type { SimProcess } from '../process/sim-process.ts';

/** Detects when a replica's read lease expires before it is renewed. */
export class LeaseWatch {
  readonly #onExpiry: () => void;
  readonly #expired = new WeakSet<Replica>();

  constructor(onExpiry: () => void) {
    this.#onExpiry = onExpiry;
  }

  stepped(replica: Replica, { leaseBoard, clock }: Pick<SimProcess, 'leaseBoard' | 'clock'>): void {
    const isExpired = leaseBoard.lapsedMs(replica.shard, clock.monotonicMs()) !== undefined;
    if (isExpired === this.#expired.has(replica)) return;
    if (!isExpired) return void this.#expired.delete(replica);
    this.#expired.add(replica);
    this.#onExpiry();
  }
}
