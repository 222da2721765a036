// SPDX-License-Identifier: Apache-2.0
import type { Io } from '@shortlink/common/cli/io.ts';

/** Says on stderr, beside the result of a stale read, which changes it may lack. */
export class AnswerAge {
  /** Everything that was written before is in the answers; undefined unless they are stale. */
  #completeToMs: number | undefined;

  /** Takes note of the age of an answer, or of a part of it; undefined when it is not stale. */
  readonly add = (ageMs: number | undefined): void => {
    if (ageMs === undefined) return;
    this.#completeToMs = Math.min(this.#completeToMs ?? Number.POSITIVE_INFINITY, performance.now() - ageMs);
  };

  tell(io: Io): void {
    if (this.#completeToMs === undefined) return;
    const seconds = Math.ceil((performance.now() - this.#completeToMs) / 1000);
    io.err(`shortlink: changes from the last ${seconds} s may be missing`);
  }
}
