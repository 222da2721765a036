// SPDX-License-Identifier: Apache-2.0
import type { SimRandom } from '../world/sim-random.ts';

export type ObjectOperation =
  | 'put'
  | 'startUpload'
  | 'writePart'
  | 'complete'
  | 'abort'
  | 'get'
  | 'getRange'
  | 'head'
  | 'list'
  | 'delete'
  | 'abortUploads';

/**
 * A fault of one call.
 * - `timeoutBefore`: the operation is not executed, and there is no response.
 * - `timeoutAfter`: the operation is executed, but there is no response.
 * - `torn`: the connection breaks, and the operation is not executed.
 * - `lostResponse`: the operation is executed, and the connection breaks before the response.
 * - `throttled`: 503 SlowDown.
 * - `conflict`: 409, and the operation is not executed.
 * - `existsAfterOwn`: a proxy sends the request twice, so that a successful creation returns 412.
 * - `flippedByte`: one byte that is read or stored is silently corrupted.
 * - `staleList`: a listing lacks the latest changes.
 */
export type ObjectFault =
  | 'timeoutBefore'
  | 'timeoutAfter'
  | 'torn'
  | 'lostResponse'
  | 'throttled'
  | 'conflict'
  | 'existsAfterOwn'
  | 'flippedByte'
  | 'staleList';

export interface CallOutcome {
  /** The delay until the store executes the operation. The store executes it even if the caller has stopped waiting. */
  readonly delayMs: number;
  readonly fault: ObjectFault | undefined;
}

/** Chooses the fault and the delay of each call to a simulated object store. */
export interface ObjectFaults {
  next(operation: ObjectOperation, name: string): CallOutcome;
}

export const noFaults: ObjectFaults = { next: () => ({ delayMs: 0, fault: undefined }) };

const creations: readonly ObjectOperation[] = ['put', 'complete'];
const reads: readonly ObjectOperation[] = ['get', 'getRange'];

/** Returns true if the fault has an effect on the operation. */
export function applies(fault: ObjectFault, operation: ObjectOperation): boolean {
  switch (fault) {
    case 'conflict':
    case 'existsAfterOwn':
      return creations.includes(operation);
    case 'flippedByte':
      return reads.includes(operation) || operation === 'put' || operation === 'writePart';
    case 'staleList':
      return operation === 'list';
    case 'timeoutBefore':
    case 'timeoutAfter':
    case 'torn':
    case 'lostResponse':
    case 'throttled':
      return true;
  }
}

export interface FaultRates {
  /** The probability that a call has one of `faults`. */
  readonly probability: number;
  readonly faults: readonly ObjectFault[];
  /** The maximum delay of a call. */
  readonly maxDelayMs: number;
}

/** Chooses faults with a seeded random generator. The rates may be changed or set to zero during the run. */
export class SeededFaults implements ObjectFaults {
  rates: FaultRates;
  readonly #random: SimRandom;

  constructor(random: SimRandom, rates: FaultRates) {
    this.#random = random;
    this.rates = rates;
  }

  next(operation: ObjectOperation): CallOutcome {
    const { probability, faults, maxDelayMs } = this.rates;
    const delayMs = this.#random.between(0, maxDelayMs);
    const possible = faults.filter((fault) => applies(fault, operation));
    const strikes = this.#random.chance(probability) && possible.length > 0;
    return { delayMs, fault: strikes ? this.#random.pick(possible) : undefined };
  }
}
