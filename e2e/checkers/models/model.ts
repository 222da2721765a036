// SPDX-License-Identifier: Apache-2.0

/** `step` returns this symbol if the operation cannot produce the given output in the given state. */
export const ILLEGAL: unique symbol = Symbol('illegal');

/**
 * The sequential specification of an object. Concurrent histories are checked against this specification. States are
 * immutable: `step` returns a new state and never changes its argument.
 */
export interface Model<State, Input, Output> {
  readonly name: string;
  /** The state of every partition before its first operation. */
  readonly init: State;
  /**
   * Returns the key of the partition that an operation accesses. Partitions are checked separately
   * (P-compositionality).
   */
  partition(input: Input): string;
  /**
   * Returns the state after the operation, or `ILLEGAL` if the operation cannot have this output. An undefined output
   * means that the outcome is unknown, in which case every possible effect is legal.
   */
  step(state: State, input: Input, output: Output | undefined): State | typeof ILLEGAL;
  /**
   * Returns true if the operation, given this output, never changes the state. The search places such an operation at
   * the first legal position and tries no other position, so an incorrect `true` causes wrong verdicts.
   */
  readOnly(input: Input, output: Output | undefined): boolean;
  /** Returns a string that identifies the state. Two states have the same string if and only if they are equal. */
  stateKey(state: State): string;
  /** Speeds up the search when later responses depend on the order of writes. */
  readonly lookAhead?: LookAhead<State, Input, Output>;
}

/**
 * Lets the search prune a state if a later response is unreachable from that state. The look-ahead distinguishes two
 * kinds of operations. An overwrite either changes nothing or produces a state that is independent of the previous
 * state. An incremental operation, such as an append, builds on the previous state.
 */
export interface LookAhead<State, Input, Output> {
  /** Returns the state that an overwrite produces if it takes effect, or undefined for other operations. */
  overwritesWith(input: Input): { readonly state: State } | undefined;
  /**
   * Returns false if the output is illegal in `state` and in every state that incremental operations can reach from
   * `state`. An incorrect `false` causes wrong verdicts, whereas `true` is always safe.
   */
  canBecome(state: State, input: Input, output: Output): boolean;
}
