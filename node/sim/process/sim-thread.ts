// SPDX-License-Identifier: Apache-2.0
import type { Owner } from '../world/event-queue.ts';
import { SimTimers } from '../world/sim-clock.ts';
import type { World } from '../world/world.ts';

/**
 * Runs the events of one thread of a simulated process. The thread can pause while other threads continue, as it would
 * during garbage collection.
 */
export class SimThread implements Owner {
  readonly timers: SimTimers;
  readonly #world: World;
  readonly #process: Owner;
  #pausedUntilUs = 0;

  /** `rate` is the machine's clock rate. */
  constructor(world: World, process: Owner, rate: number) {
    this.#world = world;
    this.#process = process;
    this.timers = new SimTimers(world, this, rate);
  }

  get isAlive(): boolean {
    return this.#process.isAlive;
  }

  get pausedUntilUs(): number {
    return Math.max(this.#pausedUntilUs, this.#process.pausedUntilUs);
  }

  pause(durationUs: number): void {
    this.#pausedUntilUs = Math.max(this.#pausedUntilUs, this.#world.nowUs + durationUs);
  }

  failed(error: unknown): void {
    this.#process.failed(error);
  }
}
