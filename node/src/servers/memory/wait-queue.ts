// SPDX-License-Identifier: Apache-2.0
// The requests of one thread that wait for memory. They are tried in order of arrival after each release, and also
// periodically, because other threads and the garbage collector free memory without notice. A request that does not fit
// does not block the smaller ones behind it.

const pollMs = 25;

export class WaitQueue {
  /** Each function tries to admit its request, and returns true once the request no longer waits. */
  readonly #attempts = new Set<() => boolean>();
  readonly #onSize: (size: number) => void;
  #poll: NodeJS.Timeout | undefined;
  #isWaking = false;

  constructor(onSize: (size: number) => void) {
    this.#onSize = onSize;
  }

  get size(): number {
    return this.#attempts.size;
  }

  /** True if memory has been released that the waiting requests have not been offered yet. */
  get isWaking(): boolean {
    return this.#isWaking;
  }

  add(attempt: () => boolean): void {
    this.#attempts.add(attempt);
    this.#poll ??= setInterval(() => this.wake(), pollMs).unref();
    this.#onSize(this.size);
  }

  /** All releases in one turn of the event loop share a pass over the queue. */
  wake(): void {
    if (this.#isWaking || this.size === 0) return;
    this.#isWaking = true;
    setImmediate(() => {
      for (const attempt of this.#attempts) if (attempt()) this.#attempts.delete(attempt);
      this.#isWaking = false;
      this.#onSize(this.size);
      if (this.size > 0) return;
      clearInterval(this.#poll);
      this.#poll = undefined;
    });
  }
}
