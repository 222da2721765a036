// SPDX-License-Identifier: Apache-2.0
import { randomId } from './random-id.ts';

/**
 * Lets a stream deduplicate an append that is retried after a lost response. A stream stores one row per producer for
 * its whole lifetime, so a client uses a single producer ID.
 */
export class Producer {
  readonly #id = randomId();
  #epoch = 0;
  /** The most recent pending append to each stream. */
  readonly #last = new Map<string, Promise<unknown>>();

  /** Runs an append after the earlier ones to this stream. */
  async inTurn<T>(stream: string, append: () => Promise<T>): Promise<T> {
    const work = (this.#last.get(stream) ?? Promise.resolve()).then(append, append);
    this.#last.set(stream, work);
    try {
      return await work;
    } finally {
      if (this.#last.get(stream) === work) this.#last.delete(stream);
    }
  }

  /**
   * Returns the headers for all attempts of the next append. Each append uses a new epoch, so the client needs no
   * per-stream sequence, and a failed append can neither be mistaken for the next one nor be written after it.
   */
  nextHeaders(): Record<string, string> {
    return { 'producer-id': this.#id, 'producer-epoch': String(this.#epoch++), 'producer-seq': '0' };
  }
}
