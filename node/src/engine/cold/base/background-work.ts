// SPDX-License-Identifier: Apache-2.0

export interface WorkObserver {
  /** The work failed and will be tried again. */
  failed(name: string, error: unknown): void;
  /** The work succeeded, perhaps after earlier failures. */
  done(name: string): void;
}

interface Waiting {
  readonly name: string;
  readonly work: () => Promise<void>;
  readonly sinceMs: number;
}

/**
 * Runs long pieces of work on chunks, such as uploads and merges, one after the other: that for the oldest data first, and
 * otherwise in the order in which they were started. Each has a name and is queued only once.
 */
export class BackgroundWork {
  readonly #waiting = new Map<string, Waiting>();
  /** Since the queue was last empty. Such work goes behind what waits, or two pieces that fail in turn would hold up all others. */
  readonly #failed = new Set<string>();
  readonly #observer: WorkObserver;
  #running: string | undefined;
  #stopped = false;

  constructor(observer: WorkObserver) {
    this.#observer = observer;
  }

  /** Starts the work, unless work of the same name is already queued or running. `sinceMs`: from when its data has waited. */
  start(name: string, work: () => Promise<void>, sinceMs = Infinity): void {
    if (this.#stopped || this.#running === name || this.#waiting.has(name)) return;
    const ahead = this.#failed.has(name) ? [...this.#waiting.values()] : [];
    this.#waiting.set(name, { name, work, sinceMs: Math.max(sinceMs, ...ahead.map((one) => one.sinceMs)) });
    if (this.#running === undefined) void this.#runAll();
  }

  get waitingCount(): number {
    return this.#waiting.size + (this.#running === undefined ? 0 : 1);
  }

  stop(): void {
    this.#stopped = true;
    this.#waiting.clear();
  }

  async #runAll(): Promise<void> {
    while (this.#waiting.size > 0) {
      const { name, work } = [...this.#waiting.values()].reduce((first, one) =>
        one.sinceMs < first.sinceMs ? one : first,
      );
      this.#waiting.delete(name);
      this.#running = name;
      try {
        await work();
        this.#observer.done(name);
      } catch (error) {
        this.#failed.add(name);
        this.#observer.failed(name, error);
      } finally {
        this.#running = undefined;
      }
    }
    this.#failed.clear();
  }
}
