// SPDX-License-Identifier: Apache-2.0

interface Waiting {
  readonly dueMs: number;
  readonly pass: () => void;
}

/**
 * A FIFO queue that runs each callback after a delay, and can be paused with `hold`. Order is preserved even if the
 * delay changes.
 */
export class DelayLine {
  readonly #waiting: Waiting[] = [];
  #timer: NodeJS.Timeout | undefined;
  #isHeld = false;

  push(delayMs: number, pass: () => void): void {
    if (delayMs === 0 && !this.#isHeld && this.#waiting.length === 0) return pass();
    this.#waiting.push({ dueMs: performance.now() + delayMs, pass });
    this.#passDue();
  }

  /** Holds back all callbacks until `release` is called. */
  hold(): void {
    this.#isHeld = true;
  }

  release(): void {
    this.#isHeld = false;
    this.#passDue();
  }

  #passDue(): void {
    while (!this.#isHeld && this.#timer === undefined) {
      const [first] = this.#waiting;
      if (first === undefined) return;
      const restMs = first.dueMs - performance.now();
      if (restMs > 0) {
        this.#timer = setTimeout(() => {
          this.#timer = undefined;
          this.#passDue();
        }, restMs);
        return;
      }
      this.#waiting.shift();
      first.pass();
    }
  }
}
