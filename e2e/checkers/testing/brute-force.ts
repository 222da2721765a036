// SPDX-License-Identifier: Apache-2.0
import type { Operation } from '../models/history.ts';
import type { Model } from '../models/model.ts';
import { ILLEGAL } from '../models/model.ts';

/**
 * A brute-force oracle for testing the checker. It combines the completed operations with each subset of the pending
 * operations, and tries every order that respects real time. It does not split the history into partitions. The running
 * time is factorial, so use it only for a few operations.
 */
export function isLinearizableByPermutation<State, Input, Output>(
  operations: readonly Operation<Input, Output>[],
  model: Model<State, Input, Output>,
): boolean {
  return canFinish(operations, new Map(), model);
}

function canFinish<State, Input, Output>(
  open: readonly Operation<Input, Output>[],
  states: ReadonlyMap<string, State>,
  model: Model<State, Input, Output>,
): boolean {
  if (open.every((operation) => operation.returnedAt === undefined)) return true;
  return open.some((operation) => {
    if (open.some((other) => other.returnedAt !== undefined && other.returnedAt < operation.calledAt)) return false;
    const key = model.partition(operation.input);
    const state = states.get(key) ?? model.init;
    const next = model.step(state, operation.input, operation.output);
    if (next === ILLEGAL) return false;
    const rest = open.filter((other) => other !== operation);
    return canFinish(rest, new Map(states).set(key, next), model);
  });
}
