// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { hasUnreachableResponse } from './look-ahead.ts';
import type { Operation } from './models/history.ts';
import type { Model } from './models/model.ts';
import { ILLEGAL } from './models/model.ts';
import type { OpenList } from './open-list.ts';
import { NONE, createOpenList, firstToReturn, nextCandidate, putBack, take } from './open-list.ts';
import type { PlacedSet } from './placed-set.ts';
import { createPlacedSet, isPendingPlaced, togglePlaced } from './placed-set.ts';
import type { StateTable } from './state-table.ts';
import { createStateTable, stateId, stateOf } from './state-table.ts';
import type { VisitedSet } from './visited-set.ts';
import { createVisitedSet, visit } from './visited-set.ts';

export interface SearchLimits {
  /**
   * The maximum number of steps. One step is either an attempt to place an operation or a comparison of two
   * configurations.
   */
  readonly maxSteps: number;
  /** The memory limit for visited configurations and interned states. */
  readonly maxBytes: number;
}

export type SearchResult<Input, Output> =
  /** `order` is the witness: if the operations are executed in this order, they return the recorded outputs. */
  | { readonly outcome: 'linearizable'; readonly order: readonly Operation<Input, Output>[] }
  | { readonly outcome: 'impossible' }
  | { readonly outcome: 'limit'; readonly limit: 'steps' | 'memory' };

interface Frame {
  readonly operation: number;
  /** The state and the deadline before the operation was placed. */
  readonly state: number;
  readonly deadline: number;
  /**
   * True for a read-only operation. Placing such an operation as early as possible is always optimal, so backtracking
   * tries no alternative to it.
   */
  readonly forced: boolean;
}

interface Search<State, Input, Output> {
  readonly model: Model<State, Input, Output>;
  readonly limits: SearchLimits;
  readonly operations: readonly Operation<Input, Output>[];
  /** Maps each pending operation to the previous pending operation that has the same input, or to `NONE`. */
  readonly twins: readonly number[];
  readonly open: OpenList;
  readonly placed: PlacedSet;
  readonly visited: VisitedSet;
  readonly states: StateTable<State>;
  readonly stack: Frame[];
  state: number;
  deadline: number;
  steps: number;
}

/**
 * Searches for a sequential order of one partition's operations that respects real time and the model. This is an
 * iterative version of Wing & Gong's depth-first search, with Lowe's memoization. Each step places one operation, which
 * means appending it to the order. A configuration is the set of placed operations and the resulting state. An
 * operation is pending if its outcome is unknown.
 *
 * Besides the model's look-ahead, four rules prune the search:
 * - Skip a configuration that was already visited with fewer pending operations placed (see `visit`).
 * - Do not place a pending operation if the next operation overwrites its effect.
 * - Among pending operations with the same input, place the oldest first.
 * - Place a read as soon as it is legal.
 *
 * These rules never change the verdict. If any linearization exists, the search can still find one of them: the
 * shortest linearization, with its pending operations placed as late as possible.
 */
export function searchLinearization<State, Input, Output>(
  operations: readonly Operation<Input, Output>[],
  model: Model<State, Input, Output>,
  limits: SearchLimits,
): SearchResult<Input, Output> {
  const search = startSearch(operations, model, limits);
  let tried = NONE;
  while (search.deadline !== NONE) {
    search.steps++;
    if (search.steps + search.visited.comparisons > limits.maxSteps) return { outcome: 'limit', limit: 'steps' };
    const candidate = nextCandidate(search.open, tried, search.deadline);
    const result = candidate === NONE ? 'hopeless' : tryToPlace(search, candidate);
    if (result === 'full') return { outcome: 'limit', limit: 'memory' };
    if (result === 'hopeless') {
      tried = backtrack(search);
      if (tried === NONE) return { outcome: 'impossible' };
    } else {
      tried = result === 'placed' ? NONE : candidate;
    }
  }
  return { outcome: 'linearizable', order: search.stack.map((frame) => operationAt(search, frame.operation)) };
}

function startSearch<State, Input, Output>(
  all: readonly Operation<Input, Output>[],
  model: Model<State, Input, Output>,
  limits: SearchLimits,
): Search<State, Input, Output> {
  const inOrder = all.toSorted((a, b) => a.calledAt - b.calledAt);
  const completed = inOrder.filter((operation) => operation.returnedAt !== undefined);
  // A pending read-only operation cannot affect any response, so it is dropped.
  const pending = inOrder.filter(
    (operation) => operation.returnedAt === undefined && !model.readOnly(operation.input, undefined),
  );
  const operations = [...completed, ...pending];
  const open = createOpenList(operations, completed.length);
  const states = createStateTable<State>();
  return {
    model,
    limits,
    operations,
    twins: findTwins(operations, completed.length),
    open,
    placed: createPlacedSet(completed.length, pending.length),
    visited: createVisitedSet(limits.maxBytes),
    states,
    stack: [],
    state: stateId(states, model, model.init),
    deadline: firstToReturn(open),
    steps: 0,
  };
}

function findTwins(operations: readonly Operation<unknown, unknown>[], completedCount: number): number[] {
  const lastByInput = new Map<string, number>();
  return operations.map((operation, index) => {
    if (index < completedCount) return NONE;
    const input = JSON.stringify(operation.input);
    const twin = lastByInput.get(input) ?? NONE;
    lastByInput.set(input, index);
    return twin;
  });
}

/**
 * Tries to place an operation. Returns 'illegal' if the operation is not legal here or is pruned, 'hopeless' if the
 * current configuration cannot succeed at all, and 'full' if the memory limit is reached.
 */
function tryToPlace<State, Input, Output>(
  search: Search<State, Input, Output>,
  candidate: number,
): 'placed' | 'illegal' | 'hopeless' | 'full' {
  const { input, output } = operationAt(search, candidate);
  const isPending = candidate >= search.open.completedCount;
  if (isPending && !isTwinPlaced(search, candidate)) return 'illegal';
  const state = search.model.step(stateOf(search.states, search.state), input, output);
  if (state === ILLEGAL) return 'illegal';
  const id = stateId(search.states, search.model, state);
  // Do not place a pending operation that has no effect here, because it may be needed later.
  if (isPending && id === search.state) return 'illegal';
  if (isLastPendingWasted(search, candidate, id)) return 'illegal';
  const forced = !isPending && search.model.readOnly(input, output);
  togglePlaced(search.placed, candidate);
  take(search.open, candidate);
  const memory = isDeadEnd(search, state) ? 'seen' : remember(search, id);
  if (memory !== 'new') {
    putBack(search.open, candidate);
    togglePlaced(search.placed, candidate);
    if (memory === 'full') return 'full';
    return forced ? 'hopeless' : 'illegal';
  }
  search.stack.push({ operation: candidate, state: search.state, deadline: search.deadline, forced });
  search.state = id;
  search.deadline = firstToReturn(search.open);
  return 'placed';
}

function isTwinPlaced<State, Input, Output>(search: Search<State, Input, Output>, candidate: number): boolean {
  const twin = defined(search.twins[candidate], 'twin');
  return twin === NONE || isPendingPlaced(search.placed, twin);
}

/**
 * Returns true if the last placed operation is pending and is unnecessary, because `candidate` reaches the same state
 * without it. The search also explores the branch that leaves the pending operation unplaced, and that branch is at
 * least as good. Without this check, the search would try every sequence of writes with unknown outcomes.
 */
function isLastPendingWasted<State, Input, Output>(
  search: Search<State, Input, Output>,
  candidate: number,
  id: number,
): boolean {
  const last = search.stack.at(-1);
  if (last === undefined || last.operation < search.open.completedCount) return false;
  const { input, output } = operationAt(search, candidate);
  const state = search.model.step(stateOf(search.states, last.state), input, output);
  return state !== ILLEGAL && stateId(search.states, search.model, state) === id;
}

function isDeadEnd<State, Input, Output>(search: Search<State, Input, Output>, state: State): boolean {
  const { lookAhead } = search.model;
  return lookAhead !== undefined && hasUnreachableResponse(state, search.open, search.operations, lookAhead);
}

function remember<State, Input, Output>(search: Search<State, Input, Output>, id: number): 'new' | 'seen' | 'full' {
  if (search.states.keyBytes > search.limits.maxBytes - search.visited.arena.byteLength) return 'full';
  return visit(search.visited, search.placed, id);
}

/**
 * Backtracks to the last choice that has an alternative. Returns the operation that was tried there, or `NONE` if the
 * search is exhausted.
 */
function backtrack<State, Input, Output>(search: Search<State, Input, Output>): number {
  for (;;) {
    const frame = search.stack.pop();
    if (frame === undefined) return NONE;
    putBack(search.open, frame.operation);
    togglePlaced(search.placed, frame.operation);
    search.state = frame.state;
    search.deadline = frame.deadline;
    if (!frame.forced) return frame.operation;
  }
}

function operationAt<State, Input, Output>(
  search: Search<State, Input, Output>,
  index: number,
): Operation<Input, Output> {
  return defined(search.operations[index], `operation ${index}`);
}
