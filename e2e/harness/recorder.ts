// SPDX-License-Identifier: Apache-2.0
import type { HistoryEvent } from '../checkers/models/history.ts';

/**
 * If the outcome of an operation is unknown, the operation may still take effect. The client therefore continues under
 * a new process number, which is its previous number plus this constant.
 */
const numbersPerGeneration = 1000;

/** Records client requests and responses in chronological order for the linearizability checker. */
export class Recorder<Input, Output extends object> {
  readonly #events: HistoryEvent<Input, Output>[] = [];
  readonly #processes = new Map<number, number>();

  get events(): readonly HistoryEvent<Input, Output>[] {
    return this.#events;
  }

  /**
   * Runs and records one operation. Clients are numbered from 0, and each runs one operation at a time.
   * @returns whether the outcome is known
   */
  async record(client: number, input: Input, call: (input: Input) => Promise<Output | 'unknown'>): Promise<boolean> {
    const process = this.#processes.get(client) ?? client;
    this.#events.push({ process, type: 'invoke', input });
    const output = await call(input);
    if (output === 'unknown') {
      this.#events.push({ process, type: 'info' });
      this.#processes.set(client, process + numbersPerGeneration);
    } else {
      this.#events.push({ process, type: 'ok', output });
    }
    return output !== 'unknown';
  }
}
