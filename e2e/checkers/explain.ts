// SPDX-License-Identifier: Apache-2.0
import { assert, defined } from '@shortlink/common/assert.ts';
import type { Operation } from './models/history.ts';
import type { Model } from './models/model.ts';
import { ILLEGAL } from './models/model.ts';
import type { SearchLimits } from './wgl.ts';
import { searchLinearization } from './wgl.ts';

/**
 * Explains why a partition is not linearizable. The history is linearizable up to, but not including, the response of
 * `operation`. If the search reached its limits, `prefix` may end before that point.
 */
export interface Contradiction<Input, Output> {
  /** The operation whose response is impossible. */
  readonly operation: Operation<Input, Output>;
  /** A linearization of the longest linearizable prefix. It may be inconsistent with later responses. */
  readonly prefix: readonly Operation<Input, Output>[];
  /** The model's state key after each operation in `prefix`. */
  readonly states: readonly string[];
  readonly initialState: string;
  /**
   * The operations that were in flight when `operation` returned. The response of `operation` is impossible even if
   * these operations are linearized before it.
   */
  readonly concurrent: readonly Operation<Input, Output>[];
}

/** The number of operations to print from the end of the prefix. */
const SHOWN_PREFIX = 12;
const SHOWN_CONCURRENT = 12;
const SHOWN_CHARACTERS = 160;

/**
 * Explains why a partition is not linearizable. The caller must already have established that verdict. Every prefix of
 * a linearizable history is linearizable, so a binary search finds the first impossible response.
 */
export function explainPartition<State, Input, Output>(
  partition: readonly Operation<Input, Output>[],
  model: Model<State, Input, Output>,
  limits: SearchLimits,
): Contradiction<Input, Output> {
  const completed = partition
    .filter((operation) => operation.returnedAt !== undefined)
    .toSorted((a, b) => returnOf(a) - returnOf(b));
  let order: readonly Operation<Input, Output>[] = [];
  let good = 0;
  let bad = completed.length;
  while (bad - good > 1) {
    const middle = (good + bad) >>> 1;
    const end = returnOf(defined(completed[middle], 'the operation at the midpoint of the binary search'));
    const result = searchLinearization(cutBefore(partition, end), model, limits);
    if (result.outcome === 'limit') break;
    if (result.outcome === 'impossible') bad = middle;
    else [good, order] = [middle, result.order];
  }
  return contradictionOf(
    model,
    partition,
    order,
    defined(completed[bad - 1], 'the first operation with an impossible response'),
  );
}

function returnOf(operation: Operation<unknown, unknown>): number {
  return operation.returnedAt ?? Number.POSITIVE_INFINITY;
}

/**
 * Returns the part of the history that precedes event `end`. Operations that return after `end` are given an unknown
 * outcome.
 */
function cutBefore<Input, Output>(
  partition: readonly Operation<Input, Output>[],
  end: number,
): readonly Operation<Input, Output>[] {
  return partition
    .filter((operation) => operation.calledAt < end)
    .map((operation) =>
      returnOf(operation) < end ? operation : { ...operation, output: undefined, returnedAt: undefined },
    );
}

function contradictionOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  partition: readonly Operation<Input, Output>[],
  order: readonly Operation<Input, Output>[],
  blocked: Operation<Input, Output>,
): Contradiction<Input, Output> {
  let state = model.init;
  const states = order.map((operation) => {
    const next = model.step(state, operation.input, operation.output);
    assert(next !== ILLEGAL, 'the prefix must be a legal sequential execution');
    state = next;
    return model.stateKey(state);
  });
  const byCall = new Map(partition.map((operation) => [operation.calledAt, operation]));
  const prefix = order.map((operation) => defined(byCall.get(operation.calledAt), 'an operation in the prefix'));
  const placed = new Set(prefix);
  return {
    operation: blocked,
    prefix,
    states,
    initialState: model.stateKey(model.init),
    concurrent: partition.filter(
      (operation) => operation !== blocked && !placed.has(operation) && operation.calledAt < returnOf(blocked),
    ),
  };
}

/** Formats a contradiction as multi-line text. Events are numbered from 1. */
export function formatContradiction<Input, Output>(contradiction: Contradiction<Input, Output>): string {
  const { prefix, states, concurrent, operation, initialState } = contradiction;
  const hidden = Math.max(0, prefix.length - SHOWN_PREFIX);
  const lines = [`longest linearizable prefix (${prefix.length} operations):`];
  if (hidden > 0) lines.push(`  … ${hidden} operations`);
  for (let index = hidden; index < prefix.length; index++) {
    const placed = prefix[index];
    if (placed !== undefined) lines.push(`  ${formatOperation(placed)} ⇒ state ${shorten(states[index] ?? '')}`);
  }
  lines.push(`cannot be placed: ${formatOperation(operation)}`);
  lines.push(`  in state ${shorten(states.at(-1) ?? initialState)}`);
  if (concurrent.length > 0)
    lines.push(`concurrent operations (${concurrent.length}), none of which makes this response possible:`);
  for (const open of concurrent.slice(0, SHOWN_CONCURRENT)) lines.push(`  ${formatOperation(open)}`);
  if (concurrent.length > SHOWN_CONCURRENT) lines.push(`  … ${concurrent.length - SHOWN_CONCURRENT} operations`);
  return lines.join('\n');
}

function formatOperation(operation: Operation<unknown, unknown>): string {
  const end = operation.returnedAt === undefined ? '∞' : String(operation.returnedAt + 1);
  const output = operation.output === undefined ? 'unknown' : shorten(JSON.stringify(operation.output));
  const events = `events ${operation.calledAt + 1}–${end}`;
  return `process ${operation.process} [${events}] ${shorten(JSON.stringify(operation.input))} → ${output}`;
}

/** Removes the start of a long string and keeps its end, because values built by appends differ at the end. */
function shorten(text: string): string {
  return text.length <= SHOWN_CHARACTERS ? text : `…${text.slice(-SHOWN_CHARACTERS)}`;
}
