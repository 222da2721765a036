// SPDX-License-Identifier: Apache-2.0
import type { Engine } from '../../src/engine/engine.ts';
import type { Clock } from '../../src/ports/clock.ts';
import type { SimStore } from '../disk/sim-store.ts';
import type { Owner } from '../world/event-queue.ts';
import type { SimTimers } from '../world/sim-clock.ts';
import type { SimRandom } from '../world/sim-random.ts';
import type { SimThread } from './sim-thread.ts';

/** The parts of a simulated process, such as its engine, clock and RocksDB. Threads and mutants use these parts. */
export interface ProcessParts extends Owner {
  readonly name: string;
  readonly engine: Engine;
  readonly timers: SimTimers;
  readonly store: SimStore;
  /** The clock that all threads of the process share. */
  readonly clock: Clock;
  readonly random: SimRandom;
  newThread(): SimThread;
  /** Counts a step of chunk work. Returns false if the process has just crashed. */
  stepInChunkWork(): boolean;
}
