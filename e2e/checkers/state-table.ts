// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import type { Model } from './models/model.ts';

/** Interns the states that the search encounters, so that equal states have the same ID. IDs start at 0. */
export interface StateTable<State> {
  readonly states: State[];
  readonly idsByKey: Map<string, number>;
  /** The estimated memory use of the keys, which counts toward the search's memory limit. */
  keyBytes: number;
}

/** The overhead of a Map entry and its string header. Each character takes another two bytes. */
const BYTES_PER_ENTRY = 64;

export function createStateTable<State>(): StateTable<State> {
  return { states: [], idsByKey: new Map(), keyBytes: 0 };
}

export function stateId<State, Input, Output>(
  table: StateTable<State>,
  model: Model<State, Input, Output>,
  state: State,
): number {
  const key = model.stateKey(state);
  const known = table.idsByKey.get(key);
  if (known !== undefined) return known;
  const id = table.states.length;
  table.states.push(state);
  table.idsByKey.set(key, id);
  table.keyBytes += key.length * 2 + BYTES_PER_ENTRY;
  return id;
}

export function stateOf<State>(table: StateTable<State>, id: number): State {
  assert(id < table.states.length, `state ${id} is not in the state table`);
  return table.states[id] as State;
}
