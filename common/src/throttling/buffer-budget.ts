// SPDX-License-Identifier: Apache-2.0

/** A connection or call that buffers data. */
export interface BufferHolder {
  readonly bytes: number;
  close(): void;
}

interface BudgetOptions {
  /** Raises the limit whenever it returns more than the guaranteed bytes. */
  readonly spareBytes?: () => number;
  /** Also limits the total, not counting the connection that buffers the most. */
  readonly shareBytes?: number;
  /** Called for each connection that is closed. */
  readonly onEvicted?: () => void;
}

/** Limits the data that a set of connections buffers in total, by closing the connections that buffer the most. */
export class BufferBudget {
  readonly #guaranteedBytes: number;
  readonly #spareBytes: () => number;
  readonly #shareBytes: number;
  readonly #onEvicted: (() => void) | undefined;
  readonly #sources: (() => readonly BufferHolder[])[] = [];
  /** The total at the last check, and the bytes charged since then. */
  #checkedBytes = 0;
  #chargedBytes = 0;
  #unexaminedBytes = 0;

  constructor(guaranteedBytes: number, { spareBytes = () => 0, shareBytes = Infinity, onEvicted }: BudgetOptions = {}) {
    this.#onEvicted = onEvicted;
    this.#shareBytes = shareBytes;
    this.#guaranteedBytes = guaranteedBytes;
    this.#spareBytes = spareBytes;
  }

  /** Adds a listener. `holders` returns its open connections, with their current sizes. */
  cover(holders: () => readonly BufferHolder[]): void {
    this.#sources.push(holders);
  }

  /** Call this whenever a buffer may have grown by `bytes`. Connections are visited only if the limit may be exceeded. */
  charge(bytes: number): void {
    this.#chargedBytes += bytes;
    this.#unexaminedBytes += bytes;
    if (this.#unexaminedBytes < this.#guaranteedBytes / 8) return;
    this.#unexaminedBytes = 0;
    const maxBytes = Math.max(this.#guaranteedBytes, this.#spareBytes());
    if (this.#checkedBytes + this.#chargedBytes > Math.min(maxBytes, this.#shareBytes)) this.#enforce(maxBytes);
  }

  #enforce(maxBytes: number): void {
    this.#chargedBytes = 0;
    this.#checkedBytes = 0;
    const holders = this.#sources.flatMap((source) => source()).filter(({ bytes }) => bytes > 0);
    // Of connections with equal sizes, the newest are kept, because the older ones are more likely to have stalled.
    for (const holder of holders.toReversed().toSorted((a, b) => a.bytes - b.bytes)) {
      if (this.#checkedBytes + holder.bytes > maxBytes || this.#checkedBytes > this.#shareBytes) {
        holder.close();
        this.#onEvicted?.();
      } else {
        this.#checkedBytes += holder.bytes;
      }
    }
  }
}
