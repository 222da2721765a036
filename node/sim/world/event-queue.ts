// SPDX-License-Identifier: Apache-2.0

/** A simulated process that owns events. It can be paused. After it exits, its events do not run. */
export interface Owner {
  readonly isAlive: boolean;
  readonly pausedUntilUs: number;
  /** Called if an event of this owner threw an error. */
  failed(error: unknown): void;
}

export interface QueuedEvent {
  atUs: number;
  /** The tie-breaker for events that are due at the same time. */
  sequence: number;
  readonly owner: Owner | undefined;
  /** Undefined if the event was cancelled. */
  run: (() => void) | undefined;
  /** Runs instead of `run` if the owner has exited. */
  readonly otherwise: (() => void) | undefined;
}

/** Orders the events of a simulation by time and then by insertion, in a binary heap. */
export class EventQueue {
  readonly #heap: QueuedEvent[] = [];

  get size(): number {
    return this.#heap.length;
  }

  peek(): QueuedEvent | undefined {
    return this.#heap[0];
  }

  push(event: QueuedEvent): void {
    const heap = this.#heap;
    let child = heap.length;
    heap.push(event);
    while (child > 0) {
      const parent = (child - 1) >> 1;
      const above = heap[parent];
      if (above === undefined || isBefore(above, event)) break;
      heap[child] = above;
      child = parent;
    }
    heap[child] = event;
  }

  pop(): QueuedEvent | undefined {
    const heap = this.#heap;
    const first = heap[0];
    const last = heap.pop();
    if (first === undefined || last === undefined || heap.length === 0) return first;
    let parent = 0;
    for (;;) {
      let child = 2 * parent + 1;
      const right = heap[child + 1];
      let smaller = heap[child];
      if (smaller === undefined) break;
      if (right !== undefined && isBefore(right, smaller)) {
        smaller = right;
        child++;
      }
      if (isBefore(last, smaller)) break;
      heap[parent] = smaller;
      parent = child;
    }
    heap[parent] = last;
    return first;
  }
}

function isBefore(a: QueuedEvent, b: QueuedEvent): boolean {
  return a.atUs < b.atUs || (a.atUs === b.atUs && a.sequence < b.sequence);
}
