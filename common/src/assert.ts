// SPDX-License-Identifier: Apache-2.0

/** A broken invariant. The process must end, since its state may be wrong. */
export class InvariantError extends Error {
  override readonly name = 'InvariantError';
}

/**
 * Asserts an invariant, whose violation is a defect of the program and must end the process.
 * @throws InvariantError when `condition` is false. `message` names the invariant and the numbers that broke it.
 */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new InvariantError(message);
}

/** Asserts that a value is a safe integer and not negative. Codecs call it for each number, so it makes no text unless it fails. */
export function assertUnsigned(value: number, what: string): void {
  if (!Number.isSafeInteger(value) || value < 0) throw new InvariantError(`${what} out of range: ${value}`);
}

/** Returns the value. @throws InvariantError when it is missing */
export function defined<T>(value: T | undefined | null, what: string): T {
  if (value === undefined || value === null) throw new InvariantError(`${what} is missing`);
  return value;
}

/** Ends an exhaustive switch, which does not compile while a case is missing. */
export function unreachable(value: never): never {
  throw new InvariantError(`unexpected value ${JSON.stringify(value)}`);
}
