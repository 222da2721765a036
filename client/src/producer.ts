// SPDX-License-Identifier: Apache-2.0
import { randomId } from './random-id.ts';

/**
 * Lets streams recognize an append that was repeated because its answer was lost. A stream keeps a row for each producer for as long as it
 * exists, so a client is one producer for all streams.
 */
export class Producer {
  readonly #id = randomId();
  #epoch = 0;
  /** The last append to each stream that has some under way. */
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
   * For all attempts of the append whose turn it is. Each append is an epoch of its own: so no sequence must be kept for a stream, and one that
   * has failed is neither taken for the next one nor written behind it.
   */
  nextHeaders(): Record<string, string> {
    return { 'producer-id': this.#id, 'producer-epoch': String(this.#epoch++), 'producer-seq': '0' };
  }
}
