// SPDX-License-Identifier: Apache-2.0
import type { SentBatch } from '../checkers/stream-order.ts';
import type { SimRandom } from '../world/sim-random.ts';
import type { StreamClient } from './stream-client.ts';

const second = 1_000_000;
const pipelined = 4;
/** A pause long enough for the producer's state to move to chunks. */
const pauseUs = 16 * second;
const roundsMax = 5;

/**
 * Simulates a producer that pipelines batches through different nodes and retries each batch until it is acknowledged.
 * Every message must appear exactly once. Occasionally, the producer starts a new epoch while batches of the old epoch
 * are still being sent.
 */
export class Producers {
  readonly #client: StreamClient;
  readonly #id: string;
  #epoch = 0;
  /** The highest sequence number that is known to be written in the current epoch. */
  #written = -1;

  constructor(client: StreamClient, id: string) {
    this.#client = client;
    this.#id = id;
  }

  /** Runs until the client is stopped. */
  async run(random: SimRandom): Promise<void> {
    const epochs: Promise<void>[] = [];
    for (let epoch = 0; !this.#client.isStopped; epoch++) {
      this.#epoch = epoch;
      this.#written = -1;
      const first = this.#newBatch(epoch, 0, random);
      if (await this.#deliver(first, random)) epochs.push(this.#produce(epoch, random.split(`epoch ${epoch}`)));
      await this.#client.sleep(2 * pauseUs, random);
    }
    await Promise.all(epochs);
  }

  /** Sends batches in the given epoch until a newer epoch begins. */
  async #produce(epoch: number, random: SimRandom): Promise<void> {
    let sequence = 1;
    for (let isOurs = true; isOurs && !this.#client.isStopped;) {
      let last: SentBatch | undefined;
      for (let rounds = random.between(1, roundsMax); rounds > 0 && isOurs && !this.#client.isStopped; rounds--) {
        const batches = Array.from({ length: random.between(1, pipelined) }, () =>
          this.#newBatch(epoch, sequence++, random),
        );
        const outcomes = await Promise.all(batches.map(async (batch) => this.#deliver(batch, random)));
        isOurs = outcomes.every(Boolean);
        last = batches.at(-1);
        await this.#client.sleep(2 * second, random);
      }
      await this.#client.sleep(pauseUs, random);
      // Resend the last batch, as if its response had been lost.
      if (isOurs && last !== undefined) isOurs = await this.#deliver(last, random);
    }
  }

  #newBatch(epoch: number, sequence: number, random: SimRandom): SentBatch {
    return this.#client.newBatch(random, { producer: { id: this.#id, epoch, sequence } });
  }

  /** Resends a batch until it is written. Returns false if the batch is rejected because a newer epoch has begun. */
  async #deliver(batch: SentBatch, random: SimRandom): Promise<boolean> {
    const { checker } = this.#client;
    const { epoch = 0, sequence = 0 } = batch.producer ?? {};
    for (;;) {
      const observation = checker.observe();
      const before = this.#epoch === epoch ? this.#written : -1;
      const result = await this.#client.append(batch, random);
      if (result?.verdict === 'done' || result?.verdict === 'repeated') {
        checker.wrote(batch, result, result.verdict === 'done' ? observation : undefined);
        if (this.#epoch === epoch) this.#written = Math.max(this.#written, sequence);
        return true;
      }
      const isReplaced = this.#epoch > epoch;
      if (result?.verdict === 'staleEpoch' && isReplaced) return false;
      const isEarly = result?.verdict === 'gap' && (isReplaced || before < sequence - 1);
      if (result !== undefined && !isEarly) checker.rejected(batch, result, false);
      await this.#client.sleep(second / 5, random);
    }
  }
}
