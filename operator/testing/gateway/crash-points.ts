// SPDX-License-Identifier: Apache-2.0

/** Thrown by every effect after the operator's process has crashed. */
export class CrashedError extends Error {
  override readonly name = 'CrashedError';
}

export interface CrashPoint {
  /** The zero-based position of the effect in the process's sequence of effects. */
  readonly index: number;
  /** With `after`, the effect is executed, but the process crashes before it sees the result. */
  readonly when: 'before' | 'after';
}

/**
 * Injects crashes into one operator process. Every side effect of the process (an API write or a call to a node) goes
 * through `around`. A first run without a crash counts these effects, so that later runs can crash before or after each
 * effect.
 */
export class CrashPoints {
  readonly #at: CrashPoint | undefined;
  readonly #passed: string[] = [];
  readonly #listeners = new Set<() => void>();
  #isCrashed = false;

  constructor(at?: CrashPoint) {
    this.#at = at;
  }

  /** The labels of the effects so far. */
  get passed(): readonly string[] {
    return this.#passed;
  }

  get isCrashed(): boolean {
    return this.#isCrashed;
  }

  /**
   * Calls the listener when the process crashes, so that the listener can abort work in progress. The listener is
   * called only once.
   */
  onCrash(listener: () => void): void {
    this.#listeners.add(listener);
  }

  /** @throws CrashedError if the process has crashed. */
  check(): void {
    if (this.#isCrashed) throw new CrashedError('this process has ended');
  }

  /** Crashes the process now. */
  end(): void {
    this.#isCrashed = true;
    for (const listener of this.#listeners) listener();
  }

  async around<T>(label: string, action: () => Promise<T>): Promise<T> {
    this.check();
    const index = this.#passed.length;
    this.#passed.push(label);
    if (this.#at?.index === index && this.#at.when === 'before') this.#crash(`before ${label}`);
    try {
      return await action();
    } finally {
      if (this.#at?.index === index) this.#crash(`after ${label}`);
      this.check();
    }
  }

  #crash(where: string): never {
    this.end();
    throw new CrashedError(`the process ended ${where}`);
  }
}

/** Returns every possible crash point for a run with the given number of effects. */
export function allCrashPoints(effects: number): readonly CrashPoint[] {
  return Array.from({ length: effects }, (_each, index) => index).flatMap((index) => [
    { index, when: 'before' as const },
    { index, when: 'after' as const },
  ]);
}
