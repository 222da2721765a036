// SPDX-License-Identifier: Apache-2.0
import type { HistoryKind, OperationInput, OperationOutput, RecordedOperation } from '../world/history.ts';
import type { Violations } from './violations.ts';

/**
 * The state of one key. It is null if the key is absent, `dead` if it is a deleted link, and otherwise the key's value.
 */
type KeyState = string | null;
/** The empty string marks a deleted link. This is unambiguous, because workloads never write an empty value. */
const dead = '';

/** The maximum number of states that the search visits for one key. */
const maxSteps = 2_000_000;

/**
 * Checks that the client history of each key is linearizable. The check uses the Wing and Gong algorithm with Lowe's
 * memoization. Each key's history must be short.
 */
export function checkLinearizability(operations: readonly RecordedOperation[], violations: Violations): void {
  const byKey = Map.groupBy(operations, ({ kind, input }) => `${kind} ${input.key}`);
  for (const [key, ofKey] of byKey) {
    const verdict = checkKey(ofKey);
    if (verdict === 'linearizable') continue;
    const lines = ofKey.map(describe).join('\n  ');
    violations.add(
      verdict === 'undecided' ? 'linearizability undecided' : 'linearizability',
      `the operations on ${key} ${verdict === 'undecided' ? 'exceed the search limit' : 'are not linearizable'}:\n  ${lines}`,
    );
  }
}

/**
 * Searches for an order of the operations that is consistent with all responses.
 * @internal exported for its test.
 */
export function checkKey(all: readonly RecordedOperation[]): 'linearizable' | 'impossible' | 'undecided' {
  // A read without a response has no effect and can be ignored.
  const operations = all.filter(({ input, output }) => output !== undefined || input.f !== 'get');
  operations.sort((a, b) => a.calledAt - b.calledAt);
  const search = new Search(operations);
  const found = search.explore(null);
  return found ? 'linearizable' : search.isExhausted ? 'undecided' : 'impossible';
}

class Search {
  isExhausted = false;
  readonly #operations: readonly RecordedOperation[];
  readonly #taken: boolean[];
  readonly #seen = new Set<string>();
  #open: number;
  #steps = 0;

  constructor(operations: readonly RecordedOperation[]) {
    this.#operations = operations;
    this.#taken = operations.map(() => false);
    this.#open = operations.filter(({ output }) => output !== undefined).length;
  }

  /** Searches depth-first. The recursion depth is at most the number of operations on the key. */
  explore(state: KeyState): boolean {
    if (this.#open === 0) return true;
    if (++this.#steps > maxSteps) this.isExhausted = true;
    if (this.isExhausted || !this.#isNew(state)) return false;
    const deadline = this.#firstReturn();
    for (const [i, operation] of this.#operations.entries()) {
      if (operation.calledAt > deadline) break;
      if (this.#taken[i] === true) continue;
      const next = step(state, operation);
      if (next === undefined) continue;
      const hasResponse = operation.output !== undefined;
      // If an operation has no response and would have no effect in this state, skip it. It may still take effect
      // later.
      if (!hasResponse && next === state) continue;
      this.#taken[i] = true;
      if (hasResponse) this.#open--;
      if (this.explore(next)) return true;
      this.#taken[i] = false;
      if (hasResponse) this.#open++;
      // The operation changes nothing, and its response is valid in this state. Placing the operation later in the
      // order therefore cannot help.
      if (hasResponse && next === state) return false;
    }
    return false;
  }

  #firstReturn(): number {
    let first = Number.POSITIVE_INFINITY;
    for (const [i, { returnedAt }] of this.#operations.entries()) {
      if (this.#taken[i] === false && returnedAt !== undefined && returnedAt < first) first = returnedAt;
    }
    return first;
  }

  #isNew(state: KeyState): boolean {
    const name = `${this.#taken.map(Number).join('')} ${String(state)}`;
    if (this.#seen.has(name)) return false;
    this.#seen.add(name);
    return true;
  }
}

/**
 * Returns the state after an operation, or undefined if the operation's response is impossible in this state. An
 * operation without a response is possible in any state.
 */
function step(state: KeyState, { kind, input, output }: RecordedOperation): KeyState | undefined {
  const { result, next } = effectOf(state, kind, input);
  if (output !== undefined && output.result !== result) return undefined;
  if (input.f === 'get' && result === 'ok' && output?.value !== state) return undefined;
  return next;
}

interface Effect {
  readonly result: OperationOutput['result'];
  readonly next: KeyState;
}

/** The sequential specification of links and key-value pairs. */
function effectOf(state: KeyState, kind: HistoryKind, input: OperationInput): Effect {
  const missing = state === null ? 'absent' : state === dead ? 'gone' : undefined;
  switch (input.f) {
    case 'get':
      return { result: missing ?? 'ok', next: state };
    case 'create':
      return state === null ? { result: 'ok', next: input.value } : { result: 'conflict', next: state };
    case 'update':
      return missing === undefined ? { result: 'ok', next: input.value } : { result: missing, next: state };
    case 'delete':
      return missing === undefined
        ? { result: 'ok', next: kind === 'link' ? dead : null }
        : { result: missing, next: state };
    case 'restore':
    case 'put':
      return { result: 'ok', next: input.value };
    case 'cas':
      return state === input.from ? { result: 'ok', next: input.to } : { result: 'conflict', next: state };
  }
}

function describe({ process, input, output, calledAt, returnedAt }: RecordedOperation): string {
  return `${calledAt}..${returnedAt ?? '?'} client ${process} ${JSON.stringify(input)} ${output === undefined ? 'no response' : JSON.stringify(output)}`;
}
