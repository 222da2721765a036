// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import type { Contradiction } from './explain.ts';
import { explainPartition } from './explain.ts';
import type { HistoryEvent, Operation } from './models/history.ts';
import { pairOperations } from './models/history.ts';
import type { Model } from './models/model.ts';
import type { SearchLimits } from './wgl.ts';
import { searchLinearization } from './wgl.ts';

export type Verdict<Input, Output> =
  | { readonly verdict: 'linearizable' }
  | {
      readonly verdict: 'not linearizable';
      /** The partition that is not linearizable. */
      readonly key: string;
      readonly firstImpossible: Contradiction<Input, Output>;
    }
  | { readonly verdict: 'undecided'; readonly key: string; readonly limit: 'steps' | 'memory' };

/**
 * The limits for each partition. They allow about a minute of work, and only as much memory as a test run can afford.
 */
export const DEFAULT_LIMITS: SearchLimits = { maxSteps: 100_000_000, maxBytes: 512 * 1024 * 1024 };

/**
 * The step budget of each partition in the first round. Later rounds restart the search with larger budgets. A
 * non-linearizable history often has violations in several partitions, and one violation may be a thousand times
 * cheaper to find than another. The restarts increase the total cost by at most one seventh.
 */
const FIRST_ROUND_STEPS = 10_000;
const ROUND_GROWTH = 8;

/**
 * Checks whether a recorded history is linearizable. The events must be in chronological order. If any partition is not
 * linearizable, the verdict is "not linearizable", even if other partitions are undecided.
 * @throws InvariantError if the history is malformed: a process has two open calls, or completes a call that it never
 * made.
 */
export function checkHistory<State, Input, Output>(
  events: readonly HistoryEvent<Input, Output>[],
  model: Model<State, Input, Output>,
  limits: SearchLimits = DEFAULT_LIMITS,
): Verdict<Input, Output> {
  const pairing = pairOperations(events);
  assert(pairing.kind === 'paired', `the history is malformed: ${pairing.kind === 'malformed' ? pairing.message : ''}`);
  return checkOperations(pairing.operations, model, limits);
}

/** Checks operations whose calls and responses are already paired. */
export function checkOperations<State, Input, Output>(
  operations: readonly Operation<Input, Output>[],
  model: Model<State, Input, Output>,
  limits: SearchLimits = DEFAULT_LIMITS,
): Verdict<Input, Output> {
  let open = [...Map.groupBy(operations, (operation) => model.partition(operation.input))];
  let outOfMemory: Verdict<Input, Output> | undefined;
  for (let maxSteps = Math.min(FIRST_ROUND_STEPS, limits.maxSteps); ;) {
    const isLastRound = maxSteps === limits.maxSteps;
    const stillOpen: typeof open = [];
    for (const [key, partition] of open) {
      const result = searchLinearization(partition, model, { ...limits, maxSteps });
      if (result.outcome === 'impossible') {
        const firstImpossible = explainPartition(partition, model, limits);
        return { verdict: 'not linearizable', key, firstImpossible };
      }
      if (result.outcome === 'linearizable') continue;
      if (result.limit === 'memory') outOfMemory ??= { verdict: 'undecided', key, limit: result.limit };
      else stillOpen.push([key, partition]);
    }
    const [next] = stillOpen;
    if (next === undefined) return outOfMemory ?? { verdict: 'linearizable' };
    if (isLastRound) return { verdict: 'undecided', key: next[0], limit: 'steps' };
    open = stillOpen;
    maxSteps = Math.min(maxSteps * ROUND_GROWTH, limits.maxSteps);
  }
}
