// SPDX-License-Identifier: Apache-2.0
// Refuses calls to RocksDB on all threads once the database has failed or is closed.
import { InvariantError } from '@shortlink/common/assert.ts';
import { StoreFailedError } from '../../ports/kv-engine.ts';

const stateWord = 0;
const activeWord = 1;

const gateState = { open: 0, failed: 1, closed: 2 } as const;

/**
 * Counts the calls into the store on all threads. A call into a closed database is a use after free, which crashes the process,
 * so every call enters the gate, and the owner closes the database when no call is inside.
 */
export class RocksGate {
  readonly words: Int32Array<SharedArrayBuffer>;

  constructor(words: Int32Array<SharedArrayBuffer> = new Int32Array(new SharedArrayBuffer(8))) {
    this.words = words;
  }

  /** @throws StoreFailedError when the store has failed or is closed. Each successful call needs a `leave`. */
  enter(): void {
    Atomics.add(this.words, activeWord, 1);
    const state = Atomics.load(this.words, stateWord);
    if (state === gateState.open) return;
    this.leave();
    throw new StoreFailedError(
      state === gateState.failed ? 'the database failed earlier; the process must exit' : 'the store is closed',
    );
  }

  /** Enters to release an iterator, which is possible after a failure, too. False when the store is closed, which released it. */
  enterToRelease(): boolean {
    Atomics.add(this.words, activeWord, 1);
    if (Atomics.load(this.words, stateWord) !== gateState.closed) return true;
    this.leave();
    return false;
  }

  leave(): void {
    Atomics.sub(this.words, activeWord, 1);
  }

  /** Refuses all further calls, on every thread. */
  fail(): void {
    Atomics.compareExchange(this.words, stateWord, gateState.open, gateState.failed);
  }

  /** Returns false when the gate was closed before. */
  close(): boolean {
    return Atomics.exchange(this.words, stateWord, gateState.closed) !== gateState.closed;
  }

  /** Resolves when no call is inside. @throws InvariantError after `timeoutMs`: then a thread was terminated during a call */
  async drained(timeoutMs: number): Promise<void> {
    const pollMs = 1;
    for (let waitedMs = 0; waitedMs < timeoutMs; waitedMs += pollMs) {
      if (Atomics.load(this.words, activeWord) === 0) return;
      await new Promise((resolve) => setTimeout(resolve, pollMs));
    }
    throw new InvariantError(
      `${Atomics.load(this.words, activeWord)} calls are still using the store, so it cannot be closed`,
    );
  }
}
