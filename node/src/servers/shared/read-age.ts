// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';

/** Tracks the age of the oldest part of a stale read. */
export class ReadAge {
  /** Undefined if no part was stale. */
  ms: number | undefined;

  readonly onAge = (ageMs: number): void => {
    this.ms = Math.max(this.ms ?? 0, ageMs);
  };

  /** Errors carry the age too, because "not found" can also be stale. */
  attachTo(error: unknown): unknown {
    return error instanceof ServiceError && this.ms !== undefined ? error.withAge(this.ms) : error;
  }
}
