// SPDX-License-Identifier: Apache-2.0

import { broken } from '../model/invariant.ts';
import type { LogIndex } from '../model/types.ts';

/**
 * Limits the bytes of committed entries that the state machine has got and not yet applied, and tracks how far it has
 * applied the log. The byte limit is soft: a single entry is always handed out, even if it exceeds the limit.
 *
 * Invariant: applied <= applying <= committed.
 */
export class ApplyWindow {
  /** The last entry that the state machine has applied. */
  applied: LogIndex;
  /** The last entry that was handed to the state machine. */
  applying: LogIndex;
  /** True while no more entries may be handed out; an acknowledgement ends it. */
  paused = false;
  readonly maxBytes: number;
  #bytes = 0;

  constructor(applied: LogIndex, maxBytes: number) {
    this.applied = applied;
    this.applying = applied;
    this.maxBytes = maxBytes;
  }

  availableBytes(): number {
    return this.maxBytes - this.#bytes;
  }

  /**
   * Records that the entries up to `index` were handed out. `appliable` is the last entry that could have been handed
   * out without a limit; if it is larger, the next entry does not fit, which pauses as well.
   */
  accept(index: LogIndex, bytes: number, appliable: LogIndex): void {
    this.applying = index;
    this.#bytes += bytes;
    this.paused = this.#bytes >= this.maxBytes || index < appliable;
  }

  /** Records that the entries up to `index`, of `bytes` in total, were applied. */
  appliedTo(index: LogIndex, bytes: number, committed: LogIndex): void {
    if (index > committed || index < this.applied) {
      broken(`applied(${index}) is out of range [prevApplied(${this.applied}), committed(${committed})]`);
    }
    this.applied = index;
    this.applying = Math.max(this.applying, index);
    this.#bytes = Math.max(0, this.#bytes - bytes);
    this.paused = this.#bytes >= this.maxBytes;
  }
}
