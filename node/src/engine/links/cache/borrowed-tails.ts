// SPDX-License-Identifier: Apache-2.0
import { ChunkTail } from '../../../core/chunk/tail/chunk-tail.ts';
import type { ChunkRecord } from '../../../core/lifecycle/types.ts';
import type { SharedTail, TailSharing } from '../../../ports/cold-tier.ts';

type Loan = 'requested' | 'denied' | { readonly tail: ChunkTail; readonly isRevoked: SharedTail['isRevoked'] };

/** A serving thread's references to the filters and indexes that the cold thread keeps in shared memory. */
export class BorrowedTails {
  readonly #sharing: TailSharing;
  readonly #loans = new Map<string, Loan>();

  constructor(sharing: TailSharing) {
    this.#sharing = sharing;
  }

  /** Returns a chunk's tail if this thread has it. Otherwise requests it for later calls. */
  get(chunk: ChunkRecord): ChunkTail | undefined {
    const loan = this.#loans.get(chunk.object.name);
    if (loan === undefined) void this.#request(chunk);
    return typeof loan === 'object' ? loan.tail : undefined;
  }

  /** Releases revoked tails, and allows denied requests to be repeated. Returns the number of bytes released. */
  sweep(): number {
    let bytes = 0;
    for (const [name, loan] of this.#loans) {
      if (loan === 'requested' || (loan !== 'denied' && Atomics.load(loan.isRevoked, 0) === 0)) continue;
      this.#loans.delete(name);
      if (loan !== 'denied') bytes += loan.tail.memoryBytes;
    }
    return bytes;
  }

  async #request({ object, holders }: ChunkRecord): Promise<void> {
    this.#loans.set(object.name, 'requested');
    const shared = await this.#sharing.shareTail({ object, holders });
    const loan = shared && { tail: new ChunkTail(shared.data), isRevoked: shared.isRevoked };
    this.#loans.set(object.name, loan ?? 'denied');
  }
}
