// SPDX-License-Identifier: Apache-2.0
import { EventQueue } from './event-queue.ts';
import type { Owner, QueuedEvent } from './event-queue.ts';
import { SimRandom, hashText } from './sim-random.ts';

export interface WorldOptions {
  readonly seed: number;
  /** Called for each line of the trace. `--verbose` uses it to print the trace. */
  readonly onNote?: ((atUs: number, kind: string, detail: string) => void) | undefined;
}

/**
 * Each event runs in its own `setImmediate` callback, so all promises settle before the next event. Callbacks are
 * scheduled in bulk, because each event loop iteration polls the operating system for I/O.
 */
const eventsPerRound = 256;

/**
 * Simulates time, and runs the events of all nodes and clients sequentially. All events are in one queue, and promises
 * settle before the next event runs, so a run depends only on its seed. The trace hash covers every line of the trace,
 * so two runs have the same hash only if they behave identically.
 */
export class World {
  readonly seed: number;
  /** The number of events that have run. */
  eventCount = 0;
  readonly #onNote: WorldOptions['onNote'];
  readonly #root: SimRandom;
  readonly #queue = new EventQueue();
  #nowUs = 0;
  #sequence = 0;
  #hashLow = 0x811c_9dc5;
  #hashHigh = 0x1234_5678;

  constructor(options: WorldOptions) {
    this.seed = options.seed;
    this.#onNote = options.onNote;
    this.#root = new SimRandom(options.seed);
  }

  get nowUs(): number {
    return this.#nowUs;
  }

  get traceHash(): string {
    return this.#hashHigh.toString(16).padStart(8, '0') + this.#hashLow.toString(16).padStart(8, '0');
  }

  random(label: string): SimRandom {
    return this.#root.split(label);
  }

  /** Adds a line to the trace. */
  note(kind: string, detail: string): void {
    this.#hashLow = hashText(detail, hashText(kind, (this.#hashLow ^ this.#nowUs) >>> 0));
    this.#hashHigh = (Math.imul(this.#hashHigh, 0x85eb_ca6b) + this.#hashLow) >>> 0;
    this.#onNote?.(this.#nowUs, kind, detail);
  }

  /**
   * Schedules an event. `otherwise` runs instead if `owner` is dead by then.
   * @returns a function that cancels the event.
   */
  after(delayUs: number, run: () => void, owner?: Owner, otherwise?: () => void): () => void {
    const atUs = this.#nowUs + Math.max(0, Math.floor(delayUs));
    const event: QueuedEvent = { atUs, sequence: this.#sequence++, owner, run, otherwise };
    this.#queue.push(event);
    return () => {
      event.run = undefined;
    };
  }

  async sleep(delayUs: number): Promise<void> {
    await new Promise<void>((resolve) => {
      this.after(delayUs, resolve);
    });
  }

  /** Runs events until `untilUs`, or until `done` returns true. */
  async run(untilUs: number, done: () => boolean = () => false): Promise<void> {
    const step = (): boolean => !done() && this.#runNext(untilUs);
    await new Promise<void>((resolve, reject) => {
      let isOver = false;
      const runOne = (): void => {
        if (isOver) return;
        try {
          isOver = !step();
          if (isOver) resolve();
        } catch (error) {
          isOver = true;
          reject(error instanceof Error ? error : new Error(String(error)));
        }
      };
      const runSome = (): void => {
        if (isOver) return;
        runOne();
        for (let i = 1; i < eventsPerRound; i++) setImmediate(runOne);
        setImmediate(runSome);
      };
      setImmediate(runSome);
    });
  }

  /**
   * Runs the next event whose owner is alive and not paused.
   * @returns false if no such event is due by `untilUs`.
   */
  #runNext(untilUs: number): boolean {
    for (;;) {
      const next = this.#queue.peek();
      if (next === undefined || next.atUs > untilUs) {
        this.#nowUs = Math.max(this.#nowUs, untilUs);
        return false;
      }
      this.#queue.pop();
      this.#nowUs = next.atUs;
      const { owner } = next;
      if (next.run === undefined) continue;
      if (owner?.isAlive === false) {
        next.otherwise?.();
        continue;
      }
      if (owner !== undefined && owner.pausedUntilUs > this.#nowUs) {
        next.atUs = owner.pausedUntilUs;
        next.sequence = this.#sequence++;
        this.#queue.push(next);
        continue;
      }
      this.eventCount++;
      try {
        next.run();
      } catch (error) {
        if (owner === undefined) throw error;
        owner.failed(error);
      }
      return true;
    }
  }
}
