// SPDX-License-Identifier: Apache-2.0
import { collectGarbage } from './idle-heap.ts';

const garbageMaxBytes = 8 * 2 ** 20;

/**
 * Collects the calling thread's heap after the thread has released enough shared memory. V8 does not count a
 * SharedArrayBuffer when it schedules collections, so one small unreachable object could otherwise keep it for days.
 */
export class SharedGarbage {
  #bytes = 0;

  add(bytes: number): void {
    this.#bytes += bytes;
  }

  /** Call about once per second. */
  poll(): void {
    if (this.#bytes < garbageMaxBytes) return;
    this.#bytes = 0;
    collectGarbage('regular');
  }
}
