// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { SnapshotSink, SnapshotSource } from '../../src/ports/peers.ts';
import type { Endpoint } from './endpoint.ts';
import type { Network } from './network.ts';

export interface SnapshotStreamEnds {
  readonly from: Endpoint;
  readonly to: Endpoint;
  readonly source: SnapshotSource;
}

/** The delay between parts, so that other events can happen during the transfer of a snapshot. */
const chunkUs = { least: 500, most: 60_000 };

/**
 * Simulates the transfer of a Raft snapshot between two nodes, part by part. The transfer may break between any two
 * parts, or before its completion is confirmed.
 */
export class SnapshotStream {
  readonly #network: Network;
  readonly #ends: SnapshotStreamEnds;
  #sink: SnapshotSink | undefined;
  #over = false;

  constructor(network: Network, ends: SnapshotStreamEnds) {
    this.#network = network;
    this.#ends = ends;
  }

  start(): void {
    const { from, to, source } = this.#ends;
    this.#network.world.note('snapshot', `${from.address}>${to.address}`);
    this.#pace(to, () => {
      if (this.#isCut()) return this.#fail();
      this.#attempt(() => {
        this.#sink = to.handler.onSnapshot(from.nodeId, source.header);
      });
      this.#next();
    });
  }

  /** Reads the next part from the sender, and passes it to the receiver after a delay. */
  #next(): void {
    if (this.#over) return;
    const { from, to, source } = this.#ends;
    this.#pace(from, () => {
      const part = source.next()?.slice();
      assert(
        (part?.length ?? 0) <= limits.snapshotChunkMaxBytes,
        `a snapshot part of ${part?.length} bytes exceeds the size limit`,
      );
      this.#pace(to, () => {
        if (this.#isCut()) return this.#fail();
        if (part === undefined) return this.#finish();
        this.#attempt(() => this.#sink?.part(part));
        this.#next();
      });
    });
  }

  #finish(): void {
    const { from, source } = this.#ends;
    this.#attempt(() => this.#sink?.end());
    if (this.#over) return;
    this.#over = true;
    // The receiver has all parts. However, its confirmation may be lost, in which case the sender sees a failed
    // transfer.
    const isConfirmed = !this.#isCut() && !this.#network.random.chance(0.1);
    this.#network.world.after(1_000, () => source.close(isConfirmed ? 'finished' : 'failed'), from);
  }

  #fail(): void {
    if (this.#over) return;
    this.#over = true;
    const { from, to, source } = this.#ends;
    const { world } = this.#network;
    world.note('snapshot cut', `${from.address}>${to.address}`);
    world.after(1_000, () => source.close('failed'), from);
    world.after(1_000, () => this.#sink?.abort(), to);
  }

  /**
   * Calls the receiver. If the call throws, the transfer fails. The exception is rethrown only if the receiver's
   * process has crashed.
   */
  #attempt(take: () => void): void {
    if (this.#over) return;
    try {
      take();
    } catch (error) {
      this.#fail();
      if (!this.#ends.to.isAlive) throw error;
      this.#network.world.note('snapshot rejected', String(error));
    }
  }

  #isCut(): boolean {
    const { from, to } = this.#ends;
    if (!from.isAlive || !to.isAlive || !this.#network.canReach(from.address, to.address)) return true;
    return !this.#network.isHealed && this.#network.random.chance(this.#network.options.snapshotCutChance);
  }

  /** Runs a step at one end after a delay. If that end crashes first, the other end sees a broken stream. */
  #pace(owner: Endpoint, run: () => void): void {
    const { world, random } = this.#network;
    world.after(random.between(chunkUs.least, chunkUs.most), run, owner, () => this.#fail());
  }
}
