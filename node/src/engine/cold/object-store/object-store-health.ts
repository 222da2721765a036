// SPDX-License-Identifier: Apache-2.0
import type { Clock } from '../../../ports/clock.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';

/** Failed work starts again within a minute and gives up within two, so an older failure is over. */
const currentMs = 3 * 60_000;
/** The same limit when something was written successfully since: most work has started again by then. */
const doubtfulMs = 30_000;
const maxWorks = 100;

/**
 * Decides which problem with the object store a node reports, and when that problem is over. Heartbeats carry the text
 * to operators.
 */
export class ObjectStoreHealth {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  /** By name of the work, the latest failure last. */
  readonly #failures = new Map<string, { readonly message: string; readonly atMs: number }>();
  #writtenAtMs = Number.NEGATIVE_INFINITY;
  #closed: string | undefined;

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  /** Records that the work failed after all its attempts. Errors that do not come from the object store are ignored. */
  failed(work: string, error: unknown): void {
    if (!(error instanceof ObjectStoreError)) return;
    this.#failures.delete(work);
    this.#failures.set(work, { message: error.message, atMs: this.#clock.monotonicMs() });
    const [oldest] = this.#failures.keys();
    if (this.#failures.size > maxWorks && oldest !== undefined) this.#failures.delete(oldest);
  }

  /** Records that the work has succeeded since. */
  done(work: string): void {
    this.#failures.delete(work);
  }

  /** Records that something was written to the object store. */
  written(): void {
    this.#writtenAtMs = this.#clock.monotonicMs();
  }

  /** Sets why nothing may be written to the object store yet, or undefined when writing is allowed. */
  closed(why: string | undefined): void {
    this.#closed = why;
  }

  get text(): string | undefined {
    if (this.#closed !== undefined) return this.#closed;
    const nowMs = this.#clock.monotonicMs();
    for (const [work, { atMs }] of this.#failures) {
      const isOver = nowMs - atMs > (this.#writtenAtMs > atMs ? doubtfulMs : currentMs);
      if (isOver) this.#failures.delete(work);
    }
    const last = [...this.#failures].at(-1);
    return last === undefined ? undefined : `${last[0]}: ${last[1].message}`;
  }
}
