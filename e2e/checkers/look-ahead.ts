// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import type { Operation } from './models/history.ts';
import type { LookAhead } from './models/model.ts';
import type { OpenList } from './open-list.ts';
import { nextOf, positionOf } from './open-list.ts';

/**
 * The number of upcoming responses to check. The nearest responses are almost always decisive, and each additional
 * response slows down every search step.
 */
const MAX_RESPONSES = 8;
const MAX_BASES = 16;

/**
 * Returns true if some operation that is not yet linearized can no longer produce its recorded response from `state`.
 * Only operations that were called before that response can still affect it. Some of them may overwrite the state, in
 * which case later operations build on the last overwrite. It is therefore enough to check `state` and the result of
 * each overwrite.
 */
export function hasUnreachableResponse<State, Input, Output>(
  state: State,
  open: OpenList,
  operations: readonly Operation<Input, Output>[],
  lookAhead: LookAhead<State, Input, Output>,
): boolean {
  const bases: State[] = [state];
  let answers = 0;
  let pending = nextOf(open, open.pendingHead);
  const addBase = (operation: number): void => {
    const overwritten = lookAhead.overwritesWith(defined(operations[operation], 'operation').input);
    if (overwritten !== undefined) bases.push(overwritten.state);
  };
  for (let node = nextOf(open, open.completedHead); node !== open.completedHead; node = nextOf(open, node)) {
    if ((node & 1) === 0) {
      addBase(node >>> 1);
    } else {
      for (; positionOf(open, pending) < positionOf(open, node); pending = nextOf(open, pending))
        addBase(pending >>> 1);
      if (bases.length > MAX_BASES || ++answers > MAX_RESPONSES) return false;
      const { input, output } = defined(operations[node >>> 1], 'operation');
      if (output !== undefined && !bases.some((base) => lookAhead.canBecome(base, input, output))) return true;
    }
  }
  return false;
}
